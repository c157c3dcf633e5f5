package io.ringtail.engine;

import io.ringtail.engine.changes.ChangeList;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.manifest.ManifestState;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.TokenRanges;
import io.ringtail.engine.record.WriteKind;
import io.ringtail.engine.resident.DeltaReplay;
import io.ringtail.engine.resident.DeltaReplay.LargeTrees;
import io.ringtail.engine.resident.Residents;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One node's data, as an LSM tree: a write-ahead log, memtables, tables, and their maintenance. This class only passes
 * calls on. {@link StoreParts} wires the parts, and {@link StoreWrites} is the way of a write.
 *
 * <p>Opened and closed by the server. Everything here is safe for concurrent use unless it says which lock its caller
 * holds. Each thread reads and writes through a {@link StoreSession} of its own.
 */
public final class Store implements Closeable {
    private final StoreParts parts;

    private Store(StoreParts parts) {
        this.parts = parts;
    }

    /**
     * Opens the store in a directory, which is created when missing; replays its log.
     *
     * @throws io.ringtail.engine.io.CorruptionException when what was durable is damaged
     * @throws IOException when the directory is not usable or another process has it open
     */
    public static Store open(StoreOptions options, StoreListener listener) throws IOException {
        return open(options, listener, LargeTrees.WRITTEN_BACK);
    }

    /**
     * The same for a caller that reads trees through the {@link #residents}. It returns before the large trees of the
     * replay are written back.
     */
    public static Store openToServe(StoreOptions options, StoreListener listener) throws IOException {
        return open(options, listener, LargeTrees.LEFT_DIRTY);
    }

    private static Store open(StoreOptions options, StoreListener listener, LargeTrees large) throws IOException {
        StoreDirectory directory = StoreDirectory.open(
                options.fileSystem(),
                options.directory(),
                options.sources().randoms(),
                options.syncPolicy() == SyncPolicy.ALWAYS);
        Reclaimer reclaimer = new Reclaimer(options.threads());
        try {
            return new Store(new StoreParts(options, listener, directory, reclaimer, large));
        } catch (IOException | RuntimeException e) {
            reclaimer.stop();
            directory.close();
            throw e;
        }
    }

    /**
     * Merges past the log, and writes full memtables out on the caller's thread: for the start, and for a tool that
     * fills a store without threads. Durable after {@link CommitLogReplay#end} and {@link #flush}.
     */
    public CommitLogReplay unlogged() {
        return parts.recovery.replayInto(new HashMap<>(), new DeltaReplay(), 0);
    }

    // ---- reading

    /** A way in for one thread. */
    public StoreSession session() {
        return parts.session();
    }

    // ---- writing

    /**
     * A key is written under its stripe, and {@link #clear} is called under the whole lock. Taken before any of the
     * store's other short locks.
     */
    public WriteLock writeLock() {
        return parts.writeLock;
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
        return parts.admission.refusal(kind, bytes);
    }

    /**
     * Whether a write should wait a moment, because removals take the room of a full disk faster than it comes back.
     * This ends by itself within seconds of the last progress.
     */
    public boolean asksToWait(WriteKind kind) {
        return parts.admission.pressure() instanceof DiskPressure pressure && pressure.asksToWait(kind);
    }

    /** Whether the disk is full, but has had room or got some back within the last seconds. */
    public boolean isMakingRoom() {
        return parts.admission.pressure() instanceof DiskPressure pressure && pressure.isMakingRoom();
    }

    /** Whether the disk is full, or has just been too full for a large write. */
    public boolean lacksRoom() {
        return parts.admission.pressure() instanceof DiskPressure pressure && pressure.lacksRoom();
    }

    /** Says that clients are using the store, if only to read. It then does not {@linkplain Rest rest} for a while. */
    public void noteUse() {
        parts.rest.noteUse();
    }

    public Residents residents() {
        return parts.residents;
    }

