package io.ringtail.cluster.view;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * A fair semaphore for the threads of long jobs, at which no thread blocks. A job keeps its permit from one command to
 * the next, so that a transaction with several long commands does not start again for each. Safe for concurrent use.
 */
public final class ThreadPermits {
    private final int count;
    private final Set<Ticket> holders = new HashSet<>();

    /** Empty unless all permits are taken. */
    private final TreeSet<Ticket> line = new TreeSet<>(Ticket.OLDEST_FIRST);

    public ThreadPermits(int count) {
        this.count = count;
    }

    synchronized boolean tryTake(Ticket job) {
        return holders.contains(job) || (holders.size() < count && holders.add(job));
    }

    /** Wakes the job when it has a permit. */
    void await(Ticket job) {
        synchronized (this) {
            if (!tryTake(job)) {
                line.add(job);
                return;
            }
        }
        job.wake();
    }

    /** Hands the job's permit to the oldest job in line, or takes the job out of the line. */
    void remove(Ticket job) {
        Ticket next;
        synchronized (this) {
            line.remove(job);
            next = holders.remove(job) ? line.pollFirst() : null;
            if (next == null) {
                return;
            }
            holders.add(next);
        }
        next.wake();
    }
}
