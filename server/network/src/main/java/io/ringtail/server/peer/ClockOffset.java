package io.ringtail.server.peer;

/**
 * What a handshake proves about the clock of a peer. A message may wait for seconds on a busy machine, and that time
 * must not count as a difference of the clocks. All times are wall clock milliseconds. Pure.
 */
final class ClockOffset {
    private ClockOffset() {}

    /**
     * How far the peer's clock is at least ahead; negative if it is behind. The peer has read its clock at some moment
     * between this node's question and the arrival of the answer.
     */
    static long ofAnswer(long peerMillis, long arrivalMillis, long roundTripMillis) {
        return peerMillis - Math.clamp(peerMillis, arrivalMillis - roundTripMillis, arrivalMillis);
    }

    /** The same for a message that was not asked for. It may be of any age, so it cannot prove a clock to be behind. */
    static long ofGreeting(long peerMillis, long arrivalMillis) {
        return peerMillis > arrivalMillis ? peerMillis - arrivalMillis : 0;
    }
}
