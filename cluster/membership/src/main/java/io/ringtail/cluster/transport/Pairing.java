package io.ringtail.cluster.transport;

import io.ringtail.cluster.message.MessageType;

/**
 * The rules of paired links, for a server and for the simulation. Two links are <i>paired</i> if they join the same two
 * event loops in opposite directions. The answers of commands then travel with the answering loop's own requests, so
 * that a turn has one write for each peer and not two. Pure.
 */
public final class Pairing {
    /** An answer takes its own link if it would have to wait behind more, or make others wait. */
    public static final int CARRIED_BYTES_MAX = 256 << 10;

    private Pairing() {}

    /** The number of the loop that serves a peer's loop, both from 0 on. The numbers that both nodes have pair. */
    public static int servingLoop(int askingLoop, int loopCount) {
        return askingLoop % loopCount;
    }

    /** Whether the paired link may carry a message. Nobody relies on the order of these answers among others. */
    public static boolean carries(byte type) {
        return type == MessageType.PROPOSE_REPLY.code()
                || type == MessageType.CONFIRM_REPLY.code()
                || type == MessageType.JOBS_REPLY.code()
                || type == MessageType.SUBMIT_REPLY.code()
                || type == MessageType.BUNDLE_REPLY.code()
                || type == MessageType.COMMIT_REPLY.code()
                || type == MessageType.LOCK_REPLY.code()
                || type == MessageType.READ_REPLY.code();
    }
}
