package io.ringtail.cluster.execution;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import org.jspecify.annotations.Nullable;

/**
 * The records that one command sees: its own {@link Changes} over a {@link Source}. Confined to its thread.
 *
 * <p>A node alone may commit before the command ends, because the exclusive section hides that from other clients, and
 * the log takes all of it in one frame. The command is {@linkplain Section#pin pinned} from then on.
 */
final class Overlay {
    private static final long GUARDED_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    private final Changes own = new Changes();

    /** This thread's own, or those of a suspension. */
    Changes changes = own;

    @Nullable KeyGuard guard;
    @Nullable Suspension suspension;
    /** Set while a command of a cluster runs that is no part of a transaction or a script. */
    @Nullable LedCommit submitter;

    Source source;
    Commit commit;
    boolean isAlone = true;

    private final Section section;
    private boolean commitsAtOnce;
    private boolean holdsChanges;
    boolean hasCommitted;

    Overlay(Section section, Source source, Commit commit) {
        this.section = section;
        this.source = source;
        this.commit = commit;
    }

    void use(Source from, Commit to, boolean alone) {
        source = from;
        commit = to;
        isAlone = alone;
    }

    void commitsAtOnce(boolean may) {
        commitsAtOnce = may && mayCommitEarly();
    }

    boolean commitsAtOnce() {
        return commitsAtOnce;
    }

    boolean mayCommitEarly() {
        return isAlone && !staysStaged();
    }

    /** See {@link Execution#holdsChanges}. It has no effect after an early commit. */
    void holdsChanges(boolean holds) {
        holdsChanges = holds && !hasCommitted;
    }

    /** Whether {@link #commitEarly} does nothing, so that readers have to look at the staged changes. */
    boolean staysStaged() {
        return guard != null || holdsChanges;
    }

    void attach(Suspension of) {
        suspension = of;
        changes = of.changes;
        section.freeze(of.nowMillis);
    }

    /** Leaves a suspension with the changes of the commands that have ended well. */
    void detach() {
        if (guard == null) {
            return;
        }
        guard = null;
        if (suspension != null) {
            changes.rollBack();
            changes = own;
            suspension = null;
            section.freeze(0);
        }
    }

    void guardRead(Key key) {
        if (guard != null) {
            guard.reads(key);
        }
    }

    private void guardWrite(@Nullable Key key) {
        if (guard != null) {
            guard.writes(key);
        }
    }

    boolean isUnchanged() {
        return !hasCommitted && changes.count() == 0;
    }

    void read(Key key, Record into, ValuePart part) {
        guardRead(key);
        if (changes.count() == 0) {
            source.read(key, into, part);
        } else {
            changes.read(key, into, part, source);
        }
    }

    /** See {@link Source#expect}. */
    boolean expect(Key key) {
        guardRead(key);
        return changes.touch(key) || source.expect(key);
    }

    void write(Key key, Record record, boolean isWhole) {
        guardWrite(key);
        if (commitsAtOnce) {
            pin();
            commit.write(key, record, isWhole);
        } else {
            changes.add(key, record, isWhole);
            checkRoom();
        }
    }

    /** {@link #write} as a command's last use of the data. Its only change need not be staged. */
    void writeLast(Key key, Record register) {
        if (submitter != null && changes.count() == 0 && submitter.trySubmit(key, register)) {
            hasCommitted = true;
        } else {
            write(key, register, false);
        }
    }

    /** Writes a page of a tree, which is all there is of its key. */
    void writePage(Key key, Record record) {
        changes.hasPages = !isAlone;
        write(key, record, true);
    }

    /** The header of their collection has been written. */
    void bury(FreedPages pages) {
        if (commitsAtOnce) {
            commit.bury(pages);
        } else {
            changes.hasPages = !isAlone;
            changes.addFreed(pages);
            checkRoom();
        }
    }

    void patch(Key key, ValuePatch patch, int sizeAfter) {
        guardWrite(key);
        if (commitsAtOnce) {
            pin();
            commit.patch(key, patch);
        } else {
            changes.addPatch(key, patch, sizeAfter);
            checkRoom();
        }
    }

    void clear(int database, long hlc) {
        guardWrite(null);
        changes.addClear(database, hlc);
        checkRoom();
    }

    private void checkRoom() {
        if (guard != null && changes.bytes() + changes.borrowedBytes() > GUARDED_BYTES_MAX) {
            throw new QuorumException("OOM the changes of a script, of a command beside a long script, or of SWAPDB"
                    + " may take " + GUARDED_BYTES_MAX + " bytes (see memory-limit)");
        }
        if (holdsChanges && changes.bytes() > GUARDED_BYTES_MAX) {
            holdsChanges = false;
        }
        if (commitsAtOnce || !commit.hasRoom(changes.count(), changes.bytes())) {
            commitEarly();
        }
    }

    /**
     * Has the source show the staged changes, unless they {@linkplain #staysStaged stay staged}. Only a worker does
     * that: a pinned command may wait for the disk.
     */
    void commitEarly() {
        if (changes.count() > 0 && !staysStaged()) {
            section.checkMayWait();
            pin();
            changes.commit(commit);
        }
    }

    void pin() {
        hasCommitted = true;
        section.pin();
    }

    void commit() {
        if (changes.count() > 0) {
            hasCommitted = true;
            if (changes.hasPages) {
                commit.withPages(() -> changes.commit(commit));
            } else {
                changes.commit(commit);
            }
        }
    }

    /** The attempt has ended; whether it has committed anything. */
    boolean end() {
        boolean committed = hasCommitted;
        detach();
        hasCommitted = false;
        commitsAtOnce = false;
        holdsChanges = false;
        submitter = null;
        changes.clear();
        return committed;
    }
}
