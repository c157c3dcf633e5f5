package io.ringtail.search.schema;

import io.ringtail.search.expression.KeyCondition;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.StopWords;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What FT.CREATE says before the word SCHEMA. Immutable.
 *
 * @param prefixes at least one; the empty prefix stands for all keys
 * @param stopWords null unless STOPWORDS replaces the default list
 * @param idleOptions the options that save memory in Redis. They have no effect, and FT.INFO repeats them
 * @param skipWords the indexes of the words that said SKIPINITIALSCAN. Nobody changes the set
 */
public record IndexSettings(
        boolean isOnJson,
        List<byte[]> prefixes,
        @Nullable Filter filter,
        Language language,
        double score,
        @Nullable StopWords stopWords,
        Map<SpecialField, String> specialFields,
        List<String> idleOptions,
        BitSet skipWords) {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Filter(byte[] text, KeyCondition condition) {}

    /** The options that name a field or a path with a meaning of its own. */
    public enum SpecialField {
        LANGUAGE_FIELD,
        SCORE_FIELD,
        PAYLOAD_FIELD
    }
}
