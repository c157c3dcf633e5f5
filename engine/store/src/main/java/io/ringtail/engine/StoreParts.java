package io.ringtail.engine;

import io.ringtail.engine.changes.ChangeList;
import io.ringtail.engine.commitlog.CommitLogStatistics;
import io.ringtail.engine.compaction.CompactionOptions;
import io.ringtail.engine.compaction.CompactionRunner;
import io.ringtail.engine.compaction.Shares;
import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.manifest.ManifestState;
import io.ringtail.engine.record.ClearFloors;
import io.ringtail.engine.resident.DeltaReplay;
import io.ringtail.engine.resident.DeltaReplay.LargeTrees;
import io.ringtail.engine.resident.Residents;
import io.ringtail.engine.sstable.BlockCache;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.SstableContext;
import io.ringtail.engine.sstable.SstableOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Makes and wires the parts of a {@link Store}, starts them, and takes them apart again in the right order. It decides
 * nothing else. Safe for concurrent use once it is made.
 */
final class StoreParts {
    /** A disk is small if it has no room for memtables of this size. */
    private static final long SMALL_DISK_MEMTABLE_BYTES = 256 << 20;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    final StoreOptions options;
    final StoreDirectory directory;
    final WriteLock writeLock;
    final StoreLog log;
    final ChangeList changeList;
    final Memtables memtables;
    final Residents residents;
    final StoreWrites writes;
    final Spills spills;
    final StoreBackups backups;
    final TableInstaller installer;
    final WriteAdmission admission;
    final Rest rest;
    final Flusher flusher;
    final Compactor compactor;
    final StoreRecovery recovery;

    /** Of a store without threads; confined to the caller of {@link #runMaintenance}. */
    boolean holdsCompactions;

    private final StoreContext context;
    private final ResidentKeeper keeper;
    private final Prefaulter prefaulter;
    private final Reclaimer reclaimer;
    private final BlockCache blockCache;
    private final ReadAhead readAhead;
    private final long recoveryNanos;

    StoreParts(
            StoreOptions asked, StoreListener listener, StoreDirectory directory, Reclaimer reclaimer, LargeTrees large)
            throws IOException {
        long startNanos = asked.sources().nanos().getAsLong();
        DiskReserve reserve = DiskReserve.of(asked);
        options = reserve == null ? asked : reserve.fit(asked);
        this.directory = directory;
        this.reclaimer = reclaimer;
        writeLock = new WriteLock(options.cores() > 1, this::needsWholeLock);
        log = new StoreLog(writeLock, directory.replayStart());
        Maintainers maintainers = new Maintainers();
        memtables = new Memtables(options, directory, writeLock, log, reclaimer, maintainers);
        changeList = new ChangeList(
                new ChangeList.Place(
                        options.fileSystem(),
                        options.directory(),
                        directory.state().storeId(),
                        options.sources().randoms()),
                writeLock,
                e -> listener.backgroundFailure("write of the change list", e));
        context = new StoreContext(options, listener, directory, writeLock, log, changeList, memtables, maintainers);
        writes = new StoreWrites(writeLock, memtables, log, changeList, made -> newResidents(made, asked));
        residents = writes.residents();
        spills = new Spills(context, writes, this::throttleNanos);
        backups = new StoreBackups(context, writes, spills);
        DiskPressure pressure = reserve == null ? null : new DiskPressure(context, reserve, backups, this::statistics);
        admission = new WriteAdmission(context, pressure);
        rest = new Rest(context, this::statistics);

        blockCache = new BlockCache(options.blockCacheBytes());
        readAhead = new ReadAhead(options.threads(), options.cores());
        SstableContext tableContext = new SstableContext(
                options.fileSystem(),
                blockCache,
                reclaimer,
                (path, e) -> listener.backgroundFailure("delete " + path, e),
                listener::damageFound,
                readAhead);
        installer = new TableInstaller(context, tableContext, residents, backups);
        CompactionOptions compactionOptions = compactionOptions(options);
        AtomicBoolean isCancelled = new AtomicBoolean();
        CompactionRunner tableWriter = new CompactionRunner(
                options.fileSystem(),
                directory.tables(),
                directory.state().storeId(),
                directory::newFileId,
                compactionOptions,
                isCancelled,
                new Shares(options.threads(), options.cores()));
        TableWork shared = new TableWork(admission, rest, tableWriter, installer);
        flusher = new Flusher(context, shared, residents);
        keeper = new ResidentKeeper(context, shared, residents);
        prefaulter = new Prefaulter(context);
        compactor = new Compactor(context, shared, compactionOptions, isCancelled);
        recovery = new StoreRecovery(context, writes, residents, admission, flusher);

        openTables(tableContext, asked.memtableBytes());
        recover(large);
        recoveryNanos = options.sources().nanos().getAsLong() - startNanos;
        recovery.tellFullDisk();
        admission.lookAtDisk();
        flusher.start();
        keeper.start();
        prefaulter.start();
        compactor.start();
        spills.start();
    }

