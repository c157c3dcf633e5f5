package io.ringtail.server.messaging;

import io.ringtail.cluster.quorum.WriteGroup;
import java.util.ArrayDeque;

/**
 * The clients that wait until one other node has their messages. A {@link Mailbag} numbers its messages from 1, and
 * they arrive in that order. A client has one entry for each run of its messages. Confined to the loop.
 */
final class Receipts {
    private static final class Awaited {
        final WriteGroup group;
        final long deadlineNanos;
        long lastNumber;

        Awaited(WriteGroup group, long deadlineNanos) {
            this.group = group;
            this.deadlineNanos = deadlineNanos;
        }
    }

    private final ArrayDeque<Awaited> awaited = new ArrayDeque<>();

    /** Has a group wait for the message of a number. */
    void add(WriteGroup group, long number, long deadlineNanos) {
        if (awaited.isEmpty() || awaited.getLast().group != group) {
            group.began();
            awaited.add(new Awaited(group, deadlineNanos));
        }
        awaited.getLast().lastNumber = number;
    }

    /** Whether anybody waits for a later message than that of a number. */
    boolean areAwaitedAfter(long number) {
        return !awaited.isEmpty() && awaited.getLast().lastNumber > number;
    }

    /** The messages up to and including a number have arrived, or are not waited for any longer. */
    void endThrough(long number) {
        while (!awaited.isEmpty() && awaited.getFirst().lastNumber <= number) {
            awaited.remove().group.ended();
        }
    }

    void endOverdue(long nowNanos) {
        while (!awaited.isEmpty() && nowNanos - awaited.getFirst().deadlineNanos > 0) {
            awaited.remove().group.ended();
        }
    }
}
