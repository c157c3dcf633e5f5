package io.ringtail.engine;

import io.ringtail.engine.compaction.CompactionOptions;
import io.ringtail.engine.compaction.CompactionPicker;
import io.ringtail.engine.compaction.CompactionResult;
import io.ringtail.engine.compaction.CompactionRunner;
import io.ringtail.engine.compaction.CompactionTask;
import io.ringtail.engine.compaction.Horizon;
import io.ringtail.engine.compaction.ReclaimPass;
import io.ringtail.engine.compaction.TableInfo;
import io.ringtail.engine.compaction.VoidMembers;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.io.ThreadNice;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.TokenRanges;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.sstable.Sstable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Merges tables, one task at a time, on a thread of its own; when the store has no threads, whenever {@link #runOnce}
 * is called.
 *
 * <p>One per store. Looks for work when a flush or a task has ended, when a database was cleared, and every second,
 * because records expire meanwhile. What to merge is {@link CompactionPicker}'s to say, how is
 * {@link CompactionRunner}'s. {@link #compactAll} and the counters are safe for concurrent use; one task runs at a
 * time, guarded by {@code taskLock}.
 *
 * <p>A task that fails leaves its inputs as they were and is tried again after a while. A table that was found damaged,
 * or could not be read, is reported and stays as it is: what can be read of it is served. Others are merged without it,
 * until all that it holds is cleared.
 */
final class Compactor {
    private static final long IDLE_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 10_000;
    /** With a reserve, a task that lacked room is followed by tasks that make room. */
    private static final long RETRY_FOR_ROOM_MILLIS = 1_000;
    /** A memtable with the deletion of a large collection is written out so many times sooner. */
    private static final int SOONER_TIMES = 10;

    final WorkCounts counts = new WorkCounts();

    private final StoreContext context;
    private final Memtables memtables;
    private final WriteAdmission admission;
    private final Rest rest;
    private final CompactionRunner tableWriter;
    private final TableInstaller installer;
    private final CompactionOptions compactionOptions;
    private final AtomicBoolean isCancelled;
    private final MaintenanceThread thread;
    private final LongSupplier nanos;
    private final long memtableAgeNanos;
    private final Object taskLock = new Object();

    // Confined to the caller of runOnce.
    /** Without a thread: when to look for work again, woken or not; woken does not count after a failure. */
    private long nextLookNanos;

    private boolean failed;

    // Guarded by taskLock.
    private final VoidMembers voidMembers;
    private final ReclaimPass reclaimPass;

    /** The active memtable since it has been seen not to be empty, and when that was. */
    private @Nullable MemtableHandle aging;

    private long agingSinceNanos;
    private boolean isAwaited;

    Compactor(StoreContext context, TableWork shared, CompactionOptions compactionOptions, AtomicBoolean isCancelled) {
        this.context = context;
        this.memtables = context.memtables();
        this.admission = shared.admission();
        this.rest = shared.rest();
        this.tableWriter = shared.writer();
        this.installer = shared.installer();
        this.compactionOptions = compactionOptions;
        this.isCancelled = isCancelled;
        this.voidMembers = new VoidMembers(compactionOptions, this::voidsInMemory);
        this.nanos = context.options().sources().nanos();
        this.reclaimPass = new ReclaimPass(tableWriter, nanos);
        this.memtableAgeNanos = TimeUnit.MILLISECONDS.toNanos(context.options().memtableAgeMillis());
        this.nextLookNanos = nanos.getAsLong();
        this.thread = context.maintainers().compacting();
    }

    void start() {
        thread.start(context.options().threads(), "store-compact", this::run);
    }

    private void run() {
        // Never urgent.
        boolean ignored = ThreadNice.yieldToOthers(10);
        long waitMillis = 0;
        boolean hasFailed = false;
        // After a failure, being woken does not cut the wait short: a full disk would be tried in a loop.
        while (thread.await(waitMillis, !hasFailed)) {
            waitMillis = IDLE_MILLIS;
            hasFailed = true;
            try {
                while (!thread.isStopping() && compactOnce(false)) {
                    waitMillis = 0;
                }
                hasFailed = false;
            } catch (IOException e) {
                noteFailure(e);
                waitMillis = retryMillis(e);
            } catch (OutOfMemoryError e) {
                noteFailure(new IOException("there is not enough memory now", e));
                waitMillis = RETRY_MILLIS;
            }
        }
    }

    /** One task that is due, for a store without threads; whether there was one. */
    boolean runOnce() {
        boolean isWoken = thread.takeWoken();
        if (nextLookNanos - nanos.getAsLong() > 0 && (!isWoken || failed)) {
            return false;
        }
        boolean did = false;
        long waitMillis = IDLE_MILLIS;
        failed = false;
        try {
            did = compactOnce(false);
        } catch (IOException e) {
            noteFailure(e);
            failed = true;
            waitMillis = retryMillis(e);
        }
        if (did) {
            thread.wake();
        }
        nextLookNanos = nanos.getAsLong() + waitMillis * 1_000_000;
        return did;
    }

    private long retryMillis(IOException e) {
        return e instanceof DiskFullException && admission.pressure() != null ? RETRY_FOR_ROOM_MILLIS : RETRY_MILLIS;
    }

    private void noteFailure(IOException e) {
        String what = e instanceof CorruptionException ? "compaction met damage, nothing was dropped" : "compaction";
        context.listener().backgroundFailure(what, e);
    }

    /** Runs tasks until there is none left; for callers who want it now. */
    void compactAll() throws IOException {
        while (compactOnce(true)) {
            if (thread.isStopping()) {
                throw new IOException("the store is closed");
            }
        }
    }

    /**
     * @param thorough whether to look into every table for members that are void, when nothing else is due, or into one
     */
    private boolean compactOnce(boolean thorough) throws IOException {
        synchronized (taskLock) {
            rotateWhenOld();
            // In turns, so that neither starves the other.
            boolean reclaimed = reclaimForRoom();
            try (View view = memtables.retainView()) {
                Horizon horizon = installer.horizon(view, null);
                Optional<CompactionTask> task = pick(view, horizon);
                if (task.isEmpty()
                        && (thorough ? voidMembers.lookIntoAll(view.tables, horizon) : voidMembers.look(view.tables, horizon))) {
                    task = pick(view, horizon);
                }
                return (task.isPresent() ? execute(task.get(), view, horizon) : reclaimAtRest(view)) || reclaimed;
            }
        }
    }

    /** Looks at the next table of a tight disk, and writes it again if that makes room. False when none is due. */
    private boolean reclaimForRoom() throws IOException {
        DiskPressure pressure = admission.pressure();
        if (pressure == null || !pressure.isOn()) {
            return false;
        }
        try (View view = memtables.retainView()) {
            Sstable table = reclaimPass.next(view.tables, pressure.isShort());
            if (table != null && reclaim(table, view, pressure.isShort())) {
                pressure.reclaimed();
            }
            return table != null;
        }
    }

    /** The same for a store at rest. */
    private boolean reclaimAtRest(View view) throws IOException {
        boolean begins = reclaimPass.isBetweenPasses();
        if (!rest.allowsReclaim() || !view.full.isEmpty() || (begins && !rest.wantsPass())) {
            return false;
        }
        Sstable table = reclaimPass.next(view.tables, false);
        if (table == null) {
            return false;
        }
        if (begins) {
            rest.passBegun();
        }
        boolean ignored = reclaim(table, view, false);
        return true;
    }

    /** Returns whether the table was written again. */
    private boolean reclaim(Sstable table, View view, boolean isDiskShort) throws IOException {
        Horizon horizon = installer.horizon(view, null);
        long roomBytes = admission.pressure() instanceof DiskPressure pressure ? pressure.roomForTable() : Long.MAX_VALUE;
        Optional<CompactionTask> task = reclaimPass.taskFor(table, view.tables, horizon, isDiskShort, roomBytes);
        return task.isPresent() && execute(task.get(), view, horizon);
    }

    private boolean execute(CompactionTask task, View view, Horizon horizon) throws IOException {
        return execute(task, view, horizon, TokenRanges.NONE, () -> TokenRanges.NONE);
    }

    private Optional<CompactionTask> pick(View view, Horizon horizon) {
        List<TableInfo> tables = view.tables.stream().map(voidMembers::info).toList();
        List<Long> damaged = view.tables.stream().filter(table -> table.damage() != null).map(Sstable::fileId).toList();
        Optional<CompactionTask> task = CompactionPicker.pick(tables, compactionOptions, horizon, Set.of());
        boolean reads = task.isPresent() && task.get().kind() != CompactionTask.Kind.DROP;
        Set<Long> leftOut = new HashSet<>();
        if (reads && !Collections.disjoint(damaged, task.get().inputIds())) {
            leftOut.addAll(damaged);
            task = CompactionPicker.pick(tables, compactionOptions, horizon, leftOut);
        }
        DiskPressure pressure = admission.pressure();
        while (pressure != null && task.isPresent() && !pressure.admits(task.get())) {
            leftOut.addAll(damaged);
            leftOut.add(Collections.max(task.get().inputs(), Comparator.comparingLong(TableInfo::bytes)).fileId());
            task = CompactionPicker.pick(tables, compactionOptions, horizon, leftOut);
        }
        return task;
    }

    /** {@link Store#discardNext}. */
    boolean discardOnce(Supplier<TokenRanges> wanted, Set<Long> without) throws IOException {
        synchronized (taskLock) {
            if (thread.isStopping()) {
                throw new IOException("the store is closed");
            }
            try (View view = memtables.retainView()) {
                // After the view: what is written once the caller has changed its mind is in none of these tables.
                TokenRanges ranges = wanted.get();
                for (Sstable table : view.tables) {
                    if (without.contains(table.fileId())) {
                        continue;
                    }
                    if (hasAny(table, ranges)) {
                        CompactionTask task =
                                new CompactionTask(CompactionTask.Kind.DISCARD, List.of(TableInfo.of(table)));
                        return execute(task, view, installer.horizon(view, null), ranges, wanted);
                    }
                    without.add(table.fileId());
                }
                return false;
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
    }

    private static boolean hasAny(Sstable table, TokenRanges ranges) {
        for (int i = 0; i < ranges.count(); i++) {
            if (Long.compareUnsigned(ranges.first(i), table.properties().maxToken()) <= 0
                    && Long.compareUnsigned(ranges.last(i), table.properties().minToken()) >= 0) {
                try (RecordCursor cursor = table.cursor(ranges.first(i), ranges.last(i))) {
                    if (ranges.containsAny(cursor)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private boolean voidsInMemory(Key header, Record member) {
        try (View view = memtables.retainView()) {
            Record held = new Record();
            return view.active.memtable.get(header, held, ValuePart.NONE) && held.voids(member);
        }
    }

    /** Has the active memtable written out when it has held something for long. */
    private void rotateWhenOld() {
        MemtableHandle active = memtables.view().active;
        isAwaited = (voidMembers.takeAwaitsFlush() || isAwaited) && active == aging;
        long ageNanos = isAwaited ? memtableAgeNanos / SOONER_TIMES : memtableAgeNanos;
        if (active != aging) {
            aging = active.memtable.isEmpty() ? null : active;
            agingSinceNanos = nanos.getAsLong();
        } else if (aging != null && memtables.view().full.isEmpty() && nanos.getAsLong() - agingSinceNanos >= ageNanos) {
            memtables.rotateIfActive(active);
            aging = null;
        }
    }

    /**
     * @param wanted what is to be discarded when it is done: if that is something else by then, the inputs stay as they
     * are
     */
    private boolean execute(
            CompactionTask task, View view, Horizon horizon, TokenRanges discarded, Supplier<TokenRanges> wanted)
            throws IOException {
        List<Sstable> inputs = new ArrayList<>();
        List<Sstable> outside = new ArrayList<>();
        for (Sstable table : view.tables) {
            (task.inputIds().contains(table.fileId()) ? inputs : outside).add(table);
        }
        long startNanos = nanos.getAsLong();
        CompactionResult result;
        counts.isRunning = true;
        try {
            Optional<CompactionResult> ended = tableWriter.run(task, inputs, outside, horizon, discarded);
            if (ended.isEmpty()) {
                return false;
            }
            result = ended.get();
            installer.installOutputs(result.outputs(), tables -> {
                if (wanted.get() != discarded) {
                    throw new CancellationException();
                }
                installer.installCompaction(inputs, tables);
            });
        } catch (CancellationException e) {
            // The ranges have changed meanwhile. The inputs stay, and the next task goes by the new ranges.
            return true;
        } finally {
            counts.isRunning = false;
        }
        voidMembers.done(result);
        counts.ended(result.bytesRead(), result.bytesWritten());
        context.listener().compacted(
                inputs.size(),
                result.outputs().size(),
                result.bytesRead(),
                result.bytesWritten(),
                nanos.getAsLong() - startNanos);
        return true;
    }

    void stop() {
        thread.stop(() -> isCancelled.set(true));
    }
}