    /** A small disk has small memtables, and no room for a large write-back either. */
    private static long residentBytes(StoreOptions asked, StoreOptions fitted) {
        boolean isDiskSmall = fitted.memtableBytes() < Math.min(asked.memtableBytes(), SMALL_DISK_MEMTABLE_BYTES);
        return Math.min(fitted.residentBytes(), isDiskSmall ? fitted.memtableBytes() : Long.MAX_VALUE);
    }

    private Residents newResidents(StoreWrites through, StoreOptions asked) {
        return new Residents(
                () -> new StoreResidence(context, through),
                writeLock,
                residentBytes(asked, options),
                directory.actor() * GOLDEN_RATIO);
    }

    StoreSession session() {
        return new StoreSession(context, writes);
    }

    private long throttleNanos() {
        return admission.throttleNanos();
    }

    /** Only the holder of the whole lock can replace the memtable, or finish the merge of a spill. */
    private boolean needsWholeLock() {
        return log.isReplaying() || memtables.view().active.memtable.isOverfull() || spills.isMerging();
    }

    private void openTables(SstableContext tableContext, long replayedMemtableBytes) throws IOException {
        List<Sstable> tables = directory.openTables(tableContext);
        tellUnusualFiles(tables);
        memtables.begin(replayedMemtableBytes, tables, floors(directory.state()));
        // By the thread that would unmap them, so never after that.
        tables.forEach(table -> reclaimer.execute(table::mapWhatIsInMemory));
        tables.forEach(Sstable::release);
    }

    private void recover(LargeTrees large) throws IOException {
        Map<Long, byte[]> noted = new HashMap<>();
        DeltaReplay deltas = new DeltaReplay();
        try {
            log.opened(recovery.openLog(noted, deltas), noted);
        } catch (IOException | RuntimeException e) {
            deltas.close();
            memtables.free();
            throw e;
        }
        rest.replayed(log.commitLog().bytes());
        changeList.replayEnded(log.commitLog()::appendedPosition);
        try {
            recovery.apply(deltas, large);
            spills.recover();
        } catch (IOException | RuntimeException e) {
            log.commitLog().abandon();
            residents.close();
            memtables.free();
            throw e;
        }
        if (flusher.counts.endedCount > 0
                || !memtables.view().full.isEmpty()
                || memtables.replayedMemtableBytes() != options.memtableBytes()) {
            memtables.rotateReplayed();
        }
        recovery.flushBacklog();
    }

    private void tellUnusualFiles(List<Sstable> tables) throws IOException {
        directory.unknownTables().forEach(context.listener()::unknownFile);
        List<Path> untold = tables.stream()
                .filter(table -> !table.tellsResidency())
                .map(Sstable::path)
                .toList();
        if (!untold.isEmpty()) {
            context.listener().residencyUnknown(untold.getFirst(), untold.size());
        }
    }

