package io.ringtail.server.script;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.LongSupplier;

/**
 * The processor time for which the scripts of one command may hold up an event loop. Time in which the loop waits for a
 * processor or for the garbage collector does not count: giving the script up would not shorten such a wait.
 *
 * <p>A script with a moderate number of commands gets more time for each, since a transaction of the same commands
 * would hold up the loop too. As a long script it would take several times as long.
 *
 * <p>Reading a thread's processor time is a system call. So the budget goes by the monotonic clock, and reads the
 * processor time only when that clock says that the budget could be spent.
 *
 * <p>Confined to the event loop.
 */
public final class QuickBudget {
    public static final long BASE_NANOS = 2_000_000;

    static final long NANOS_PER_COMMAND = 25_000;
    static final int MODERATE_COMMANDS_MAX = 1_000;

    /** A script that ends within this time needs no system call. The time up to the first reading is not charged. */
    static final long FIRST_READING_NANOS = 100_000;

    private final LongSupplier processorNanos;
    private final long baseNanos;
    private int commands;
    private boolean hasRead;
    private long firstReadingNanos;

    /** What was used up to {@link #lookedNanos}, a time of the monotonic clock. */
    private long usedNanos;

    private long lookedNanos;

    /** Looking the bean up takes longer than the system call. A node without long scripts never loads it. */
    private static final class Threads {
        static final ThreadMXBean BEAN = ManagementFactory.getThreadMXBean();
    }

    public QuickBudget() {
        this(QuickBudget::ofThisThread);
    }

    QuickBudget(LongSupplier processorNanos) {
        this(processorNanos, BASE_NANOS);
    }

    private QuickBudget(LongSupplier processorNanos, long baseNanos) {
        this.processorNanos = processorNanos;
        this.baseNanos = baseNanos;
    }

    /** A budget that is never spent. */
    static QuickBudget unlimited() {
        return new QuickBudget(() -> 0, Long.MAX_VALUE / 2);
    }

    /** A program that embeds a node may have switched the measuring off. The monotonic clock stands in then. */
    private static long ofThisThread() {
        long nanos = Threads.BEAN.getCurrentThreadCpuTime();
        return nanos >= 0 ? nanos : System.nanoTime();
    }

    public void begin(long nowNanos) {
        commands = 0;
        hasRead = false;
        usedNanos = 0;
        lookedNanos = nowNanos;
    }

    /** Whether a client whose scripts have taken so long should let other clients go first. */
    public boolean isLong(long nanos) {
        return nanos > baseNanos;
    }

    public void countCommand() {
        commands++;
    }

    public boolean isSpent(long nowNanos) {
        long budgetNanos = baseNanos + (commands <= MODERATE_COMMANDS_MAX ? commands * NANOS_PER_COMMAND : 0);
        if (usedNanos + (nowNanos - lookedNanos) < (hasRead ? budgetNanos : FIRST_READING_NANOS)) {
            return false;
        }
        long readingNanos = processorNanos.getAsLong();
        if (!hasRead) {
            hasRead = true;
            firstReadingNanos = readingNanos;
        }
        usedNanos = readingNanos - firstReadingNanos;
        lookedNanos = nowNanos;
        return usedNanos >= budgetNanos;
    }
}
