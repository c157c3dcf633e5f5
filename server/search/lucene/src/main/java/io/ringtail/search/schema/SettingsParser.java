package io.ringtail.search.schema;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.KeyCondition;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.StopWords;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the words of FT.CREATE up to and with SCHEMA. Confined to the thread that parses. */
final class SettingsParser {
    private static final int PREFIXES_MAX = 1024;
    private static final int STOP_WORDS_MAX = 4096;
    private static final Set<String> IDLE_OPTIONS = Set.of("NOOFFSETS", "NOHL", "NOFIELDS", "NOFREQS", "MAXTEXTFIELDS");

    private final ClauseWords words;
    private final Map<IndexSettings.SpecialField, String> specialFields = new HashMap<>();
    private final Set<String> idleOptions = new LinkedHashSet<>();
    private final BitSet skipWords = new BitSet();
    private List<byte[]> prefixes = List.of();
    private boolean isOnJson;
    private IndexSettings.@Nullable Filter filter;
    private Language language = Language.ENGLISH;
    private double score = 1;
    private @Nullable StopWords stopWords;

    SettingsParser(ClauseWords words) {
        this.words = words;
    }

    IndexSettings parse() {
        while (!words.takes("SCHEMA")) {
            if (!words.hasNext()) {
                throw new SearchException("No schema found");
            }
            readOption(words.name("FT.CREATE"));
        }
        return new IndexSettings(
                isOnJson,
                prefixes.isEmpty() ? List.of(new byte[0]) : List.copyOf(prefixes),
                filter,
                language,
                score,
                stopWords,
                Map.copyOf(specialFields),
                List.copyOf(idleOptions),
                skipWords);
    }

    private void readOption(String word) {
        String option = word.toUpperCase(Locale.ROOT);
        switch (option) {
            case "ON" -> isOnJson = readIsOnJson();
            case "PREFIX" -> prefixes = words.counted(option, PREFIXES_MAX).rest();
            case "FILTER" -> {
                byte[] text = words.bytes(option);
                filter = new IndexSettings.Filter(text, KeyCondition.parse(text));
            }
            case "LANGUAGE" -> language = Language.parse(words.name(option), "Invalid language");
            case "SCORE" -> {
                score = words.number(option);
                if (score < 0 || score > 1) {
                    throw new SearchException("Invalid score");
                }
            }
            case "LANGUAGE_FIELD", "SCORE_FIELD", "PAYLOAD_FIELD" ->
                specialFields.put(IndexSettings.SpecialField.valueOf(option), words.name(option));
            case "STOPWORDS" ->
                stopWords = new StopWords(words.counted(option, STOP_WORDS_MAX).rest());
            case "SKIPINITIALSCAN" -> skipWords.set(words.index() - 1);
            case "TEMPORARY", "INDEXALL" -> throw SearchException.unsupported(option);
            default -> {
                if (!IDLE_OPTIONS.contains(option)) {
                    throw new SearchException("Unknown argument `" + word + "`");
                }
                idleOptions.add(option);
            }
        }
    }

    private boolean readIsOnJson() {
        return switch (words.keyword("ON")) {
            case "HASH" -> false;
            case "JSON" -> true;
            default -> throw new SearchException("Invalid rule type");
        };
    }
}