    private static ClearFloors floors(ManifestState state) {
        ClearFloors floors = ClearFloors.NONE;
        for (Map.Entry<Integer, Long> floor : state.clearFloors().entrySet()) {
            floors = floors.raise(floor.getKey(), floor.getValue());
        }
        return floors;
    }

    private static CompactionOptions compactionOptions(StoreOptions options) {
        CompactionOptions defaults = CompactionOptions.DEFAULT;
        return new CompactionOptions(
                options.compactionScaling(),
                Math.max(1, options.memtableBytes() / 2),
                options.tableBytes(),
                defaults.maxInputs(),
                defaults.garbageRatio(),
                defaults.clockSkewMillis(),
                SstableOptions.DEFAULT.withCompression(options.compression()));
    }

    StoreStatistics statistics() {
        try (View current = memtables.retainView()) {
            CommitLogStatistics logged = log.commitLog().statistics();
            long memtableBytes = 0;
            for (MemtableHandle handle : current.memtables) {
                memtableBytes += handle.memtable.usedBytes();
            }
            long tableBytes = 0;
            long tableEntries = 0;
            long lookupBytes = 0;
            for (Sstable table : current.tables) {
                tableBytes += table.bytes();
                tableEntries += table.properties().entries();
                lookupBytes += table.lookupBytes();
            }
            return new StoreStatistics(
                    memtableBytes,
                    current.entriesInMemtables(),
                    current.full.size(),
                    blockCache.bytes(),
                    blockCache.hits(),
                    blockCache.misses(),
                    current.tables.size(),
                    tableBytes,
                    tableEntries,
                    lookupBytes,
                    log.commitLog().bytes(),
                    logged.bytes(),
                    logged.syncs(),
                    logged.lastSyncNanos(),
                    log.commitLog().appendedPosition() - log.commitLog().syncedPosition(),
                    log.commitLog().syncLagMillis(),
                    logged.replayedEntries(),
                    recoveryNanos,
                    flusher.counts.endedCount,
                    flusher.counts.bytesWritten,
                    compactor.counts.endedCount,
                    compactor.counts.bytesRead,
                    compactor.counts.bytesWritten,
                    flusher.counts.isRunning,
                    compactor.counts.isRunning);
        }
    }

    boolean runMaintenance() {
        if (options.threads() != null) {
            throw new IllegalStateException("the store has threads that do its maintenance");
        }
        long synced = log.commitLog().syncedPosition();
        long ignored = log.commitLog().runOnce();
        boolean did = log.commitLog().syncedPosition() != synced;
        did |= spills.runOnce();
        did |= flusher.runOnce();
        did |= keeper.runOnce();
        did |= !holdsCompactions && compactor.runOnce();
        did |= reclaimer.runOnce();
        return did;
    }

    /** @param isClean whether the log is made durable, or left as by a process that has died */
    void close(boolean isClean) throws IOException {
        if (!memtables.beginClosing()) {
            return;
        }
        try {
            spills.stop();
            compactor.stop();
            keeper.stop();
            prefaulter.stop();
            flusher.stop();
            if (!isClean) {
                log.commitLog().abandon();
                return;
            }
            log.commitLog().close();
            changeList.sync();
            if (log.commitLog().failure() == null) {
                noteCleanStop();
            }
        } finally {
            free();
        }
    }

    /**
     * A full disk may have no room for the note. All data are durable then too; the next run only takes a new
     * incarnation, which it need not.
     */
    private void noteCleanStop() throws IOException {
        try {
            directory.noteCleanStop(
                    installer.maxHlc(memtables.view()), log.commitLog().appendedPosition());
        } catch (DiskFullException e) {
            context.listener().backgroundFailure("noting a clean stop", e);
        }
    }

    private void free() throws IOException {
        residents.close();
        log.writers().close();
        readAhead.stop();
        backups.unpinAll();
        memtables.free();
        reclaimer.stop();
        try (directory) {
            changeList.close();
        }
    }
}
