package io.ringtail.search.content;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The selected parts of one key, all of one moment. Immutable; nobody changes the arrays.
 *
 * @param values of a hash, the selected fields that it has, each once. Of a JSON document, one value for each selected
 *     path: the text of a JSON array of all matches, which may be empty. The whole document is the one match of the
 *     path {@code $}
 * @param writtenHlc when the key was last written; unsigned, and comparable between nodes
 * @param expiryMillis when the key or one of its fields expires next, or {@link Long#MAX_VALUE}
 */
public record Content(List<Value> values, long writtenHlc, long expiryMillis) {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Value(byte[] name, byte[] bytes) {}

    /** A new map of the values. */
    public Map<String, byte[]> byName() {
        Map<String, byte[]> named = HashMap.newHashMap(values.size());
        for (Value value : values) {
            named.put(new String(value.name(), StandardCharsets.UTF_8), value.bytes());
        }
        return named;
    }
}
