package io.ringtail.server.command.json;

import io.ringtail.server.command.CommandFailure;

/**
 * What one command may spend on documents: steps of work, and bytes of memory. A step is about the time that a look at
 * one value takes, or at {@value #BYTES_OF_STEP} bytes of text. Made for one command; confined to its thread.
 */
final class Budget {
    static final int STEPS_OF_ENTRY = 8;

    private static final int BYTES_OF_STEP = 64;
    private static final long STEPS_MAX = 1 << 25;

    /** A command may go over a document of any size a few times. */
    private static final long MORE_STEPS_FOR_ENTRY = 4L * STEPS_OF_ENTRY;

    /** A few milliseconds. */
    private static final long LONG_STEPS = 1 << 16;

    private final int sizeMax;
    private final Runnable takeLong;

    private long stepsMax = STEPS_MAX;
    private long steps;
    private long nextCheckSteps = LONG_STEPS;
    private long heldBytes;
    private long writtenBytes;

    /**
     * @param sizeMax bytes of a text, of what is held in memory, and of what is written
     * @param takeLong moves the command off the event loop by restarting it, or returns if it may go on
     */
    Budget(int sizeMax, Runnable takeLong) {
        this.sizeMax = sizeMax;
        this.takeLong = takeLong;
    }

    int sizeMax() {
        return sizeMax;
    }

    void allowEntries(long count) {
        stepsMax += MORE_STEPS_FOR_ENTRY * count;
    }

    void spend(long more) {
        steps += more;
        if (steps > nextCheckSteps) {
            takeLong.run();
            nextCheckSteps = stepsMax;
            if (steps > stepsMax) {
                throw new CommandFailure("ERR the path is too costly: it takes more than " + stepsMax + " steps");
            }
        }
    }

    void spendOnText(long bytes) {
        spend(1 + bytes / BYTES_OF_STEP);
    }

    /** Counts work that the size of the arguments bounds already. Such work may take long, but is never refused. */
    void spendFreely(long more) {
        stepsMax += more;
        spend(more);
    }

    /** Counts memory until it is {@linkplain #release released}, or the command ends. */
    void hold(long bytes) {
        heldBytes += bytes;
        checkSize("the values that this command selects take", heldBytes);
    }

    void release(long bytes) {
        heldBytes -= bytes;
    }

    /** Counts new text. A path with many matches multiplies the size of an argument. */
    void write(long bytes) {
        writtenBytes += bytes;
        checkSize("the values that this command writes take", writtenBytes);
    }

    void checkText(long bytes) {
        checkSize("the JSON text takes", bytes);
    }

    private void checkSize(String subject, long bytes) {
        if (bytes > sizeMax) {
            throw new CommandFailure(
                    "ERR " + subject + " more than " + sizeMax + " bytes (see memory-limit and proto-max-bulk-len)");
        }
    }
}
