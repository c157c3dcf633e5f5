package io.ringtail.cluster.execution;

import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** Reads this node's own store, which is all there is while the node is alone. Confined to its thread. */
final class StoreSource implements Source {
    final LocalMembers members;
    final LocalKeys keys;

    private final LocalCoordinator node;
    private final StoreSession data;
    private final Section section;

    StoreSource(LocalCoordinator node, StoreSession data, Section section) {
        this.node = node;
        this.data = data;
        this.section = section;
        this.members = new LocalMembers(this, node.knownMembers(), node.exclusive(), section);
        this.keys = new LocalKeys(this, section, node.store().changes());
    }

    @Override
    public void read(Key key, Record into, ValuePart part) {
        if (!tryRead(key, into, part, section.mayWait())) {
            throw Restart.Reason.WORKER.restart();
        }
    }

    /** Returns false when it would have to wait for the disk, and may not. */
    boolean tryRead(Key key, Record into, ValuePart part, boolean mayWait) {
        try {
            Lookup lookup = data.get(key, into, part, mayWait);
            if (lookup == Lookup.MISSING) {
                into.clear();
            }
            return lookup != Lookup.COLD;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public PausingCursor members(Key key, Record header, long fromHash) {
        section.checkMayWait();
        return members.walk(key, header, fromHash);
    }

    @Override
    public List<byte[]> gather(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        return members.gather(key, header, fromHash, wanted, toChange);
    }

    @Override
    public long countMembers(Key key, Record header) {
        section.checkMayWait();
        return members.count(key, header);
    }

    /** A walk over what the store holds of a collection, from a hash on. */
    MemberCursor walk(Key key, Record header, long fromHash) {
        byte[] behind = MemberKeys.before(key, header.causal().type(), fromHash);
        long voidThrough = header.causal().membersVoidThrough();
        RecordCursor records = data.scanDatabase(key.database(), behind, key.token(), key.token(), voidThrough);
        return new MemberCursor(records, key, header, fromHash, section.nowMillis());
    }

    @Override
    public PausingCursor scan(int database, long fromToken, long throughToken) {
        return new LiveKeyCursor(
                behind -> data.scanDatabase(database, behind, fromToken, throughToken, 0),
                database,
                section.nowMillis(),
                (key, header) -> !gather(key, header, ThreadLocalRandom.current().nextLong(), 1, false).isEmpty());
    }

    @Override
    public void eachKey(int database, DataView.KeyFilter filter, Consumer<Key> taker) {
        if (!section.isHeld() || !keys.give(database, filter, taker)) {
            Source.super.eachKey(database, filter, taker);
        }
    }

    @Override
    public long countKeys(int database) {
        return node.countKeys(database);
    }
}
