package io.ringtail.cluster.execution;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;

/**
 * The records that one command sees: its own {@link Changes} over a {@link Source}. Confined to its thread.
 *
 * <p>A node alone may commit before the command ends, because the exclusive section hides that from other clients, and
 * the log takes all of it in one frame. The command is {@linkplain Section#pin pinned} from then on.
 */
final class Overlay {
    final Changes changes = new Changes();
    Source source;
    Commit commit;
    boolean isAlone = true;

    private final Section section;
    private boolean commitsAtOnce;
    private boolean hasCommitted;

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
        commitsAtOnce = may && isAlone;
    }

    boolean commitsAtOnce() {
        return commitsAtOnce;
    }

    boolean isUnchanged() {
        return !hasCommitted && changes.count() == 0;
    }

    void read(Key key, Record into, ValuePart part) {
        if (changes.count() == 0) {
            source.read(key, into, part);
        } else {
            changes.read(key, into, part, source);
        }
    }

    /** See {@link Source#expect}. */
    boolean expect(Key key) {
        return changes.touch(key) || source.expect(key);
    }

    void write(Key key, Record record, boolean isWhole) {
        if (commitsAtOnce) {
            pin();
            commit.write(key, record, isWhole);
        } else {
            changes.add(key, record, isWhole);
            checkRoom();
        }
    }

    void patch(Key key, ValuePatch patch, int sizeAfter) {
        if (commitsAtOnce) {
            pin();
            commit.patch(key, patch);
        } else {
            changes.addPatch(key, patch, sizeAfter);
            checkRoom();
        }
    }

    void clear(int database, long hlc) {
        changes.addClear(database, hlc);
        checkRoom();
    }

    private void checkRoom() {
        if (commitsAtOnce || !commit.hasRoom(changes.count(), changes.bytes())) {
            commitEarly();
        }
    }

    /** Has the source show the staged changes. Only a worker does that: a pinned command may wait for the disk. */
    void commitEarly() {
        if (changes.count() > 0) {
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
            changes.commit(commit);
        }
    }

    /** The attempt has ended; whether it has committed anything. */
    boolean end() {
        boolean committed = hasCommitted;
        hasCommitted = false;
        commitsAtOnce = false;
        changes.clear();
        return committed;
    }
}
