package io.ringtail.simulation.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The entries of a feed tell the truth about its keys: no counter falls, the last entry of each key is its state, and
 * there is no reset without a reason. Immutable.
 */
public final class FeedFollowsKeys {

    /** Stands for the value of a key that is gone. */
    public static final String ABSENT = "nil";

    private static final String RESET = "reset";

    /** In their order, each with its fields. */
    private final List<Map<String, String>> entries = new ArrayList<>();

    private final Function<Map<String, String>, String> values;

    /**
     * @param words the reply to {@code XRANGE}, flattened. No field looks like an id
     * @param values tells the value in an entry with the event {@code set}
     */
    public FeedFollowsKeys(List<String> words, Function<Map<String, String>, String> values) {
        this.values = values;
        for (Iterator<String> each = words.iterator(); each.hasNext(); ) {
            String word = each.next();
            if (word.matches("\\d+-\\d+")) {
                entries.add(new HashMap<>(Map.of("id", word)));
            } else {
                entries.getLast().put(word, each.next());
            }
        }
    }

    private String valueOf(Map<String, String> entry) {
        return "set".equals(entry.get("event")) ? values.apply(entry) : ABSENT;
    }

    private static String keyOf(Map<String, String> entry) {
        return entry.getOrDefault("key", "");
    }

    /** @param states of the keys that matter, after the last write */
    public List<Violation> checkLastEntries(Map<String, String> states) {
        Map<String, String> told = new HashMap<>();
        for (Map<String, String> entry : entries) {
            if (RESET.equals(entry.get("event"))) {
                told.clear();
            } else {
                told.put(keyOf(entry), valueOf(entry));
            }
        }
        return states.entrySet().stream()
                .filter(state -> !told.getOrDefault(state.getKey(), ABSENT).equals(state.getValue()))
                .map(state -> new Violation(
                        "LastEntryIsState",
                        state.getKey(),
                        "it holds " + state.getValue() + ", and the feed says " + told.get(state.getKey()),
                        List.of()))
                .toList();
    }

    /** @param isCounter tells the keys that only ever grow */
    public List<Violation> checkCounters(Predicate<String> isCounter) {
        Map<String, Long> highest = new HashMap<>();
        for (Map<String, String> entry : entries) {
            String key = keyOf(entry);
            long count = !isCounter.test(key) || valueOf(entry).equals(ABSENT) ? 0 : Long.parseLong(valueOf(entry));
            if (count < highest.getOrDefault(key, 0L)) {
                String what = count + " in the entry " + entry.get("id") + " follows " + highest.get(key);
                return List.of(new Violation("NoCounterFalls", key, what, List.of()));
            }
            highest.put(key, count);
        }
        return List.of();
    }

    /** For a run in which no change can have been missed. */
    public List<Violation> checkOnlyFirstIsReset() {
        return entries.stream()
                .skip(1)
                .filter(entry -> RESET.equals(entry.get("event")))
                .map(entry -> new Violation("NoNeedlessReset", "the feed", "is reset at " + entry.get("id"), List.of()))
                .toList();
    }
}
