package io.ringtail.cluster.store;

import io.ringtail.cluster.scan.MemberCursor;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.Obstacle;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.Spills;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.DeltaRange;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.resident.ResidentSession;
import io.ringtail.engine.resident.Residents;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Reads records of this node's own store. Confined to its thread. */
public final class StoreReader {
    private final StoreSession data;
    private final CriticalSection section;
    private final ResidentSession residents;
    private final Spills spills;
    private final Record glimpse = new Record();

    public StoreReader(StoreSession data, Residents all, Spills spills, CriticalSection section) {
        this.spills = spills;
        this.residents = new ResidentSession(all, section);
        this.data = data;
        this.section = section;
    }

    public ResidentSession residents() {
        return residents;
    }

    /** Has the command wait while a spill with elements of the key is being merged. */
    void checkWhole(Key key) {
        if (!spills.isMerging(key.token())) {
            return;
        }
        if (!section.isPinned()) {
            long token = key.token();
            throw Restart.at(new Obstacle.Work(listener -> spills.whenMerged(token, listener)));
        }
        spills.finish();
    }

    void prefetch(Key[] keys, int count) {
        data.prefetch(keys, count, true);
    }

    void read(Key key, Record into, ValuePart part) {
        checkWhole(key);
        if (!(section.mayWait() ? tryRead(key, into, part, true) : tryReadAlone(key, into, part))) {
            throw Pause.WORKER.restart();
        }
    }

    /** A node that is alone keeps all keys. */
    private boolean tryReadAlone(Key key, Record into, ValuePart part) {
        try {
            return isRead(data.getAndMark(key, into, part, _ -> true), into);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns false when it would have to wait for the disk, and may not. */
    public boolean tryRead(Key key, Record into, ValuePart part, boolean mayWait) {
        try {
            return isRead(data.get(key, into, part, mayWait), into);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isRead(Lookup lookup, Record into) {
        if (lookup == Lookup.MISSING) {
            into.clear();
        }
        return lookup != Lookup.COLD;
    }

    /** Whether the store is known to hold no value at a key, expired or not, without a look at the disk. */
    public boolean lacksInMemory(Key key) {
        return tryRead(key, glimpse, ValuePart.NONE, false) && !glimpse.isLive(0);
    }

    /** A scan over what the store holds of a collection, from a hash on. */
    public MemberCursor members(Key key, Record header, long fromHash) {
        checkWhole(key);
        byte[] behind = MemberKeys.before(key, header.causal().type(), fromHash);
        long voidThrough = header.causal().membersVoidThrough();
        RecordCursor records = data.scanDatabase(key.database(), behind, key.token(), key.token(), voidThrough);
        return new MemberCursor(records, key, header, fromHash, section.nowMillis());
    }

    /** What the store holds of a range. May wait for the disk. */
    public List<Delta> deltas(DeltaRange range) {
        Key tree = range.tree();
        return range.takeAll(records(tree.database(), range.start(), tree.token(), tree.token()));
    }

    /** A scan over all records of a database behind an internal key, between two tokens. */
    RecordCursor records(int database, byte[] behind, long fromToken, long throughToken) {
        return data.scanDatabase(database, behind, fromToken, throughToken, 0);
    }
}
