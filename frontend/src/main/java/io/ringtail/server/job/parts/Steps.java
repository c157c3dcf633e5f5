package io.ringtail.server.job.parts;

import io.ringtail.server.session.Parts;
import java.util.List;

/** Parts that take one step after the other. Each step says what comes after it. Made for one request. */
abstract class Steps implements Parts {
    static final byte[] OK = PartMessages.ascii("+OK\r\n");

    /** A command within a transaction has been answered with an error. */
    static final class PartFailed extends RuntimeException {
        static final long serialVersionUID = 1L;
        final transient byte[] error;

        PartFailed(byte[] error) {
            super(null, null, false, false);
            this.error = error;
        }
    }

    /** What the next replies are for. */
    interface Step {
        List<Part> take(List<byte[]> replies);
    }

    final int database;
    Step step = replies -> end(OK);
    private byte[] reply = OK;

    Steps(int database) {
        this.database = database;
    }

    final List<Part> end(byte[] with) {
        reply = with;
        return List.of();
    }

    @Override
    public final List<Part> next(List<byte[]> replies) {
        for (byte[] each : replies) {
            if (Parts.isError(each)) {
                return failed(each, replies);
            }
        }
        try {
            return step.take(replies);
        } catch (PartFailed e) {
            return failed(e.error, replies);
        }
    }

    /** One of the parts has been answered with an error. */
    List<Part> failed(byte[] error, List<byte[]> replies) {
        return end(error);
    }

    @Override
    public final byte[] reply() {
        return reply;
    }
}