    /** Has a listener told of every changed key from now on. */
    public void addKeyListener(KeyListener told) {
        parts.writes.addKeyListener(told);
    }

    public void removeKeyListener(KeyListener told) {
        parts.writes.removeKeyListener(told);
    }

    public Spills spills() {
        return parts.spills;
    }

    public StoppedClocks stoppedClocks() {
        return parts.installer.stoppedClocks();
    }

    public Notes notes() {
        return parts.log.notes();
    }

    public InodeSlots inodeSlots() {
        return parts.writes.inodeSlots();
    }

    public ChangeList changeList() {
        return parts.changeList;
    }

    /** Where the store has changed since. */
    public SlotChanges changes() {
        return parts.writes.changes();
    }

    /** Has {@code listener} told of every change from now on, in place of the one before. */
    public void mergeListener(MergeListener listener) {
        parts.writes.mergeListener(listener);
    }

    /** Makes void all that a database holds, up to and including a hybrid time. The caller holds the whole lock. */
    public void clear(int database, long hlc) {
        parts.writes.clear(database, hlc);
    }

    /** Whether a turn has left anything for {@link #append}. */
    public boolean hasPending() {
        return parts.log.hasPending();
    }

    /** Bytes that wait for {@link #append}. The caller holds the write lock. */
    public int pendingBytes() {
        return parts.log.writers().pendingBytes();
    }

    /**
     * Hands all that was merged so far to the log, as one frame; returns the position that covers it. Not to be called
     * under the write lock.
     *
     * @throws IOException when the log could not take it yet; it is kept, and {@link #refusal} says so until it has
     */
    public long append() throws IOException {
        return parts.writes.append();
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
        return parts.log.durabilityToAwait(wrote);
    }

    /**
     * Whether a sync of the log has failed: whoever wrote and was given nothing to wait for cannot be told that it is
     * kept.
     */
    public boolean isReadOnlyForGood() {
        return parts.log.commitLog().failure() != null;
    }

    /** What is durable. */
    public long durablePosition() {
        return parts.log.commitLog().syncedPosition();
    }

    /** Makes all that was appended durable, now, whatever the policy. */
    public void awaitDurable() throws IOException {
        parts.log.commitLog().sync();
    }

    public SyncPolicy syncPolicy() {
        return parts.log.commitLog().policy();
    }

