package io.ringtail.cluster.view;

import io.ringtail.engine.io.DiskFullException;
import java.io.UncheckedIOException;

/** The store does not take writes now; the message is the error reply, with its code. */
public final class WriteRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public WriteRefusedException(String message) {
        super(message, null, false, false);
    }

    /** The refusal that a command's failure amounts to if the disk is full, and else the failure itself. */
    public static Throwable ifDiskIsFull(Throwable thrown) {
        // A command writes no files but its spill and those in which it sorts.
        return thrown instanceof UncheckedIOException && thrown.getCause() instanceof DiskFullException full
                ? new WriteRefusedException(
                        "MISCONF the disk is too full for the temporary file of this command: " + full.getMessage())
                : thrown;
    }

    public String reply() {
        return String.valueOf(getMessage());
    }
}
