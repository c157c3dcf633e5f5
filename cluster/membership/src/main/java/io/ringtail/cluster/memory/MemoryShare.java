package io.ringtail.cluster.memory;

/**
 * What one thread holds of the {@link MemoryBudget}: counted here with plain additions, and there whenever it has
 * changed by {@value #STEP_BYTES} bytes.
 *
 * <p>Confined to one thread.
 */
public final class MemoryShare {
    /** What the budget does not know of a thread, at most. */
    private static final int STEP_BYTES = 256 << 10;

    private final MemoryBudget budget;
    private long held;
    private long told;

    public MemoryShare(MemoryBudget budget) {
        this.budget = budget;
    }

    public MemoryBudget budget() {
        return budget;
    }

    /** Counts what is held from now on, or no longer when negative. */
    public void add(long bytes) {
        held += bytes;
        long untold = held - told;
        if (untold >= STEP_BYTES || untold <= -STEP_BYTES) {
            told = held;
            budget.add(untold);
        }
    }

    /** Bytes that this thread holds. */
    public long heldBytes() {
        return held;
    }
}
