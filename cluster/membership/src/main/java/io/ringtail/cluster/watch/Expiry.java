package io.ringtail.cluster.watch;

import java.util.List;

/**
 * What a key has lost at a moment, in milliseconds since 1970. Immutable.
 *
 * @param fields of a hash, with one character for each byte; empty unless the listener wants them
 */
public record Expiry(Kind kind, long millis, List<String> fields) {
    private static final int NAME_OVERHEAD_BYTES = 48;

    public Expiry(Kind kind, long millis) {
        this(kind, millis, List.of());
    }

    /** About what the names take of the heap. */
    public int fieldBytes() {
        int bytes = 0;
        for (int i = 0; i < fields.size(); i++) {
            bytes += NAME_OVERHEAD_BYTES + fields.get(i).length();
        }
        return bytes;
    }

    /** What has expired. */
    public enum Kind {
        KEY,
        /** One or more fields of a hash, which keeps others. */
        FIELDS,
        /** The last fields of a hash, and with them the key. */
        LAST_FIELDS,
        /** Something that readers may have seen, but neither the key nor a field: a sibling, for example. */
        OTHER
    }
}
