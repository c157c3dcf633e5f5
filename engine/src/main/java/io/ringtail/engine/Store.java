package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLog;
import io.ringtail.engine.commitlog.CommitLogDump;
import io.ringtail.engine.commitlog.CommitLogListener;
import io.ringtail.engine.commitlog.CommitLogOptions;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.commitlog.CommitLogStatistics;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.compaction.CompactionOptions;
import io.ringtail.engine.compaction.CompactionPacer;
import io.ringtail.engine.compaction.CompactionResult;
import io.ringtail.engine.compaction.CompactionRunner;
import io.ringtail.engine.compaction.Horizon;
import io.ringtail.engine.compaction.Shares;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.manifest.ManifestState;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.memtable.MemtableWriter;
import io.ringtail.engine.record.ClearFloors;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.TokenRanges;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
import io.ringtail.engine.resident.DeltaReplay;
import io.ringtail.engine.resident.ResidentHost;
import io.ringtail.engine.resident.Residents;
import io.ringtail.engine.sstable.BlockCache;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.SstableContext;
import io.ringtail.engine.sstable.SstableOptions;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node's data: opens and wires commit log, memtables, tables and their maintenance.
 *
 * <p>Opened and closed by the server. Everything here is safe for concurrent use unless it says which lock its caller
 * holds; threads read through a {@link StoreSession} each.
 *
 * <p>A write merges into the active memtable and into the log's pending frame, both under its stripe of the write lock;
 * {@link #append} then hands the frame to the log, once for many writes. A full memtable is replaced at once by one
 * that was prepared, and written out by the flusher. Whatever changes what the store consists of puts a new
 * {@link View} in place of the old one.
 *
 * <p>Longer than most classes here because it is where the rooms meet: it wires and installs, and decides little.
 *
 * Invariants:
 *
 * <ol>
 *   <li>A record is merged into a memtable before it is added to the log. So all that a memtable holds is in the log at or after the
 *       memtable's {@code logStart}, and the log before the oldest memtable's may go.
 *   <li>The view changes under the whole write lock only; the manifest under the manifest lock only, and before the
 *       view that reflects it.
 *   <li>A flush is installed only after everything that was written by then is in the log and synced: what was written in one holding of the write lock, a
 *       transaction for example, survives a power cut whole or not at all though it fell into two memtables.
 *   <li>A header is logged as a difference only from the last logged header of its key, and only if no restart entry
 *       lies between them. Each new memtable and each rewrite begins with a restart entry.
 * </ol>
 */
public final class Store implements Closeable {
    private static final long SYNC_LAG_HELD_MILLIS = 1_800;
    /** Full memtables beyond what is allowed, while writers are slowed as much as can be, at which they are refused. */
    private static final int UNFLUSHED_MAX = 4;
    /**
     * Full memtables beyond what is allowed that replay of the log may leave when the disk is full: what a running
     * store may have, and two more, since what is under way when writes begin to be refused still gets in, and since
     * the memtables of a replay end elsewhere.
     */
    private static final int REPLAYED_UNFLUSHED_MAX = UNFLUSHED_MAX + 2;

    /**
     * A memtable with so much of pages and deltas is written out. Residents have the same in memory, and much of it is
     * freed or void by then.
     */
    private static final long WRITTEN_BACK_BYTES_MIN = 24 << 20;

    /** A disk is small if it has no room for memtables of this size. */
    private static final long SMALL_DISK_MEMTABLE_BYTES = 256 << 20;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final StoreOptions options;
    /** A log may be from a run that had no reserve, and whose memtables were not made to fit the disk. */
    private final long replayedMemtableBytes;

    private final @Nullable DiskPressure pressure;
    private final StoreListener listener;
    private final WriteLock writeLock;
    private final StoreDirectory directory;
    private final StoreBackups backups;
    private final BlockCache blockCache;
    private final ReadAhead readAhead;
    private final SstableContext tableContext;
    private final Reclaimer reclaimer;
    private final CompactionPacer compactionPacer = new CompactionPacer(CompactionPacer.UNLIMITED);
    private final CompactionOptions compactionOptions;
    private final CompactionRunner tableWriter;
    private final Flusher flusher;
    private final Compactor compactor;
    private final ValueCopies valueCopies = new ValueCopies(this);
    private final SlotChanges changes;
    private final InodeSlots inodeSlots = new InodeSlots();
    private final CommitLog log;
    private final StoreWriters writers;
    private final Notes notes;
    private final Spills spills;
    private final StoppedClocks stoppedClocks = new StoppedClocks();
    private final Residents residents;
    private final Writability writability;
    private final Rest rest;
    private final long recoveryNanos;

    // Guarded by writeLock.
    private boolean replaying = true;
    /**
     * Why what was replayed could not be flushed, and how many full memtables there were then; used by the thread that
     * opens the store.
     */
    private @Nullable IOException replayFlushFailure;

    private int replayUnflushed;
    private @Nullable Memtable spare;
    private LogPosition lastRestart;
    private volatile MergeListener mergeListener = MergeListener.NONE;
    private volatile KeyListener[] keyListeners = {};
    private boolean closed;

    private volatile View view;
    private volatile SyncPolicy syncPolicy;
    private volatile TombstoneRule tombstoneRule;

    @SuppressWarnings("NullAway.Init") // the view is put in place before anything reads it
    private Store(StoreOptions asked, StoreListener listener, StoreDirectory directory, Reclaimer reclaimer)
            throws IOException {
        final long startNanos = asked.sources().nanos().getAsLong();
        DiskReserve reserve = DiskReserve.of(asked);
        options = reserve == null ? asked : reserve.fit(asked);
        writeLock = new WriteLock(options.cores() > 1, this::needsWholeLock);
        changes = new SlotChanges(writeLock);
        replayedMemtableBytes = asked.memtableBytes();
        pressure = reserve == null ? null : new DiskPressure(this, reserve, options);
        this.listener = listener;
        this.directory = directory;
        this.reclaimer = reclaimer;
        this.syncPolicy = options.syncPolicy();
        this.tombstoneRule = options.tombstoneRule();
        backups = new StoreBackups(this, directory, options);
        blockCache = new BlockCache(options.blockCacheBytes());
        readAhead = new ReadAhead(options.threads(), options.cores());
        tableContext = new SstableContext(
                options.fileSystem(),
                blockCache,
                reclaimer,
                (path, e) -> listener.backgroundFailure("delete " + path, e),
                listener::damageFound,
                readAhead);
        compactionOptions = compactionOptions(options);
        tableWriter = new CompactionRunner(
                options.fileSystem(),
                directory.tables(),
                directory.state().storeId(),
                directory::newFileId,
                compactionOptions,
                compactionPacer,
                new Shares(options.threads(), options.cores()));
        flusher = new Flusher(this, options);
        compactor = new Compactor(this, options);
        List<Sstable> tables = directory.openTables(tableContext);
        tellUnusualFiles(tables);
        view = new View(
                new MemtableHandle(new Memtable(replayedMemtableBytes, writeLock), replayStart()),
                List.of(),
                tables,
                floors(directory.state()));
        // By the thread that would unmap them, so never after that.
        tables.forEach(table -> reclaimer.execute(table::mapWhatIsInMemory));
        tables.forEach(Sstable::release);
        lastRestart = replayStart();
        // A small disk has small memtables, and no room for a large write-back either.
        boolean isDiskSmall = options.memtableBytes() < Math.min(asked.memtableBytes(), SMALL_DISK_MEMTABLE_BYTES);
        residents = new Residents(
                () -> new StoreResidence(this, options.sources().nanos()),
                writeLock,
                Math.min(options.residentBytes(), isDiskSmall ? options.memtableBytes() : Long.MAX_VALUE),
                directory.actor() * GOLDEN_RATIO);
        Map<Long, byte[]> noted = new HashMap<>();
        DeltaReplay deltas = new DeltaReplay();
        try {
            log = openLog(noted, deltas);
        } catch (IOException | RuntimeException e) {
            deltas.close();
            releaseView(view);
            throw e;
        }
        writers = new StoreWriters(writeLock, log);
        notes = new Notes(noted, writers);
        spills = new Spills(this, options);
        writability = new Writability(log, listener, pressure);
        rest = new Rest(this, options, log.bytes());
        replaying = false;
        try {
            apply(deltas);
            spills.recover();
        } catch (IOException | RuntimeException e) {
            log.abandon();
            residents.close();
            releaseView(view);
            throw e;
        }
        if (flusher.flushes() > 0 || !view.full.isEmpty() || replayedMemtableBytes != options.memtableBytes()) {
            rotateReplayed();
        }
        recoveryNanos = options.sources().nanos().getAsLong() - startNanos;
        tellFullDisk();
        lookAtDisk();
        flusher.start();
        compactor.start();
        spills.start();
    }

    /**
     * Opens the store in a directory, which is created when missing; replays its log.
     *
     * @throws io.ringtail.engine.io.CorruptionException when what was durable is damaged
     * @throws IOException when the directory is not usable or another process has it open
     */
    public static Store open(StoreOptions options, StoreListener listener) throws IOException {
        StoreDirectory directory = StoreDirectory.open(options.fileSystem(), options.directory(),
                options.sources().randoms(), options.syncPolicy() == SyncPolicy.ALWAYS);
        Reclaimer reclaimer = new Reclaimer(options.threads());
        try {
            return new Store(options, listener, directory, reclaimer);
        } catch (IOException | RuntimeException e) {
            reclaimer.stop();
            directory.close();
            throw e;
        }
    }

    private LogPosition replayStart() {
        ManifestState state = directory.state();
        return new LogPosition(state.logSegment(), state.logOffset());
    }

    private void tellUnusualFiles(List<Sstable> tables) throws IOException {
        directory.unknownTables().forEach(listener::unknownFile);
        List<Path> untold =
                tables.stream().filter(table -> !table.tellsResidency()).map(Sstable::path).toList();
        if (!untold.isEmpty()) {
            listener.residencyUnknown(untold.getFirst(), untold.size());
        }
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

    private static ClearFloors floors(ManifestState state) {
        ClearFloors floors = ClearFloors.NONE;
        for (Map.Entry<Integer, Long> floor : state.clearFloors().entrySet()) {
            floors = floors.raise(floor.getKey(), floor.getValue());
        }
        return floors;
    }

    /**
     * Merges past the log, and writes full memtables out on the caller's thread: for the start, and for a tool that
     * fills a store without threads. Durable after {@link CommitLogReplay#end} and {@link #flush}.
     */
    public CommitLogReplay unlogged() {
        return replayInto(new HashMap<>(), new DeltaReplay());
    }

    private CommitLogReplay replayInto(Map<Long, byte[]> noted, DeltaReplay deltas) {
        return new CommitLogReplay() {
            @Override
            public void record(Key key, Record record) throws IOException {
                writeLock.lock();
                try {
                    MemtableWriter ignored = putIntoMemtable(null, key, record, false);
                } finally {
                    writeLock.unlock();
                }
                deltas.met(key, record);
                flushReplayed();
            }

            @Override
            public void delta(Key key, ByteBuffer delta) {
                deltas.add(key, delta);
            }

            @Override
            public void end() throws IOException {
                apply(deltas);
            }

            @Override
            public void patch(Key key, ValuePatch patch) throws IOException {
                replayPatch(key, patch);
                flushReplayed();
            }

            @Override
            public void clear(int database, long hlc) {
                raiseFloor(database, hlc);
            }

            @Override
            public void note(long id, byte[] note) {
                noted.compute(id, (_, _) -> note.length == 0 ? null : note);
            }
        };
    }

    private void apply(DeltaReplay deltas) throws IOException {
        try (deltas) {
            for (Key key : deltas.apply(residents)) {
                String what = "the last changes of the key " + CommitLogDump.printable(key) + " in database "
                        + key.database() + " are left out, because an earlier change or a page of it is lost";
                listener.backgroundFailure("replay of the commit log", new IOException(what));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private CommitLog openLog(Map<Long, byte[]> noted, DeltaReplay deltas) throws IOException {
        return CommitLog.open(
                options.fileSystem(),
                directory.log(),
                CommitLogOptions.of(directory.state().storeId(), options.threads())
                        .withPolicy(options.syncPolicy())
                        .withSegmentSize(options.logSegmentBytes())
                        .withDurableUntil(directory.logDurableUntil())
                        .withSources(options.sources().nanos(), options.sources().randoms()),
                replayStart(),
                replayInto(noted, deltas),
                writeLock.frameLock(),
                new LogEvents());
    }

    /**
     * Changes a value again as it was changed when the log was written. The value of the base version is in a memtable
     * or a table, or a later one is: then a table has had the change already, and the log begins after the record that
     * it was made to.
     */
    private void replayPatch(Key key, ValuePatch patch) throws IOException {
        writeLock.lock();
        try (StoreSession held = session()) {
            if (view.active.memtable.writer().patch(key, patch)) {
                return;
            }
            Record base = new Record();
            if (held.getUncleared(key, base, ValuePart.NONE) == Lookup.FOUND
                    && patch.isOf(base)
                    && held.getUncleared(key, base, ValuePart.ALL) == Lookup.FOUND) {
                putGrowing(null, key, patch.applyTo(base, new Record()));
            }
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Writes out what was replayed, so that the memtables of a log of whatever size are within bounds. On a full disk
     * they stay in memory, as they were when the log was written: reading has to go on, and only reading can.
     */
    private void flushReplayed() throws IOException {
        while (view.full.size() > options.fullMemtablesMax() && view.full.size() != replayUnflushed) {
            try {
                flusher.flushOldest();
            } catch (DiskFullException e) {
                replayFlushFailure = e;
                replayUnflushed = view.full.size();
                if (replayUnflushed > options.fullMemtablesMax() + REPLAYED_UNFLUSHED_MAX) {
                    throw new IOException(
                            options.directory() + " has no room to write out what the commit log holds, which is more than "
                                    + (replayUnflushed - 1) + " memtables of " + replayedMemtableBytes
                                    + " bytes: make room, or start with the memory limit that it was written with",
                            e);
                }
            }
        }
    }

    // ---- reading

    /** A way in for one thread. */
    public StoreSession session() {
        return new StoreSession(this);
    }

    View view() {
        return view;
    }

    View retainView() {
        while (true) {
            View current = view;
            if (current.tryRetain()) {
                return current;
            }
        }
    }

    void releaseView(View held) {
        if (held.release()) {
            reclaimer.execute(held::free);
        }
    }

    // ---- writing

    /**
     * A key is written under its stripe, and {@link #clear} is called under the whole lock. Taken before any of the
     * store's other short locks.
     */
    public WriteLock writeLock() {
        return writeLock;
    }

    /** Only the holder of the whole lock can replace the memtable, or finish the merge of a spill. */
    private boolean needsWholeLock() {
        return replaying || view.active.memtable.isOverfull() || spills.isMerging();
    }

    /** The way into the active memtable for a writer; null stands for the replay. */
    private MemtableWriter active(@Nullable StoreWriter writer) {
        return writer == null ? view.active.memtable.writer() : writer.into(view.active);
    }

    private StoreWriter writerOf(Key key) {
        assert writeLock.holds(Stripes.of(key));
        return writers.current();
    }

    /** Why writes are refused now, in words fit for a client; null when they are taken. Costs a few volatile reads. */
    public @Nullable String refusal() {
        return refusal(WriteKind.ADDS, 0);
    }

    /** The same of one kind of writes. */
    public @Nullable String refusal(WriteKind kind) {
        return refusal(kind, 0);
    }

    /** The same of one write of about so many bytes. */
    public @Nullable String refusal(WriteKind kind, long bytes) {
        // Clearing takes no memory, and leaves nothing to write out.
        int unflushedMax = kind == WriteKind.URGENT && pressure != null ? REPLAYED_UNFLUSHED_MAX : UNFLUSHED_MAX;
        if (view.full.size() > options.fullMemtablesMax() + unflushedMax) {
            return "MISCONF writes are refused until memory has been written out: the disk does not keep up";
        }
        return writability.refusal(kind, bytes);
    }

    /**
     * Whether a write should wait a moment, because removals take the room of a full disk faster than it comes back.
     * This ends by itself within seconds of the last progress.
     */
    public boolean asksToWait(WriteKind kind) {
        return pressure != null && pressure.asksToWait(kind);
    }

    /** Whether the disk is full, but has had room or got some back within the last seconds. */
    public boolean isMakingRoom() {
        return pressure != null && pressure.isMakingRoom();
    }

    /** Whether the disk is full, or has just been too full for a large write. */
    public boolean lacksRoom() {
        return pressure != null && pressure.lacksRoom();
    }

    long loggedBytes() {
        return log.appendedBytes();
    }

    /** Says that clients are using the store, if only to read. It then does not {@linkplain Rest rest} for a while. */
    public void noteUse() {
        rest.noteUse();
    }

    Rest rest() {
        return rest;
    }

    /** Null when the store keeps no reserve. */
    @Nullable DiskPressure pressure() {
        return pressure;
    }

    /** Keeps the reserve, and makes room on a tight disk. Called by the thread that flushes. */
    void lookAtDisk() {
        if (pressure == null) {
            return;
        }
        try {
            pressure.look();
        } catch (IOException e) {
            listener.backgroundFailure("keeping the reserve of the disk", e);
        }
        writability.tellChange();
    }

    /** @param isWhole whether the record has in it all that the active memtable holds of the key */
    void merge(Key key, Record record, boolean isWhole) {
        StoreWriter writer = writerOf(key);
        writer.logMerged(putIntoMemtable(writer, key, record, isWhole), key, record, isWhole);
        noteChange(key, record);
    }

    /**
     * Merges into the active memtable what nothing older hides, and into the log if that changed anything; the caller
     * holds the write lock.
     */
    Memtable.Outcome accept(Key key, Record record) {
        StoreWriter writer = writerOf(key);
        MemtableWriter active = active(writer);
        Memtable.Outcome outcome = active.accept(key, record);
        switch (outcome) {
            case MERGED, REFUSED_MERGED -> accepted(writer, active, key, record);
            case NO_ROOM -> rotate(Memtable.capacityFor(key.size(), record.size()));
            case UNCHANGED, REFUSED -> {}
        }
        return outcome;
    }

    /** {@link #accept} of a record that has in it all that the store holds of the key. Nothing is read. */
    void acceptWhole(Key key, Record whole) {
        StoreWriter writer = writerOf(key);
        accepted(writer, putIntoMemtable(writer, key, whole, true), key, whole);
    }

    private void accepted(StoreWriter writer, MemtableWriter active, Key key, Record record) {
        if (!notes.maybeLogQuote(writer, record)) {
            writer.logMerged(active, key, record, false);
        } else if (record.isCollection() && notes.isQuotedExactly(writer, key, record)) {
            active.keepAsBase(record);
        }
        noteChange(key, record);
        if (MemberKeys.isOfTree(key)) {
            countTreeBytes(record);
        }
    }

    /** Tells which version has hidden the record that {@link #accept} has just refused. */
    MemtableWriter refuser() {
        return active(writers.current());
    }

    /**
     * Changes a value in its place, or the copy that was made of it, and has the log say no more than that. The caller
     * holds the write lock.
     *
     * @param copiedMax the largest value that may be copied now
     * @return false, and nothing done, when the active memtable does not hold the value just so, or has no room
     */
    boolean patch(Key key, ValuePatch patch, int copiedMax) {
        StoreWriter writer = writerOf(key);
        MemtableWriter active = active(writer);
        if (copiedMax < Integer.MAX_VALUE && valueCopies.isUnderWay(key)) {
            return false;
        }
        if (!valueCopies.patch(view.active.memtable, active, key, patch) && !active.patch(key, patch, copiedMax)) {
            return false;
        }
        writer.log.addPatch(key, patch);
        view.active.isPatched = true;
        patch.headerInto(writer.patchHeader);
        noteChange(key, writer.patchHeader);
        return true;
    }

    /**
     * {@link #merge} of a value that was copied ahead. The caller holds the whole write lock.
     *
     * @param header the record but for its value
     * @return false, and nothing done, when the memtable that it is in has been replaced, or holds something that has
     *     to be merged with it
     */
    boolean mergeCopied(Key key, Record header, CopiedValue copied) {
        assert writeLock.holdsWhole();
        if (copied.target != view.active
                || !copied.logged.takes(header)
                || !view.active.memtable.writer().merge(key, header, copied.room)) {
            return false;
        }
        log.add(copied.logged, header);
        copied.written();
        noteChange(key, header);
        return true;
    }

    ValueCopies valueCopies() {
        return valueCopies;
    }

    /** {@link #merge} of a value that will be patched. */
    void mergeGrowing(Key key, Record record) {
        StoreWriter writer = writerOf(key);
        putGrowing(writer, key, record);
        writer.log.add(key, record);
        noteChange(key, record);
    }

    private void putGrowing(@Nullable StoreWriter writer, Key key, Record record) {
        if (!active(writer).mergeGrowing(key, record)) {
            rotate(Memtable.capacityForGrowing(key.size(), record.size()));
            boolean merged = active(writer).mergeGrowing(key, record);
            assert merged : record;
        }
    }

    /** Returns the way by which it has gone in. */
    private MemtableWriter putIntoMemtable(@Nullable StoreWriter writer, Key key, Record record, boolean isWhole) {
        MemtableWriter active = active(writer);
        if (isWhole ? active.replace(key, record) : active.merge(key, record)) {
            return active;
        }
        rotate(Memtable.capacityFor(key.size(), record.size()));
        if (!active(writer).merge(key, record)) {
            throw new AssertionError("an empty memtable of " + view.active.memtable.capacityBytes()
                    + " bytes has no room for " + record.size());
        }
        return active(writer);
    }

    /** See {@link ResidentHost#writeBack}. */
    void writeBack(Key key, Record record) {
        StoreWriter writer = writerOf(key);
        writer.logMerged(putIntoMemtable(writer, key, record, false), key, record, false);
        changes.changed(key);
        mergeListener.merged(key.token());
        countTreeBytes(record);
    }

    /** Has the memtable written out early if it is mostly pages and deltas. */
    private void countTreeBytes(Record record) {
        MemtableHandle active = view.active;
        long writtenBytes = active.writtenBackBytes.addAndGet(Delta.OVERHEAD_BYTES + record.size());
        long bytesMax = Math.max(WRITTEN_BACK_BYTES_MIN, residents.bytes() / 2);
        if (writtenBytes > Math.max(bytesMax, active.memtable.usedBytes() / 2) && view.full.isEmpty()) {
            active.isDue = true;
        }
    }

    /** See {@link ResidentHost#logAhead}. */
    void logAhead(Key key, Record record) {
        writerOf(key).log.add(key, record);
    }

    /** See {@link ResidentHost#logDelta}. */
    void logDelta(Key key, long hlc, long actor, byte[] array, int offset, int size) {
        writerOf(key).log.addDelta(key, array, offset, size);
        changes.changed(key);
        for (KeyListener told : keyListeners) {
            told.changedInPlace(key, hlc, actor);
        }
    }

    public Residents residents() {
        return residents;
    }

    void wakeFlusher() {
        flusher.wake();
    }

    /** The latest position that a replay may be told to begin at. The caller holds the write lock. */
    LogPosition lastRestart() {
        return lastRestart;
    }

    /** See {@link CommitLog#restart}. */
    LogPosition restartLog() {
        lastRestart = log.restart();
        return lastRestart;
    }

    private void noteChange(Key key, Record written) {
        residents.changed(key, written);
        changes.changed(key);
        inodeSlots.changed(key);
        mergeListener.merged(key.token());
        for (KeyListener told : keyListeners) {
            told.changed(key, written);
        }
    }

    /** Brings closer what a change of these keys will touch beside the memtable. The result means nothing. */
    long prefetchMarks(Key[] keys, int count) {
        return changes.prefetch(keys, count) + mergeListener.prefetch(keys, count);
    }

    /** Has a listener told of every changed key from now on. */
    public synchronized void addKeyListener(KeyListener told) {
        keyListeners = Stream.concat(Stream.of(keyListeners), Stream.of(told)).toArray(KeyListener[]::new);
    }

    public synchronized void removeKeyListener(KeyListener told) {
        keyListeners = Stream.of(keyListeners).filter(other -> other != told).toArray(KeyListener[]::new);
    }

    public Spills spills() {
        return spills;
    }

    public StoppedClocks stoppedClocks() {
        return stoppedClocks;
    }

    public Notes notes() {
        return notes;
    }

    public InodeSlots inodeSlots() {
        return inodeSlots;
    }

    /** Where the store has changed since. */
    public SlotChanges changes() {
        return changes;
    }

    /** Has {@code listener} told of every change from now on, in place of the one before. */
    public void mergeListener(MergeListener listener) {
        writeLock.lock();
        try {
            mergeListener = listener;
        } finally {
            writeLock.unlock();
        }
    }

    /** Makes void all that a database holds, up to and including a hybrid time. The caller holds the whole lock. */
    public void clear(int database, long hlc) {
        assert writeLock.holdsWhole();
        raiseFloor(database, hlc);
        log.addClear(database, hlc);
        residents.cleared();
        changes.allChanged();
        mergeListener.cleared(database);
        for (KeyListener told : keyListeners) {
            told.cleared(database);
        }
    }

    private void raiseFloor(int database, long hlc) {
        writeLock.lock();
        try {
            View current = view;
            replaceView(current.active, current.full, current.tables, current.floors.raise(database, hlc));
        } finally {
            writeLock.unlock();
        }
        compactor.wake();
    }

    /**
     * Has all that was replayed flushed, so that the log it came from can go and is not replayed, and flushed, at the
     * next start again.
     */
    private void rotateReplayed() {
        writeLock.lock();
        try {
            View current = view;
            if (!current.active.memtable.isEmpty()) {
                rotate(0);
            } else if (replayedMemtableBytes != options.memtableBytes()) {
                Memtable fitting = new Memtable(options.memtableBytes(), writeLock);
                replaceView(new MemtableHandle(fitting, replayStart()), current.full, current.tables, current.floors);
            }
        } finally {
            writeLock.unlock();
        }
    }

    /** Has a memtable written out, if nothing has had it already. Under some stripes that waits for an append. */
    void rotateIfActive(MemtableHandle handle) {
        if (writeLock.isHeldByCurrentThread() && !writeLock.holdsWhole()) {
            handle.isDue = true;
            return;
        }
        writeLock.lock();
        try {
            if (view.active == handle && !closed) {
                rotate(0);
            }
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Puts an empty memtable with room for a value that will be patched in the active one's place. The caller holds the
     * write lock.
     */
    MemtableHandle rotateFor(Key key, int valueSize) {
        rotate(Memtable.capacityForGrowing(key.size(), valueSize));
        return view.active;
    }

    /** Puts an empty memtable in the active one's place. The caller holds the whole write lock. */
    private void rotate(long capacityNeeded) {
        if (!writeLock.holdsWhole()) {
            throw new OutOfMemoryError("the memtable and its overflow are full");
        }
        Memtable fresh = spare;
        spare = null;
        if (fresh == null || fresh.capacityBytes() < capacityNeeded) {
            if (fresh != null) {
                fresh.close();
            }
            long capacity = replaying ? replayedMemtableBytes : options.memtableBytes();
            fresh = new Memtable(Math.max(capacity, capacityNeeded), writeLock);
        }
        View current = view;
        LogPosition start = replaying ? replayStart() : restartLog();
        if (!replaying) {
            notes.logAgain();
        }
        List<MemtableHandle> full = new ArrayList<>(current.full.size() + 1);
        current.active.memtable.seal();
        full.add(current.active);
        full.addAll(current.full);
        replaceView(new MemtableHandle(fresh, start), full, current.tables, current.floors);
        flusher.wake();
    }

    /** The caller holds the write lock. */
    private void replaceView(MemtableHandle active, List<MemtableHandle> full, List<Sstable> tables, ClearFloors floors) {
        View old = view;
        view = new View(active, full, tables, floors);
        releaseView(old);
    }

    /** Whether a turn has left anything for {@link #append}. */
    public boolean hasPending() {
        writeLock.awaitWriters();
        writeLock.lockFrame();
        try {
            return log.hasPending();
        } finally {
            writeLock.frameLock().unlock();
        }
    }

    /** Bytes that wait for {@link #append}. The caller holds the write lock. */
    public int pendingBytes() {
        return writers.pendingBytes();
    }

    /**
     * Hands all that was merged so far to the log, as one frame; returns the position that covers it. Not to be called
     * under the write lock.
     *
     * @throws IOException when the log could not take it yet; it is kept, and {@link #refusal} says so until it has
     */
    public long append() throws IOException {
        writeLock.awaitWriters();
        MemtableHandle active = view.active;
        if (active.isDue || active.memtable.isOverfull()) {
            rotateIfActive(active);
        }
        return log.append();
    }

    /**
     * The position that has to be durable before a turn's replies may go out; 0 when there is nothing to wait for, or
     * waiting would be in vain, see {@link #isReadOnlyForGood}.
     *
     * <p>With {@link SyncPolicy#ALWAYS} that is all that has been written until now, since what was read may be
     * another's write. With {@link SyncPolicy#EVERYSEC} it is that only for turns that {@code wrote}, and while a sync
     * is so late that acknowledging more could lose more than two seconds' worth.
     */
    public long durabilityToAwait(boolean wrote) {
        boolean waits =
                switch (syncPolicy) {
                    case ALWAYS -> true;
                    case EVERYSEC -> wrote && log.syncLagMillis() > SYNC_LAG_HELD_MILLIS;
                    case NO -> false;
                };
        if (!waits || log.failure() != null) {
            return 0;
        }
        long appended = log.appendedPosition();
        return appended > log.syncedPosition() ? appended : 0;
    }

    /**
     * Whether a sync of the log has failed: whoever wrote and was given nothing to wait for cannot be told that it is
     * kept.
     */
    public boolean isReadOnlyForGood() {
        return log.failure() != null;
    }

    /** What is durable. */
    public long durablePosition() {
        return log.syncedPosition();
    }

    /** Makes all that was appended durable, now, whatever the policy. */
    public void awaitDurable() throws IOException {
        log.sync();
    }

    public SyncPolicy syncPolicy() {
        return syncPolicy;
    }

    /**
     * The first change from {@link SyncPolicy#ALWAYS} to another policy waits for the disk.
     *
     * @throws UncheckedIOException when that change cannot be noted; the policy stays then
     */
    public void syncPolicy(SyncPolicy policy) {
        if (policy != SyncPolicy.ALWAYS) {
            try {
                directory.noteUnsyncedWrites(maxHlc());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        syncPolicy = policy;
        log.policy(policy);
    }

    /**
     * How long a writer should pause after an append, so that flushing and syncing keep up: 0 as long as they do, and
     * more the further they fall behind, up to 400 ms. Always 0 without threads: a pause would not help.
     */
    public long throttleNanos() {
        if (options.threads() == null) {
            return 0;
        }
        long nanos = WriteThrottle.nanosForFlushes(view, options.fullMemtablesMax());
        return syncPolicy == SyncPolicy.EVERYSEC
                ? Math.max(nanos, WriteThrottle.nanosForSyncs(log.syncLagMillis()))
                : nanos;
    }

    /** What replicas may still hold that keeps this store from forgetting. */
    public TombstoneRule tombstoneRule() {
        return tombstoneRule;
    }

    /**
     * Changes the rule; what is being compacted meanwhile goes by the one before. To be called before anybody else may
     * hold what this store holds.
     */
    public void tombstoneRule(TombstoneRule rule) {
        tombstoneRule = rule;
        compactor.wake();
    }

    /**
     * Does one step of what is due, in a store {@linkplain StoreOptions#withoutThreads without threads}: syncs the log
     * as the policy says, writes one full memtable out, merges tables once, gives memory and files back. Called by one
     * thread at a time, not under the write lock.
     *
     * @return whether there was anything to do; when not, there may be later, as time passes
     */
    public boolean runMaintenance() {
        if (options.threads() != null) {
            throw new IllegalStateException("the store has threads that do its maintenance");
        }
        long synced = log.syncedPosition();
        long ignored = log.runOnce();
        boolean did = log.syncedPosition() != synced;
        did |= spills.runOnce();
        did |= flusher.runOnce();
        did |= compactor.runOnce();
        did |= reclaimer.runOnce();
        return did;
    }

    // ---- maintenance, called by the flusher and the compactor

    /** What may be taken for all there is, now; see {@link View#horizon}. */
    Horizon horizon(View of, @Nullable MemtableHandle flushed) {
        // The rule first: whoever makes it stricter does so before there can be anything that the older one overlooks.
        TombstoneRule rule = tombstoneRule;
        long nowMillis = stoppedClocks.earliestMillis(options.sources().wallMillis().getAsLong());
        // A command with an earlier clock has committed by now, but perhaps to a memtable that the view lacks.
        return of.horizon(flushed, of.active == view.active ? nowMillis : 0, rule);
    }

    StoreListener listener() {
        return listener;
    }

    /** Makes a memtable ahead of need, so that no writer waits for its memory to be prepared. */
    void prepareSpare() {
        prepareSpare(options.memtableBytes());
    }

    /** The same, if the active memtable has no room for a value that will be patched. */
    void prepareSpareFor(Key key, int valueSize) {
        long capacity = Memtable.capacityForGrowing(key.size(), valueSize);
        Memtable active = view.active.memtable;
        if (capacity > options.memtableBytes() && active.capacityBytes() - active.usedBytes() < capacity) {
            prepareSpare(capacity);
        }
    }

    private void prepareSpare(long capacityBytes) {
        if (!lacksSpare(capacityBytes)) {
            return;
        }
        Memtable unneeded = new Memtable(capacityBytes, writeLock);
        writeLock.lock();
        try {
            if (lacksSpare(capacityBytes)) {
                Memtable smaller = spare;
                spare = unneeded;
                unneeded = smaller;
            }
        } finally {
            writeLock.unlock();
        }
        if (unneeded != null) {
            unneeded.close();
        }
    }

    private boolean lacksSpare(long capacityBytes) {
        writeLock.lock();
        try {
            return !closed && (spare == null || spare.capacityBytes() < capacityBytes);
        } finally {
            writeLock.unlock();
        }
    }

    /** Puts the tables written from the oldest full memtable in its place. */
    void installFlush(MemtableHandle flushed, List<Sstable> added) throws IOException {
        if (!replaying) {
            // Waits out whoever is writing, then makes all that was written durable.
            writeLock.lock();
            writeLock.unlock();
            log.append();
            log.sync();
        }
        View current = view;
        int count = current.full.size();
        LogPosition start = (count > 1 ? current.full.get(count - 2) : current.active).logStart;
        installLogStart(start, added, flushed);
    }

    /** Has the next replay begin at a position, and lets the log before it go. */
    void installLogStart(LogPosition wanted, List<Sstable> added, @Nullable MemtableHandle flushed) throws IOException {
        LogPosition start = replaying ? wanted : startBeforeDeltas(wanted);
        // No backup may begin in between: it would need segments that were not archived.
        synchronized (backups) {
            backups.archiveBefore(start);
            directory.manifestLock().lock();
            try {
                install(state -> state.withLogPosition(start.segmentId(), start.offset()), List.of(), added, flushed);
            } finally {
                directory.manifestLock().unlock();
            }
        }
        if (!replaying) {
            log.releaseBefore(replayStart());
        }
        compactor.wake();
    }

    /** The log keeps the deltas of trees until their write-back is durable. */
    private LogPosition startBeforeDeltas(LogPosition wanted) throws IOException {
        long start;
        writeLock.lock();
        try {
            start = residents.logStartBefore(wanted.toLong());
        } finally {
            writeLock.unlock();
        }
        long ignored = log.append();
        log.sync();
        return LogPosition.of(start);
    }

    LogRewrite rewriteOf(MemtableHandle active) {
        return new LogRewrite(this, log, active);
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
                    options.fileSystem().delete(output.path());
                }
            }
            tables.forEach(Sstable::release);
        }
    }

    /** Writes tables: flushes and compactions. */
    CompactionRunner tableWriter() {
        return tableWriter;
    }

    CompactionOptions compactionOptions() {
        return compactionOptions;
    }

    /** Ends the compaction that is under way, and every later one. */
    void cancelCompaction() {
        compactionPacer.cancel();
    }

    /** Puts tables in the place of others. */
    void installCompaction(List<Sstable> removed, List<Sstable> added) throws IOException {
        directory.manifestLock().lock();
        try {
            install(UnaryOperator.identity(), removed, added, null);
        } finally {
            directory.manifestLock().unlock();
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
        View before = view;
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
        writeLock.lock();
        try {
            View current = view;
            List<Sstable> tables = new ArrayList<>(current.tables);
            tables.removeAll(removed);
            tables.addAll(added);
            List<MemtableHandle> full = new ArrayList<>(current.full);
            full.remove(flushed);
            replaceView(current.active, full, tables, current.floors);
        } finally {
            writeLock.unlock();
        }
    }

    /** Has the flusher go on trying what the full disk kept the start from, and writes refused until then. */
    private void tellFullDisk() {
        IOException unbegun = directory.beginFailure();
        IOException problem = unbegun != null ? unbegun : replayFlushFailure;
        if (problem != null) {
            flushFailed(problem);
            flusher.wake();
        }
    }

    /** Makes up for what the start could not write to a full disk; whether there was anything. */
    boolean finishStart() throws IOException {
        return directory.begin();
    }

    /** Called when a flush has failed: from a certain backlog on, writes are refused until one succeeds. */
    void flushFailed(IOException cause) {
        listener.backgroundFailure("flush", cause);
        writability.flushFailed(cause, tooManyWait(), directory.beginFailure() == null);
    }

    /** Whether a flush may leave out what later memtables have deleted: its installation syncs their log first. */
    boolean flushesSparingly() {
        return !replaying && pressure != null && pressure.isShort();
    }

    /** Whether so many memtables wait for their flush that a failing one has writes refused. */
    boolean tooManyWait() {
        return view.full.size() > options.fullMemtablesMax();
    }

    void flushSucceeded() {
        writability.flushSucceeded();
    }

    private final class LogEvents implements CommitLogListener {
        private volatile boolean writeFailing;

        private void tellChange() {
            Writability known = writability;
            // Null while the log is being opened.
            if (known != null) {
                known.tellChange();
            }
        }

        @Override
        public void synced(long position) {
            listener.durable(position);
        }

        @Override
        public void failed(IOException cause) {
            listener.backgroundFailure("sync of the commit log", cause);
            tellChange();
            listener.durableNoMore();
        }

        @Override
        public void writeFailed(IOException cause) {
            if (!writeFailing) {
                // Once, and not for each of the attempts that follow, ten a second.
                writeFailing = true;
                listener.backgroundFailure("write to the commit log", cause);
            }
            tellChange();
        }

        @Override
        public void writableAgain() {
            writeFailing = false;
            tellChange();
        }

        @Override
        public void unknownFile(Path file) {
            listener.unknownFile(file);
        }

        @Override
        public void misnamedSegmentRead(Path file, Path copy) {
            listener.misnamedSegmentRead(file, copy);
        }

        @Override
        public void basesMissing(long count) {
            String what = count + " changes of collections are left out, because a repair has lost their base";
            listener.backgroundFailure("replay of the commit log", new IOException(what));
        }

        @Override
        public void tornTailCut(Path file, long offset, long bytes, long wholeFrames) {
            listener.tornTailCut(file, offset, bytes);
        }
    }

    // ---- the whole

    public StoreBackups backups() {
        return backups;
    }

    /** Who this store's versions are by: node id and incarnation. */
    public long actor() {
        return directory.actor();
    }

    /** Who this store is, for as long as its directory lives: 48 bits, drawn when it was created. */
    public long nodeId() {
        return directory.nodeId();
    }

    /**
     * Whether acknowledged writes may be missing: the machine has lost power before their sync, or the directory is a
     * copy. It stays so, through restarts too, until {@link #noteCaughtUp}.
     */
    public boolean mayHaveForgotten() {
        return directory.mayHaveForgotten();
    }

    /** Notes that nothing is missing any more, or that nobody has what is missing. Blocks on the disk. */
    public void noteCaughtUp() throws IOException {
        directory.noteCaughtUp(maxHlc());
    }

    /** A number that the store's owner keeps in it, 0 when it keeps none of that name; see {@link #keep}. */
    public long kept(long name) {
        return directory.state().attributes().getOrDefault(name, 0L);
    }

    /**
     * Keeps numbers with the data: all of them are durable when this returns, or, when it throws, those of before or
     * these. Blocks on the disk.
     *
     * @param numbers by name; names below {@value StoreDirectory#ATTRIBUTES_OF_OTHERS} are the store's own
     */
    public void keep(Map<Long, Long> numbers) throws IOException {
        if (numbers.keySet().stream().anyMatch(name -> name < StoreDirectory.ATTRIBUTES_OF_OTHERS)) {
            throw new IllegalArgumentException("numbers of the store's own among " + numbers.keySet());
        }
        directory.manifestLock().lock();
        try {
            directory.install(
                    state -> {
                        ManifestState next = state;
                        for (Map.Entry<Long, Long> number : numbers.entrySet()) {
                            next = next.withAttribute(number.getKey(), number.getValue());
                        }
                        return next;
                    },
                    maxHlc());
        } finally {
            directory.manifestLock().unlock();
        }
    }

    /** The greatest hybrid time of anything in the store, now or at an earlier run; unsigned. */
    public long maxHlc() {
        return maxHlc(view);
    }

    /**
     * Whether nothing was ever written: no record, no floor, now or at an earlier run. Costs a few reads of memory.
     * Exact while the caller holds the write lock.
     */
    public boolean isEmpty() {
        View current = view;
        return current.active.memtable.isEmpty()
                && current.full.isEmpty()
                && current.tables.isEmpty()
                && maxHlc(current) == 0;
    }

    private long maxHlc(View of) {
        long max = greater(directory.lastHlc(), greater(of.olderMaxHlc, of.active.memtable.maxHlc()));
        max = greater(max, residents.maxHlc());
        for (int database = 0; database < of.floors.size(); database++) {
            max = greater(max, of.floors.of(database));
        }
        return max;
    }

    private static long greater(long a, long b) {
        return Long.compareUnsigned(a, b) >= 0 ? a : b;
    }

    /** Writes all that is in memory to tables; returns when that is done. */
    public void flush() throws IOException {
        residents.writeBackAll();
        writeLock.lock();
        try {
            if (!view.active.memtable.isEmpty()) {
                rotate(0);
            }
        } finally {
            writeLock.unlock();
        }
        flusher.awaitFlushed();
    }

    /** Merges tables until there is nothing to merge; for tests and tools. */
    public void compact() throws IOException {
        compactor.compactAll();
    }

    /** Whether anything is held in some ranges, deleted and ended things among it. Blocks on the disk. */
    public boolean holdsAny(TokenRanges ranges) throws IOException {
        try (StoreSession session = session()) {
            for (int i = 0; i < ranges.count(); i++) {
                try (RecordCursor cursor = session.scanVersions(ranges.first(i), ranges.last(i))) {
                    if (ranges.containsAny(cursor)) {
                        return true;
                    }
                }
            }
            return false;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Writes one table again without what lies in some ranges, or drops it when that is all it has. Called until there
     * is none left, after a {@link #flush}, it drops whatever was held there as if it had never been written; what is
     * written while it is under way stays. Durable when it returns. Meanwhile readers may see some of it, and not what
     * hid it. Blocks on the disk.
     *
     * @param ranges asked for once it is settled which tables there are
     * @param without tables, by file id, that are known to have nothing there; added to
     * @return false when there was no such table left
     */
    public boolean discardNext(Supplier<TokenRanges> ranges, Set<Long> without) throws IOException {
        boolean more = compactor.discardOnce(ranges, without);
        writeLock.lock();
        try {
            changes.allChanged();
            residents.cleared();
        } finally {
            writeLock.unlock();
        }
        return more;
    }

    public StoreStatistics statistics() {
        View current = retainView();
        try {
            CommitLogStatistics logged = log.statistics();
            long memtableBytes = current.active.memtable.usedBytes();
            long memtableEntries = current.active.memtable.entryCount();
            for (MemtableHandle handle : current.full) {
                memtableBytes += handle.memtable.usedBytes();
                memtableEntries += handle.memtable.entryCount();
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
                    memtableEntries,
                    current.full.size(),
                    blockCache.bytes(),
                    blockCache.hits(),
                    blockCache.misses(),
                    current.tables.size(),
                    tableBytes,
                    tableEntries,
                    lookupBytes,
                    log.bytes(),
                    logged.bytes(),
                    logged.syncs(),
                    logged.lastSyncNanos(),
                    log.appendedPosition() - log.syncedPosition(),
                    log.syncLagMillis(),
                    logged.replayedEntries(),
                    recoveryNanos,
                    flusher.flushes(),
                    flusher.bytesWritten(),
                    compactor.compactions(),
                    compactor.bytesRead(),
                    compactor.bytesWritten(),
                    flusher.isRunning(),
                    compactor.isRunning());
        } finally {
            releaseView(current);
        }
    }

    /**
     * Gives the store up as if its process had died: nothing more is written, memory and threads are freed. Nobody may
     * use the store or its sessions afterwards. For simulations; what a flush or compaction of a store with threads is
     * writing just now may still be written.
     */
    public void abandon() throws IOException {
        if (!beginClosing()) {
            return;
        }
        try {
            spills.stop();
            compactor.stop();
            flusher.stop();
            log.abandon();
        } finally {
            free();
        }
    }

    /** Makes all that was written durable and closes the files. Nobody may use the store or its sessions afterwards. */
    @Override
    public void close() throws IOException {
        if (!beginClosing()) {
            return;
        }
        try {
            spills.stop();
            compactor.stop();
            flusher.stop();
            log.close();
            if (log.failure() == null) {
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
            directory.noteCleanStop(maxHlc(), log.appendedPosition());
        } catch (DiskFullException e) {
            listener.backgroundFailure("noting a clean stop", e);
        }
    }

    /** Whether this call is the one that closes. */
    private boolean beginClosing() {
        writeLock.lock();
        try {
            boolean first = !closed;
            closed = true;
            return first;
        } finally {
            writeLock.unlock();
        }
    }

    private void free() throws IOException {
        Memtable unused = spare;
        if (unused != null) {
            unused.close();
        }
        residents.close();
        writers.close();
        readAhead.stop();
        backups.unpinAll();
        releaseView(view);
        reclaimer.stop();
        directory.close();
    }
}
