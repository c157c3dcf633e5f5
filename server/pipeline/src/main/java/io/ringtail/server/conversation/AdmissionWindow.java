package io.ringtail.server.conversation;

import java.util.LinkedHashSet;

/**
 * The work that one kind of connection has under way, and the line of connections that wait to begin theirs. Confined
 * to the event loop.
 *
 * <p>A charge counts in the period in which it is made and in the next one. So a client that stops in the middle of
 * its work keeps no other client waiting. A {@link #PINNED} charge counts until it is taken back.
 */
final class AdmissionWindow {
    /** In place of a period: the work waits for the node, and more work would only make that wait longer. */
    static final long PINNED = -2;

    private static final class Charges {
        int count;
        long bytes;
    }

    /** Each step admits one connection. */
    final LinkedHashSet<Runnable> line = new LinkedHashSet<>();

    private final Charges pinned = new Charges();
    private final Charges current = new Charges();
    private final Charges previous = new Charges();
    private long period;
    private long stalledBytes;

    long period() {
        return period;
    }

    /** The charges that have expired lately, with less weight for the older ones. */
    long stalledBytes() {
        return stalledBytes;
    }

    void nextPeriod() {
        stalledBytes = stalledBytes * 3 / 4 + previous.bytes;
        period++;
        previous.count = current.count;
        previous.bytes = current.bytes;
        current.count = 0;
        current.bytes = 0;
    }

    /** Makes one connection's charge, or takes it back if {@code bytes} is negative. */
    void charge(long ofPeriod, long bytes) {
        if (ofPeriod == PINNED || ofPeriod >= period - 1) {
            Charges charges = ofPeriod == PINNED ? pinned : ofPeriod == period ? current : previous;
            charges.count += Long.signum(bytes);
            charges.bytes += bytes;
        }
    }

    int connectionCount() {
        return pinned.count + current.count + previous.count;
    }

    long bytes() {
        return pinned.bytes + current.bytes + previous.bytes;
    }
}
