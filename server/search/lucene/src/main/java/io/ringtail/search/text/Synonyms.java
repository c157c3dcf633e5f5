package io.ringtail.search.text;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The groups of words that stand for each other in queries. Texts have a character for each byte. Immutable. */
public final class Synonyms {
    /**
     * One word of a group.
     *
     * @param word in lower case
     * @param sinceHlc the word stands for the others only in keys that were written later
     */
    public record Synonym(String group, String word, long sinceHlc) {}

    private final Map<String, List<Synonym>> byWord = new LinkedHashMap<>();
    private final Map<String, List<Synonym>> byGroup = new HashMap<>();

    public Synonyms(List<Synonym> all) {
        for (Synonym each : all) {
            byWord.computeIfAbsent(each.word, _ -> new ArrayList<>()).add(each);
            byGroup.computeIfAbsent(each.group, _ -> new ArrayList<>()).add(each);
        }
    }

    public Map<String, List<Synonym>> byWord() {
        return Collections.unmodifiableMap(byWord);
    }

    /** The other words in the groups of a word, each with the earliest time since which it counts. */
    public Map<String, Long> of(byte[] word) {
        Map<String, Long> others = new LinkedHashMap<>();
        for (Synonym own : byWord.getOrDefault(new String(word, StandardCharsets.ISO_8859_1), List.of())) {
            for (Synonym other : byGroup.getOrDefault(own.group, List.of())) {
                others.merge(other.word, other.sinceHlc, (a, b) -> Long.compareUnsigned(a, b) < 0 ? a : b);
            }
            others.remove(own.word);
        }
        return others;
    }
}