    /**
     * The first change from {@link SyncPolicy#ALWAYS} to another policy waits for the disk.
     *
     * @throws UncheckedIOException when that change cannot be noted; the policy stays then
     */
    public void syncPolicy(SyncPolicy policy) {
        if (policy != SyncPolicy.ALWAYS) {
            try {
                parts.directory.noteUnsyncedWrites(maxHlc());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        parts.log.commitLog().policy(policy);
    }

    /**
     * How long a writer should pause after an append, so that flushing and syncing keep up: 0 as long as they do, and
     * more the further they fall behind, up to 400 ms. Always 0 without threads: a pause would not help.
     */
    public long throttleNanos() {
        return parts.admission.throttleNanos();
    }

    /** What replicas may still hold that keeps this store from forgetting. */
    public TombstoneRule tombstoneRule() {
        return parts.installer.tombstoneRule();
    }

    /**
     * Changes the rule; what is being compacted meanwhile goes by the one before. To be called before anybody else may
     * hold what this store holds.
     */
    public void tombstoneRule(TombstoneRule rule) {
        parts.installer.tombstoneRule(rule);
    }

    /**
     * Does one step of what is due, in a store {@linkplain StoreOptions#withoutThreads without threads}: syncs the log
     * as the policy says, writes one full memtable out, merges tables once, gives memory and files back. Called by one
     * thread at a time, not under the write lock.
     *
     * @return whether there was anything to do; when not, there may be later, as time passes
     */
    public boolean runMaintenance() {
        return parts.runMaintenance();
    }

    /** Says whether {@link #runMaintenance} leaves compaction out, as if its thread were far behind. */
    public void holdCompactions(boolean isSo) {
        parts.holdsCompactions = isSo;
    }

    // ---- the whole

    public StoreBackups backups() {
        return parts.backups;
    }

    /** Who this store's versions are by: node id and incarnation. */
    public long actor() {
        return parts.directory.actor();
    }

    /** Who this store is, for as long as its directory lives: 48 bits, drawn when it was created. */
    public long nodeId() {
        return parts.directory.nodeId();
    }

    /**
     * Whether acknowledged writes may be missing: the machine has lost power before their sync, or the directory is a
     * copy. It stays so, through restarts too, until {@link #noteCaughtUp}.
     */
    public boolean mayHaveForgotten() {
        return parts.directory.mayHaveForgotten();
    }

    /** Whether the last run has ended without a clean stop. */
    public boolean beganAfterCrash() {
        return parts.directory.beganAfterCrash();
    }

    /** Whether {@link #mayHaveForgotten} because the directory is a copy, which may be of any age. */
    public boolean mayBeOldCopy() {
        return parts.directory.mayBeOldCopy();
    }

    /** Notes that nothing is missing any more, or that nobody has what is missing. Blocks on the disk. */
    public void noteCaughtUp() throws IOException {
        parts.directory.noteCaughtUp(maxHlc());
    }

    /** A number that the store's owner keeps in it, 0 when it keeps none of that name; see {@link #keep}. */
    public long kept(long name) {
        return parts.directory.state().attributes().getOrDefault(name, 0L);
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
        synchronized (parts.directory) {
            parts.directory.install(
                    state -> {
                        ManifestState next = state;
                        for (Map.Entry<Long, Long> number : numbers.entrySet()) {
                            next = next.withAttribute(number.getKey(), number.getValue());
                        }
                        return next;
                    },
                    maxHlc());
        }
    }

    /** The greatest hybrid time of anything in the store, now or at an earlier run; unsigned. */
    public long maxHlc() {
        return parts.installer.maxHlc(parts.memtables.view());
    }

    /**
     * Whether nothing was ever written: no record, no floor, now or at an earlier run. Costs a few reads of memory.
     * Exact while the caller holds the write lock.
     */
    public boolean isEmpty() {
        View current = parts.memtables.view();
        return current.active.memtable.isEmpty()
                && current.full.isEmpty()
                && current.tables.isEmpty()
                && parts.installer.maxHlc(current) == 0;
    }

    /** See {@link StoreSession#floor}. */
    public long floor(int database) {
        return parts.memtables.view().floors.of(database);
    }

    /** Writes all that is in memory to tables; returns when that is done. */
    public void flush() throws IOException {
        parts.residents.writeBackAll();
        parts.memtables.rotateUnlessEmpty();
        parts.flusher.awaitFlushed();
    }

    /** Merges tables until there is nothing to merge; for tests and tools. */
    public void compact() throws IOException {
        parts.compactor.compactAll();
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
        if (without.isEmpty()) {
            parts.writes.discarding(ranges.get());
        }
        parts.writes.isDiscarding = true;
        try {
            return parts.compactor.discardOnce(ranges, without);
        } finally {
            parts.writes.discarded();
            parts.writes.isDiscarding = false;
        }
    }

    public StoreStatistics statistics() {
        return parts.statistics();
    }

    /**
     * Gives the store up as if its process had died: nothing more is written, memory and threads are freed. Nobody may
     * use the store or its sessions afterwards. For simulations; what a flush or compaction of a store with threads is
     * writing just now may still be written.
     */
    public void abandon() throws IOException {
        parts.close(false);
    }

    /** Makes all that was written durable and closes the files. Nobody may use the store or its sessions afterwards. */
    @Override
    public void close() throws IOException {
        parts.close(true);
    }

    /** For the classes of this package. */
    StoreParts parts() {
        return parts;
    }
}
