package io.ringtail.engine;

import io.ringtail.engine.compaction.CompactionResult;
import io.ringtail.engine.compaction.CompactionRunner;
import io.ringtail.engine.io.ThreadNice;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.resident.Residents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes full memtables to tables, oldest first, on a thread of its own; when the store has no threads, whenever
 * {@link #runOnce} is called.
 *
 * <p>One per store. {@link #awaitFlushed} and the counters are safe for concurrent use; {@link #flushOldest} is
 * confined to the flusher's thread, or, while the log is replayed and that thread does not run yet, to the thread that
 * opens the store.
 *
 * <p>A flush that fails (a full disk, a full heap) leaves nothing behind and is tried again every second; the memtable
 * stays, and is read, as long as it takes.
 */
final class Flusher {
    private static final long RETRY_MILLIS = 1000;
    /** How often the growth of the log is looked at. */
    private static final long LOOK_MILLIS = 500;

    /** A rewrite of the log pays only if it leaves at most this part of it. */
    private static final int REWRITTEN_SHARE = 3;

    final WorkCounts counts = new WorkCounts();

    private final StoreContext context;
    private final Memtables memtables;
    private final WriteAdmission admission;
    private final Rest rest;
    private final CompactionRunner tableWriter;
    private final TableInstaller installer;
    private final Residents residents;
    private final MaintenanceThread thread;
    private final LongSupplier nanos;
    private final StoreOptions options;
    private final DeadBytes deadBytes;

    // Guarded by this.
    private @Nullable IOException lastFailure;
    private long retryAtNanos;

    // Confined to the thread that flushes.
    /** The active memtable when last looked at, and what had been written to the log when it was first seen. */
    private @Nullable MemtableHandle seen;

    private long logBytesBefore;

    Flusher(StoreContext context, TableWork shared, Residents residents) {
        this.context = context;
        this.memtables = context.memtables();
        this.admission = shared.admission();
        this.rest = shared.rest();
        this.tableWriter = shared.writer();
        this.installer = shared.installer();
        this.residents = residents;
        this.nanos = context.options().sources().nanos();
        this.options = context.options();
        this.deadBytes = new DeadBytes(context.options());
        this.thread = context.maintainers().flushing();
    }

    void start() {
        thread.start(options.threads(), "store-flush", this::run);
    }

    /** One flush that is due, for a store without threads; whether there was one. */
    boolean runOnce() {
        look();
        synchronized (this) {
            if (lastFailure != null && nanos.getAsLong() - retryAtNanos < 0) {
                return false;
            }
        }
        try {
            maybeShortenLog();
            maybeDropDead();
            boolean finished = finishStart();
            boolean flushed = flushOldest();
            if (flushed) {
                noteFlushed();
            }
            return followWriteBacks() || flushed || finished;
        } catch (IOException e) {
            noteFailure(e);
            return true;
        }
    }

    private void look() {
        admission.lookAtDisk();
        rest.look();
        context.changeList().maintain(admission.pressure() instanceof DiskPressure pressure && pressure.isTight());
    }

    /** Makes up for what a full disk kept the start from; whether there was anything. */
    private boolean finishStart() throws IOException {
        boolean finished = context.directory().begin();
        if (finished && !memtables.tooManyWait()) {
            noteFlushed(); // else what is flushed next says whether there is room
        }
        return finished;
    }

    /** Lets the log go that resident trees do not need any more. Returns whether that has made a flush due. */
    private boolean followWriteBacks() throws IOException {
        if (rest.wantsWriteBack() && residents.areWrittenBack()) {
            rest.writtenBack();
            return true;
        }
        installer.maybeReleaseLog();
        return false;
    }

    private void flushAllHere() throws IOException {
        try {
            while (flushOldest()) {
                noteFlushed();
            }
        } catch (IOException e) {
            noteFailure(e);
            throw e;
        }
    }

    /** Returns when every memtable that was full at the call is on disk. */
    void awaitFlushed() throws IOException {
        if (options.threads() == null) {
            flushAllHere();
            return;
        }
        thread.wake();
        List<MemtableHandle> waitedFor = memtables.view().full;
        synchronized (this) {
            lastFailure = null;
            while (memtables.view().full.stream().anyMatch(waitedFor::contains)) {
                IOException failure = lastFailure;
                if (failure != null) {
                    throw failure;
                }
                if (thread.isStopping()) {
                    throw new IOException("the store is closed");
                }
                try {
                    wait();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("interrupted while waiting for a flush", e);
                }
            }
        }
    }

    private void run() {
        // Needed sooner or later, and throttled writers wait for it: somewhat below those who serve.
        boolean ignored = ThreadNice.yieldToOthers(5);
        while (thread.await(waitMillis(), true)) {
            try {
                look();
                memtables.prepareSpare();
                maybeShortenLog();
                maybeDropDead();
                finishStart();
                for (boolean hasWork = true; hasWork && !thread.isStopping(); ) {
                    hasWork = flushOldest();
                    if (hasWork) {
                        noteFlushed();
                        admission.lookAtDisk();
                        memtables.prepareSpare();
                        context.maintainers().keeping().wake();
                    }
                    hasWork |= followWriteBacks();
                }
            } catch (IOException e) {
                noteFailure(e);
            } catch (OutOfMemoryError e) {
                noteFailure(new IOException("there is not enough memory now to write a table", e));
            }
        }
    }

    /**
     * Rewrites a log that has grown long although the memtable is not full, or else has the memtable written out. Not
     * while other memtables wait for their flush: those keep the log, and more of them would have writes refused.
     */
    private void maybeShortenLog() throws IOException {
        View view = memtables.retainView();
        boolean needsFlush = false;
        try {
            long logBytes = context.log().commitLog().statistics().bytes();
            if (view.active != seen) {
                seen = view.active;
                logBytesBefore = logBytes;
            }
            long usedBytes = view.active.memtable.usedBytes();
            long logBytesMax = options.logBytesMax(usedBytes);
            long replayNanos =
                    context.log().replayNanos() - context.log().lastRestart().replayNanos();
            long replayNanosMax = ReplayCost.allowedNanos(options) - ReplayCost.extraNanosOf(view.active.memtable);
            needsFlush =
                    (logBytes - logBytesBefore >= logBytesMax || replayNanos >= replayNanosMax) && view.full.isEmpty();
            if (needsFlush
                    && usedBytes <= logBytesMax / REWRITTEN_SHARE
                    && ReplayCost.nanosOf(view.active.memtable.entryCount(), usedBytes)
                            <= replayNanosMax / REWRITTEN_SHARE
                    && new LogRewrite(context, installer, view.active).run()) {
                needsFlush = false;
                logBytesBefore = logBytes;
            }
        } finally {
            view.close();
            if (needsFlush) {
                memtables.rotateIfActive(view.active);
            }
        }
    }

    private void maybeDropDead() {
        try (View view = memtables.retainView()) {
            if (view.full.isEmpty() && deadBytes.areMostOf(view.active.memtable)) {
                view.active.allowanceBytes = deadBytes.allowanceBytes(view.active.memtable);
                memtables.rotateIfActive(view.active);
            }
        }
    }

    /** Until it is time to look or to try again. */
    private synchronized long waitMillis() {
        return lastFailure != null ? RETRY_MILLIS : LOOK_MILLIS;
    }

    private synchronized void noteFlushed() {
        lastFailure = null;
        notifyAll();
        admission.flushSucceeded();
    }

    private synchronized void noteFailure(IOException failure) {
        lastFailure = failure;
        retryAtNanos = nanos.getAsLong() + RETRY_MILLIS * 1_000_000;
        notifyAll();
        admission.flushFailed(failure);
    }

    /** Writes the oldest full memtable out; false when there is none. */
    boolean flushOldest() throws IOException {
        counts.isRunning = true;
        try (View view = memtables.retainView()) {
            if (view.full.isEmpty()) {
                return false;
            }
            flush(view.full.get(view.full.size() - 1), view);
            return true;
        } finally {
            counts.isRunning = false;
        }
    }

    private record Full(Memtable memtable, BiPredicate<Key, Record> deletions) implements CompactionRunner.Flushed {
        @Override
        public long bytes() {
            return memtable.usedBytes();
        }

        @Override
        public RecordCursor cursor(long fromToken, long throughToken) {
            return memtable.cursor(fromToken, throughToken);
        }

        @Override
        public boolean isDeleted(Key key, Record record) {
            return deletions.test(key, record);
        }
    }

    private void flush(MemtableHandle flushed, View view) throws IOException {
        long startNanos = nanos.getAsLong();
        List<CompactionResult.Output> outputs;
        try {
            BiPredicate<Key, Record> deletions =
                    admission.flushesSparingly() ? view.deletedAfter(flushed) : (_, _) -> false;
            outputs = tableWriter.flush(
                    new Full(flushed.memtable, deletions), view.tables, installer.horizon(view, flushed));
        } catch (UncheckedIOException e) {
            // A value that there is no memory for just now: tried again, as any other failure.
            throw e.getCause();
        }
        installer.installOutputs(outputs, tables -> installer.installFlush(flushed, tables));
        long bytes = outputs.stream()
                .mapToLong(output -> output.properties().storedBytes())
                .sum();
        counts.ended(0, bytes);
        context.listener()
                .flushed(
                        flushed.memtable.entryCount(),
                        flushed.memtable.usedBytes(),
                        bytes,
                        nanos.getAsLong() - startNanos);
    }

    void stop() {
        thread.stop(() -> {
            synchronized (this) {
                notifyAll();
            }
        });
    }
}
