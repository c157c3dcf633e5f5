package io.ringtail.engine;

import io.ringtail.engine.resident.Residents;
import io.ringtail.engine.resident.Residents.Maintenance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes back, evicts and packs the {@link Residents}, on a thread of its own; when the store has no threads,
 * whenever {@link #runOnce} is called. Confined to that thread.
 *
 * <p>Its steps hold the write lock. So the thread has the priority of an event loop, and rests between steps instead. A
 * thread of low priority would lose its core within a step, and all clients would wait until it gets a core again.
 */
final class ResidentKeeper {
    private static final long LOOK_MILLIS = 500;

    /** A write-back that nobody waits for rests so many times as long as it works, but no longer than the maximum. */
    private static final int REST = 9;

    private static final long REST_NANOS_MAX = 3_000_000;

    private final StoreContext context;
    private final WriteAdmission admission;
    private final Rest rest;
    private final Residents residents;
    private final MaintenanceThread thread;

    ResidentKeeper(StoreContext context, TableWork shared, Residents residents) {
        this.context = context;
        this.admission = shared.admission();
        this.rest = shared.rest();
        this.residents = residents;
        this.thread = context.maintainers().keeping();
    }

    void start() {
        thread.start(context.options().threads(), "store-resident", this::run);
    }

    /** One step, for a store without threads; whether more may be due. */
    boolean runOnce() {
        return step() != Maintenance.DONE;
    }

    private void run() {
        while (thread.await(LOOK_MILLIS, true)) {
            for (Maintenance left = Maintenance.URGENT; left != Maintenance.DONE && !thread.isStopping(); ) {
                long begunNanos = System.nanoTime();
                left = step();
                long workedNanos = System.nanoTime() - begunNanos;
                LockSupport.parkNanos(Math.min(REST_NANOS_MAX, (left == Maintenance.PACED ? REST : 1) * workedNanos));
            }
        }
    }

    private Maintenance step() {
        boolean isDiskShort = admission.pressure() instanceof DiskPressure pressure && pressure.isShort();
        if (context.memtables().tooManyWait()) {
            // The next flush wakes this thread.
            return Maintenance.DONE;
        }
        try {
            return residents.maintain(isDiskShort, rest.wantsWriteBack());
        } catch (UncheckedIOException e) {
            context.listener().backgroundFailure("write-back", Objects.requireNonNull(e.getCause()));
        } catch (OutOfMemoryError e) {
            context.listener().backgroundFailure("write-back", new IOException("there is not enough memory now", e));
        }
        return Maintenance.DONE;
    }

    void stop() {
        thread.stop(() -> {});
    }
}
