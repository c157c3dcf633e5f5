package io.ringtail.cluster.clock;

/**
 * What one member knows of the time. A <i>base</i> is how far a time is ahead of this node's monotonic clock.
 * Immutable.
 *
 * @param wallBaseMillis of the member's own clock
 * @param agreedBaseMillis of the time that the member goes by
 */
public record ClockReading(long wallBaseMillis, long agreedBaseMillis, Certainty certainty) {
    /** What speaks for the time that a member goes by. The ordinal is a byte of the protocol. */
    public enum Certainty {
        /** The member has only its own clock. */
        UNCOMPARED,
        /** Nothing tells which of two times is right, and the member goes by the earlier one. */
        DISPUTED,
        /** Several clocks have agreed on the time, or stored keys have been given their expiries by it. */
        CONFIRMED
    }
}
