package io.ringtail.search.aggregate;

/**
 * What WITHCURSOR says. Immutable.
 *
 * @param count of rows in a page; positive
 */
public record CursorOptions(int count, long idleMillisMax) {
    /** As in Redis, the default idle time is also the longest one. */
    static final CursorOptions DEFAULT = new CursorOptions(1000, 300_000);
}
