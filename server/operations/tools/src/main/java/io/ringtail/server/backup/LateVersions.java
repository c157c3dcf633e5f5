package io.ringtail.server.backup;

import io.ringtail.cluster.sloppy.CommitVersions;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.openhft.hashing.LongHashFunction;

/**
 * The versions up to a restored moment that belong to transactions which ended after it. It is told the changes of such
 * entries. A long command has millions of them, so they are kept in a scratch store. Confined to one thread.
 */
final class LateVersions implements CommitLogReplay {
    private final long throughHlc;
    private final Store store;
    private final CommitLogReplay marks;
    private final Set<Long> clearingHlcs = new HashSet<>();

    /** Without a leader, all records of one version are of one commit. A leader's checkpoint has several entries. */
    private final Set<CommitVersions.Version> withoutLeader = new HashSet<>();

    private long oldestHlc = Long.MAX_VALUE;

    /** @param store an empty one, which the caller closes */
    LateVersions(long throughHlc, Store store) {
        this.throughHlc = throughHlc;
        this.store = store;
        this.marks = store.unlogged();
    }

    @Override
    public void record(Key key, Record record) throws IOException {
        add(key, record.maxHlc(), record.maxActor());
    }

    @Override
    public void patch(Key key, ValuePatch patch) throws IOException {
        add(key, patch.hlc(), patch.actor());
    }

    @Override
    public void clear(int database, long hlc) {
        if (hlc <= throughHlc) {
            clearingHlcs.add(hlc);
        }
    }

    private void add(Key key, long hlc, long actor) throws IOException {
        if (hlc <= throughHlc) {
            oldestHlc = Math.min(oldestHlc, hlc);
            marks.record(name(key, hlc, actor), new Record().setTombstone(hlc, actor));
        }
    }

    /** Takes the versions of a commit without a leader, if the moment lies between its first and its last. */
    void maybeAdd(List<CommitVersions.Version> commit) {
        if (commit.getFirst().hlc() <= throughHlc && commit.getLast().hlc() > throughHlc) {
            oldestHlc = Math.min(oldestHlc, commit.getFirst().hlc());
            withoutLeader.addAll(commit);
            commit.forEach(version -> clearingHlcs.add(version.hlc()));
        }
    }

    boolean hasClearing(long hlc) {
        return clearingHlcs.contains(hlc);
    }

    boolean has(Key key, long hlc, long actor) throws IOException {
        if (hlc < oldestHlc || hlc > throughHlc) {
            return false;
        }
        try (StoreSession session = store.session()) {
            return withoutLeader.contains(new CommitVersions.Version(hlc, actor))
                    || session.get(name(key, hlc, actor), new Record(), true) == Lookup.FOUND;
        }
    }

    private static Key name(Key key, long hlc, long actor) {
        ByteBuffer name = ByteBuffer.allocate(3 * Long.BYTES).putLong(hlc).putLong(actor);
        return new Key()
                .set(
                        0,
                        name.putLong(LongHashFunction.xx().hashBytes(key.bytes(), 0, key.size()))
                                .array());
    }
}
