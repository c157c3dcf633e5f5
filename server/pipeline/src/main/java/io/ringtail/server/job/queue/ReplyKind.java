package io.ringtail.server.job.queue;

/**
 * What an encoded reply says about its job. A reply that another node has made arrives as bytes, so this is the place
 * that reads its error code. Pure.
 */
public enum ReplyKind {
    VALUE,
    /** The job has had no effect, for a reason that will pass. */
    REFUSED_FOR_NOW,
    UNKNOWN_OUTCOME,
    WRONG_TYPE,
    OTHER_ERROR;

    /** @param reply one whole reply */
    public static ReplyKind of(byte[] reply) {
        if (reply[0] != '-') {
            return VALUE;
        }
        if (begins(reply, "-NOREPLICAS ") || begins(reply, "-CLUSTERDOWN ")) {
            return REFUSED_FOR_NOW;
        }
        if (begins(reply, "-TIMEOUT ")) {
            return UNKNOWN_OUTCOME;
        }
        return begins(reply, "-WRONGTYPE ") ? WRONG_TYPE : OTHER_ERROR;
    }

    public static boolean begins(byte[] reply, String code) {
        for (int i = 0; i < code.length(); i++) {
            if (i == reply.length || reply[i] != code.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
