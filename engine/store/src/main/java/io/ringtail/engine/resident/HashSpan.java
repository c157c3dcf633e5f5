package io.ringtail.engine.resident;

/**
 * Which elements of a set or a hash a command wants. It may be given more, and fewer where some have expired.
 * Immutable.
 *
 * @param fromHash unsigned
 */
public record HashSpan(long fromHash, int count) {
    public static final HashSpan ALL = from(0);

    public static HashSpan from(long hash) {
        return new HashSpan(hash, Integer.MAX_VALUE);
    }

    /** Whether it goes on to the last element. */
    public boolean isOpen() {
        return count == Integer.MAX_VALUE;
    }
}
