package io.ringtail.server.job.queue;

import io.ringtail.server.job.pipeline.JobBatch;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The replies by which FORWARD hands a job back. Nodes before version 12 compare these very bytes, so they must never
 * be reworded. Pure.
 */
final class ForwardReplies {

    private static final byte[] MOVED =
            ascii("-NOREPLICAS the leader of this key has changed; nothing was written\r\n");
    private static final byte[] IN_PARTS = ascii("-INPARTS this command has to be carried out in parts\r\n");
    private static final byte[] TOO_LONG =
            ascii("-ERR this command has to wait for the disk of a node that cannot\r\n");

    private ForwardReplies() {}

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** The reply for the only job of a batch, which was handed back. */
    static byte[] of(JobBatch.Rest rest) {
        return switch (rest) {
            case IN_PARTS -> IN_PARTS;
            case TOO_LONG -> TOO_LONG;
            case MOVED, FULL, NONE -> MOVED;
        };
    }

    static JobBatch.Rest restOf(byte[] reply) {
        if (Arrays.equals(reply, MOVED)) {
            return JobBatch.Rest.MOVED;
        }
        return Arrays.equals(reply, IN_PARTS) ? JobBatch.Rest.IN_PARTS : JobBatch.Rest.NONE;
    }
}
