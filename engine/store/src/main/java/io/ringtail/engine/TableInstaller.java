package io.ringtail.engine;

import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.compaction.CompactionResult;
import io.ringtail.engine.compaction.Horizon;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.manifest.ManifestState;
import io.ringtail.engine.resident.Residents;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.SstableContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Makes the tables of flushes and compactions part of a store: in the manifest first, and then in the view. It also
 * knows what those tables may leave out. Safe for concurrent use.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The manifest changes under the manifest lock only, and before the view that reflects it.
 *   <li>A flush is installed only after everything that was written by then is in the log and synced. So what was written
 *       in one holding of the write lock, such as a transaction, survives a power cut whole or not at all, even if it fell
 *       into two memtables.
 * </ol>
 */
final class TableInstaller {
    private final StoreContext context;
    private final StoreLog log;
    private final StoreDirectory directory;
    private final SstableContext tableContext;
    private final Memtables memtables;
    private final Residents residents;
    private final StoreBackups backups;
    private final StoppedClocks stoppedClocks = new StoppedClocks();

    private volatile TombstoneRule tombstoneRule;

    /** Where the replay would begin if no tree were dirty; null if it begins there. Confined to the flusher. */
    private @Nullable LogPosition heldBackStart;

    TableInstaller(StoreContext context, SstableContext tableContext, Residents residents, StoreBackups backups) {
        this.context = context;
        this.log = context.log();
        this.directory = context.directory();
        this.tableContext = tableContext;
        this.memtables = context.memtables();
        this.residents = residents;
        this.backups = backups;
        tombstoneRule = context.options().tombstoneRule();
    }

    StoppedClocks stoppedClocks() {
        return stoppedClocks;
    }

    TombstoneRule tombstoneRule() {
        return tombstoneRule;
    }

    void tombstoneRule(TombstoneRule rule) {
        tombstoneRule = rule;
        context.maintainers().compacting().wake();
    }

    /** What may be taken for all there is, now; see {@link View#horizon}. */
    Horizon horizon(View of, @Nullable MemtableHandle flushed) {
        // The rule first: whoever makes it stricter does so before there can be anything that the older one overlooks.
        TombstoneRule rule = tombstoneRule;
        long nowMillis = stoppedClocks.earliestMillis(Math.min(
                context.options().sources().wallMillis().getAsLong(),
                context.changeList().keepsExpiredAfterMillis()));
        // A command with an earlier clock has committed by now, but perhaps to a memtable that the memtables.view()
        // lacks.
        return of.horizon(flushed, of.active == memtables.view().active ? nowMillis : 0, rule);
    }

    /** Puts the tables written from the oldest full memtable in its place. */
    void installFlush(MemtableHandle flushed, List<Sstable> added) throws IOException {
        if (!log.isReplaying()) {
            // Waits out whoever is writing, then makes all that was written durable.
            context.writeLock().lock();
            context.writeLock().unlock();
            log.commitLog().append();
            log.commitLog().sync();
        }
        View current = memtables.view();
        int count = current.full.size();
        LogPosition start = (count > 1 ? current.full.get(count - 2) : current.active).logStart;
        installLogStart(start, added, flushed);
    }

    /** Has the next replay begin at a position, and lets the log before it go. */
    void installLogStart(LogPosition wanted, List<Sstable> added, @Nullable MemtableHandle flushed) throws IOException {
        LogPosition start = log.isReplaying() ? wanted : startBeforeDeltas(wanted);
        context.changeList().sync();
        // No backup may begin in between: it would need segments that were not archived.
        synchronized (backups) {
            backups.archiveBefore(start);
            synchronized (directory) {
                install(state -> StoreDirectory.withReplay(state, start, wanted), List.of(), added, flushed);
            }
        }
        heldBackStart = start.equals(wanted) ? null : wanted;
        if (!log.isReplaying()) {
            log.commitLog().releaseBefore(directory.replayStart());
        }
        context.maintainers().compacting().wake();
    }

    /** Lets the segments go that only dirty trees have needed, if those have been written back since. */
    void maybeReleaseLog() throws IOException {
        LogPosition wanted = heldBackStart;
        if (wanted != null) {
            long start = context.writeLock().callLocked(() -> residents.logStartBefore(wanted.toLong()));
            if (LogPosition.of(start).segmentId() > directory.replayStart().segmentId()) {
                installLogStart(wanted, List.of(), null);
            }
        }
    }

    /** The log keeps the deltas of trees until their write-back is durable. */
    private LogPosition startBeforeDeltas(LogPosition wanted) throws IOException {
        long start = context.writeLock().callLocked(() -> residents.logStartBefore(wanted.toLong()));
        long ignored = log.commitLog().append();
        log.commitLog().sync();
        return LogPosition.of(start);
    }

    /** Something that makes new tables part of the store. */
    @FunctionalInterface
    interface Installation {
        void install(List<Sstable> tables) throws IOException;
    }

    /**
     * Opens the tables that a flush or a compaction has written and installs them. When that fails they are deleted,
     * unless nobody knows whether a restart would find them named in the manifest: then they stay, and are deleted as
     * orphans if it does not.
     */
    void installOutputs(List<CompactionResult.Output> outputs, Installation installation) throws IOException {
        List<Sstable> tables = new ArrayList<>();
        boolean installed = false;
        try {
            for (CompactionResult.Output output : outputs) {
                Sstable table = Sstable.open(tableContext, output.path(), output.fileId());
                tables.add(table);
                table.mapWhatIsInMemory();
                table.summarizeLargeValues();
            }
            installation.install(tables);
            installed = true;
        } finally {
            if (!installed && !directory.isUncertain()) {
                tables.forEach(Sstable::markObsolete);
                for (CompactionResult.Output output : outputs.subList(tables.size(), outputs.size())) {
                    context.options().fileSystem().delete(output.path());
                }
            }
            tables.forEach(Sstable::release);
        }
    }

    /** Puts tables in the place of others. */
    void installCompaction(List<Sstable> removed, List<Sstable> added) throws IOException {
        synchronized (directory) {
            install(UnaryOperator.identity(), removed, added, null);
        }
        removed.forEach(Sstable::markObsolete);
    }

    /** The caller holds the manifest lock, and keeps its own references to the tables. */
    private void install(
            UnaryOperator<ManifestState> change,
            List<Sstable> removed,
            List<Sstable> added,
            @Nullable MemtableHandle flushed)
            throws IOException {
        View before = memtables.view();
        directory.install(
                state -> {
                    ManifestState next = change.apply(state)
                            .withTables(
                                    removed.stream().map(Sstable::fileId).toList(),
                                    added.stream().map(Sstable::fileId).toList());
                    for (int database = 0; database < before.floors.size(); database++) {
                        next = next.withClearFloor(database, before.floors.of(database));
                    }
                    return next;
                },
                maxHlc(before));
        context.writeLock().runLocked(() -> {
            View current = memtables.view();
            List<Sstable> tables = new ArrayList<>(current.tables);
            tables.removeAll(removed);
            tables.addAll(added);
            List<MemtableHandle> full = new ArrayList<>(current.full);
            full.remove(flushed);
            memtables.replaceView(current.active, full, tables, current.floors);
        });
    }

    long maxHlc(View of) {
        long max = View.greater(directory.lastHlc(), View.greater(of.olderMaxHlc, of.active.memtable.maxHlc()));
        max = View.greater(max, residents.maxHlc());
        for (int database = 0; database < of.floors.size(); database++) {
            max = View.greater(max, of.floors.of(database));
        }
        return max;
    }
}
