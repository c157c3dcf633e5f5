package io.ringtail.engine;

/**
 * Has the kernel supply the pages of the active memtable before writers come to them. It has a thread of its own, and a
 * store without threads does without it. Confined to that thread, except for {@link #isDue}.
 *
 * <p>The first touch of a huge page takes 5 to 40 ms on a virtual machine whose host has to supply the memory too. A
 * writer would hold the write lock meanwhile. Touching whole memtables at once would take memory that most nodes never
 * need.
 */
final class Prefaulter {
    private static final long LOOK_MILLIS = 60_000;

    /** About a fifth of a second of a write-back. */
    private static final long AHEAD_BYTES_MAX = 8 << 20;

    private static final int CAPACITY_PER_AHEAD = 8;

    /** A memtable is left alone until it has taken so much, so that an idle node takes no memory ahead. */
    static final long GROWTH_BYTES_MIN = 512 << 10;

    /** The kernel keeps other threads from mapping memory during a step. */
    private static final long STEP_BYTES = 2 << 20;

    private final StoreContext context;
    private final MaintenanceThread thread;

    Prefaulter(StoreContext context) {
        this.context = context;
        this.thread = context.maintainers().prefaulting();
    }

    void start() {
        thread.start(context.options().threads(), "store-prefault", this::run);
    }

    /** For any thread. */
    static boolean isDue(MemtableHandle active) {
        long usedBytes = active.memtable.usedBytes();
        long capacityBytes = active.memtable.capacityBytes();
        long aheadBytes = Math.min(AHEAD_BYTES_MAX, capacityBytes / CAPACITY_PER_AHEAD);
        return active.prefaultedBytes < Math.min(capacityBytes, usedBytes + aheadBytes)
                && usedBytes - active.emptyBytes >= GROWTH_BYTES_MIN;
    }

    private void run() {
        while (thread.await(LOOK_MILLIS, true)) {
            try (View view = context.memtables().retainView()) {
                MemtableHandle active = view.active;
                while (isDue(active) && !thread.isStopping()) {
                    long from = Math.max(active.prefaultedBytes, active.memtable.usedBytes());
                    active.prefaultedBytes = from + STEP_BYTES;
                    active.memtable.prefault(from, from + STEP_BYTES);
                }
            }
        }
    }

    void stop() {
        thread.stop(() -> {});
    }
}
