package io.ringtail.cluster.view;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.Spills;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.resident.ResidentSession;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The records that one command sees: its own {@link Changes} over a {@link Source}. Confined to its thread.
 *
 * <p>A node alone may commit before the command ends, because the exclusive section hides that from other clients, and
 * the log takes all of it in one frame. The command is {@linkplain CriticalSection#pin pinned} from then on.
 *
 * <p>Above the staged changes lie the {@link DeferredChanges}. A cluster saves them before it commits. On a node alone
 * a commit only puts them out of the reach of a rollback, and they are saved when the exclusive section ends.
 *
 * <p>Beneath the staged changes lie the {@link InPlaceChanges}. A node alone commits them first. In a cluster they are
 * staged as deltas too, and become final when their entry is proposed.
 */
public final class Overlay implements RecordSink {
    private static final long GUARDED_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    public final BulkWrites bulk;
    public final ContextBound contexts;
    public final FollowedPointer followed = new FollowedPointer();

    private final Changes own = new Changes();
    private final DeferredChanges deferred = new DeferredChanges();
    private final RecordSink staging = new Staging(this::changes, () -> commit().isAtomic());
    private final CriticalSection section;
    private final ResidentSession residents;
    private final InPlaceChanges inPlace;
    private final List<Runnable> releases = new ArrayList<>();

    /** This thread's own, or those of a suspension. */
    private Changes changes = own;

    private @Nullable KeyGuard guard;
    private @Nullable ReadVersions versions;
    private Source source;
    private Commit commit;
    private CommitTiming timing = CommitTiming.STAGED;
    private boolean hasCommitted;

    public Overlay(
            CriticalSection section,
            ResidentSession residents,
            Spills spills,
            BulkOptions bulkOptions,
            ContextBound contexts,
            Source source,
            Commit commit) {
        this.bulk = new BulkWrites(this, this::mayGoToBackground, section, residents, spills, bulkOptions);
        this.contexts = contexts;
        this.section = section;
        this.residents = residents;
        this.inPlace = new InPlaceChanges(residents);
        this.source = source;
        this.commit = commit;
    }

    public void use(Source from, Commit to) {
        if (isAlone()) {
            // What was committed while the node was alone belongs into its store.
            saveDeferred();
        }
        source = from;
        commit = to;
    }

    public CriticalSection section() {
        return section;
    }

    public ResidentSession residents() {
        return residents;
    }

    public Changes changes() {
        return changes;
    }

    public Source source() {
        return source;
    }

    public Commit commit() {
        return commit;
    }

    public boolean isAlone() {
        return commit.isStandalone();
    }

    public boolean hasCommitted() {
        return hasCommitted;
    }

    /** The staged changes have been committed past {@link #commitChanges}. */
    public void noteCommitted() {
        hasCommitted = true;
        commitInPlace(true);
    }

    /**
     * Lets a command write.
     *
     * @param readsFirst whether it neither fails nor needs anything new after its first change
     * @param others is asked about each key unless the command has a guard already; null if nobody has to be asked
     */
    public void admit(boolean readsFirst, @Nullable KeyGuard others) {
        guard = guard == null ? others : guard;
        if (timing != CommitTiming.HELD) {
            timing = readsFirst ? commit.earliestTiming(guard != null) : CommitTiming.STAGED;
        }
    }

    /** Has a guard asked about each key until the attempt ends. */
    public void guard(KeyGuard by) {
        guard = by;
    }

    private boolean mayGoToBackground() {
        return !hasCommitted && commit.takesSpill();
    }

    public boolean commitsAtOnce() {
        return timing == CommitTiming.AT_ONCE;
    }

    public boolean mayCommitEarly() {
        return isAlone() && !staysStaged();
    }

    /** Keeps a worker from committing early while the changes fit into memory, unless it has done so already. */
    public void holdsChanges(boolean holds) {
        timing = holds && !hasCommitted ? CommitTiming.HELD : CommitTiming.STAGED;
    }

    /** Whether {@link #commitEarly} does nothing, so that readers have to look at the staged changes. */
    boolean staysStaged() {
        return guard != null || timing == CommitTiming.HELD;
    }

    public void attach(Suspension of) {
        section.cover(Stripes.ALL);
        saveDeferred();
        keep(Savepoint.JOB);
        bulk.attach(of);
        changes = of.changes;
    }

    /** Leaves a suspension with the changes of the commands that have ended well. */
    public void detach() {
        guard = null;
        if (isSuspended()) {
            changes.rollBack(Savepoint.COMMAND);
            changes = own;
            bulk.detach();
        }
    }

    public void guardRead(Key key) {
        section.cover(key);
        if (guard != null) {
            guard.reads(key);
        }
        bulk.keepAlive(key);
    }

    private void guardWrite(@Nullable Key key) {
        section.cover(key == null ? Stripes.ALL : Stripes.of(key));
        if (guard != null) {
            guard.writes(key);
        }
    }

    public boolean isUnchanged() {
        return !hasCommitted && !hasChanges();
    }

    /** Whether a commit would change anything. */
    public boolean hasChanges() {
        return changes.count() > 0 || deferred.hasUncommitted() || !inPlace.isEmpty();
    }

    public void eachChangedKey(Consumer<Key> consumer) {
        changes.eachKey(consumer);
        deferred.eachUncommittedKey(consumer);
    }

    /** About what the changes will take in a message. */
    public long encodedBytes() {
        return changes.encodedBytes() + deferred.bytes();
    }

    public void read(Key key, Record into, ValuePart part) {
        guardRead(key);
        saveDeferred(key);
        if (isSuspended()) {
            bulk.read(key, into, part, source);
        } else if (changes.count() == 0) {
            source.read(key, into, part);
        } else {
            changes.read(key, into, part, source);
        }
        if (isAlone()) {
            section.checkExpiry(key, into);
        }
        if (versions != null) {
            versions.note(key, into);
        }
    }

    /** Has the records of a key show all changes of its resident tree. */
    public void writeBack(Key key) {
        bulk.writeBack(key);
    }

    /** Has what is read noted until {@link #endRead}. */
    public void noteVersions(ReadVersions into) {
        versions = into;
    }

    public @Nullable ReadVersions versions() {
        return versions;
    }

    /** See {@link Source#expect}. */
    public boolean expect(Key key) {
        guardRead(key);
        return changes.touch(key) || deferred.of(key) != null || source.expect(key);
    }

    @Override
    public void write(Key key, Record record, boolean isWhole) {
        guardWrite(key);
        saveDeferred(key);
        boolean staysWhole = contexts.prune(record, commit) && isWhole;
        if (commitsAtOnce()) {
            pin();
            commit.write(key, record, staysWhole);
        } else {
            staging.write(key, record, staysWhole);
            checkRoom();
        }
    }

    /** {@link #write} as a command's last use of the data. Its only change need not be staged. */
    void writeLast(Key key, Record register) {
        if (timing == CommitTiming.SOLE_UNSTAGED && !hasChanges() && commit.writeUnstaged(key, register)) {
            hasCommitted = true;
        } else {
            write(key, register, false);
        }
    }

    @Override
    public void bury(FreedPages pages) {
        if (commitsAtOnce()) {
            commit.bury(pages);
        } else if (!bulk.bury(pages)) {
            staging.bury(pages);
            checkRoom();
        }
    }

    void patch(Key key, ValuePatch patch, int sizeAfter) {
        guardWrite(key);
        saveDeferred(key);
        if (commitsAtOnce()) {
            pin();
            commit.patch(key, patch);
        } else {
            changes.addPatch(key, patch, sizeAfter);
            checkRoom();
        }
    }

    void clear(int database, long hlc) {
        guardWrite(null);
        saveDeferred();
        changes.addClear(database, hlc);
        checkRoom();
    }

    // ---- changes in place

    public boolean isSuspended() {
        return bulk.isSuspended();
    }

    /** Whether the command may use resident collections. It must end soon, and without letting go of the lock. */
    public boolean mayUseResidents() {
        return !section.mayBlock() && !isSuspended();
    }

    /** Makes the changes of resident trees count that the command has made so far. */
    public void changedInPlace(Key key) {
        guardWrite(key);
        inPlace.mark();
    }

    private void commitInPlace(boolean hasEnded) {
        if (inPlace.commit(hasEnded)) {
            hasCommitted = true;
            commit.wroteInPlace();
        }
    }

    /** A command that reads without the exclusive section has ended. */
    public void endRead() {
        versions = null;
        inPlace.end();
        runReleases();
    }

    /** Has memory given back when the attempt ends. */
    public void whenEnded(Runnable release) {
        releases.add(release);
    }

    private void runReleases() {
        while (!releases.isEmpty()) {
            releases.removeLast().run();
        }
    }

    // ---- deferred changes

    /** The dirty change of a key that the command is about to use. */
    public @Nullable DeferredChange deferred(Key key) {
        DeferredChange dirty = deferred.of(key);
        if (dirty != null) {
            guardRead(key);
        }
        return dirty;
    }

    public boolean hasDeferred() {
        return deferred.first() != null;
    }

    /**
     * Makes the present state of a change count. It is saved at once if the order of records matters, or if the
     * command may go on at another thread.
     *
     * @param isSmall whether its records may be staged later without a look at the memory
     */
    public void defer(DeferredChange change, boolean isSmall) {
        guardWrite(change.key());
        DeferredChange evicted = deferred.mark(change);
        if (evicted != null) {
            save(evicted);
        }
        if (!isSmall || isSuspended() || !commit.isAtomic()) {
            change.save(this, false);
        } else if (changes.count() > 0) {
            checkRoom();
        }
    }

    public void saveDeferred(Key key) {
        DeferredChange dirty = deferred.isEmpty() ? null : deferred.of(key);
        if (dirty != null) {
            save(dirty);
        }
    }

    public void saveDeferred() {
        for (DeferredChange dirty = deferred.first(); dirty != null; dirty = deferred.first()) {
            save(dirty);
        }
    }

    private void save(DeferredChange change) {
        if (commitsAtOnce() && !change.isCommitted()) {
            pin();
        }
        boolean isCommitted = change.isCommitted();
        change.save(isCommitted ? commit : staging, isCommitted);
    }

    /** Comes before a scan of the source: see {@link #commitEarly}. */
    void showAll() {
        section.cover(Stripes.ALL);
        saveDeferred();
        commitEarly();
    }

    // ---- savepoints and commits

    public void keep(Savepoint savepoint) {
        changes.keep(savepoint);
        inPlace.keep(savepoint);
        deferred.keep(savepoint);
    }

    public void rollBack(Savepoint savepoint) {
        changes.rollBack(savepoint);
        inPlace.rollBack(savepoint);
        deferred.rollBack(savepoint);
    }

    private void checkRoom() {
        if (changes.bytes(true) > Stripes.BYTES_MAX) {
            section.coverAllUnlessPinned();
        }
        if (guard != null && changes.bytes(true) > GUARDED_BYTES_MAX) {
            throw new QuorumException("OOM the changes of a script, of a command beside a long script, or of SWAPDB"
                    + " may take " + GUARDED_BYTES_MAX + " bytes (see memory-limit)");
        }
        if (timing == CommitTiming.HELD && changes.bytes(false) > GUARDED_BYTES_MAX) {
            timing = CommitTiming.STAGED;
        }
        if (commitsAtOnce() || !commit.hasRoom(changes.count(), changes.bytes(false))) {
            commitEarly();
        }
    }

    /**
     * Has the source show the staged changes, unless they {@linkplain #staysStaged stay staged}. Only a worker does
     * that: a pinned command may wait for the disk.
     */
    public void commitEarly() {
        if (changes.count() > 0 && !staysStaged()) {
            section.checkMayWait();
            section.coverAllUnlessPinned();
            pin();
            changes.commit(commit);
        }
    }

    /** Some changes of the command go to the store now, so none of its deferred changes can be taken back either. */
    void pin() {
        hasCommitted = true;
        commitInPlace(false);
        deferred.keep(Savepoint.COMMIT);
        section.pin();
    }

    /** Stages all that a cluster is to commit, and drops what is superseded. */
    public void prepareCommit() {
        for (DeferredChange dirty = deferred.first(); dirty != null; dirty = deferred.first()) {
            dirty.save(staging, true);
        }
        keep(Savepoint.JOB);
    }

    public void commitChanges() {
        commitInPlace(true);
        if (!deferred.isEmpty()) {
            hasCommitted |= deferred.hasUncommitted();
            deferred.keep(Savepoint.COMMIT);
        }
        if (changes.count() > 0) {
            hasCommitted = true;
            if (changes.hasPages()) {
                commit.withPages(() -> changes.commit(commit));
            } else {
                changes.commit(commit);
            }
        }
    }

    /** The attempt has ended; whether it has committed anything. */
    public boolean end() {
        boolean committed = hasCommitted;
        detach();
        hasCommitted = false;
        timing = CommitTiming.STAGED;
        changes.clear();
        inPlace.end();
        deferred.rollBack(Savepoint.COMMIT);
        runReleases();
        return committed;
    }

    /** Follows {@link #end} when the exclusive section ends. Returns whether it has written anything. */
    public boolean flush() {
        if (deferred.isEmpty()) {
            return false;
        }
        try {
            saveDeferred();
        } finally {
            deferred.clear();
        }
        return true;
    }
}
