package io.ringtail.cluster.quorum;

/**
 * An operation cannot be carried out with what can be reached; nothing was changed. The message is an error reply.
 * Without a stack trace: it is an outcome.
 */
public sealed class QuorumException extends RuntimeException {
    /** Too few replicas exist, or can be reached. */
    static final class NoReplicas extends QuorumException {
        private final String shortfall;

        NoReplicas(String shortfall) {
            super("NOREPLICAS " + shortfall);
            this.shortfall = shortfall;
        }

        /** The error reply for a request whose replicas were given up because they did not answer in time. */
        String asTimeout() {
            return "TIMEOUT " + shortfall;
        }
    }

    public QuorumException(String message) {
        super(message, null, false, false);
    }

    /** Too few replicas can be reached. */
    static QuorumException noReplicas(String what, int needed, int replicas, int reachable) {
        return noReplicas(what, needed, replicas, "", reachable);
    }

    /** @param where in which data center, as it follows the word replicas */
    static QuorumException noReplicas(String what, int needed, int replicas, String where, int reachable) {
        return new NoReplicas(needed + " of " + replicas + " replicas" + where + " are needed to " + what + ", "
                + reachable + " can be reached");
    }
}
