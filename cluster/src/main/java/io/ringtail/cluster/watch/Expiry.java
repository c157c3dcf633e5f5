package io.ringtail.cluster.watch;

/** What a key has lost at a moment, in milliseconds since 1970. Immutable. */
public record Expiry(Kind kind, long millis) {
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
