package io.ringtail.cluster.store;

import io.ringtail.cluster.scan.KeyFilter;
import io.ringtail.cluster.scan.KeyspaceCensus;
import io.ringtail.cluster.scan.KnownMembers;
import io.ringtail.cluster.scan.LiveKeyCursor;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.DeltaRange;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.resident.HashSpan;
import io.ringtail.engine.resident.SortedElements;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads this node's own store, which is all there is while the node is alone. Confined to its thread. */
public final class StoreSource implements Source {
    public final LocalMembers members;
    public final LocalKeys keys;

    private final StoreReader reader;
    private final CriticalSection section;
    private final KeyspaceCensus census;

    public StoreSource(
            Store store, StoreReader reader, CriticalSection section, KnownMembers known, KeyspaceCensus census) {
        this.reader = reader;
        this.section = section;
        this.census = census;
        this.members = new LocalMembers(reader, known, store, section);
        this.keys = new LocalKeys(this, section, store.changes());
    }

    @Override
    public void read(Key key, Record into, ValuePart part) {
        reader.read(key, into, part);
    }

    @Override
    public void prefetch(Key[] next, int count) {
        reader.prefetch(next, count);
    }

    @Override
    public @Nullable SortedElements packed(Key key, Record header, HashSpan span) {
        reader.checkWhole(key);
        return reader.residents().packed(key, header, span, section.nowMillis());
    }

    @Override
    public PausingCursor members(Key key, Record header, long fromHash) {
        section.checkMayWait();
        return members.scan(key, header, fromHash);
    }

    @Override
    public List<byte[]> gather(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        return members.gather(key, header, fromHash, wanted, toChange);
    }

    @Override
    public List<Delta> deltas(DeltaRange range) {
        section.checkMayWait();
        return reader.deltas(range);
    }

    @Override
    public long countMembers(Key key, Record header) {
        section.checkMayWait();
        return members.count(key, header);
    }

    @Override
    public PausingCursor scan(int database, long fromToken, long throughToken) {
        return new LiveKeyCursor(
                behind -> reader.records(database, behind, fromToken, throughToken),
                database,
                section.nowMillis(),
                (key, header) -> !gather(
                                key, header, ThreadLocalRandom.current().nextLong(), 1, false)
                        .isEmpty());
    }

    @Override
    public void eachKey(int database, KeyFilter filter, Consumer<Key> taker) {
        if (!section.isHeld() || !keys.give(database, filter, taker)) {
            Source.super.eachKey(database, filter, taker);
        }
    }

    @Override
    public long countKeys(int database, int firstSlot, int endSlot) {
        return census.count(database, firstSlot, endSlot);
    }
}
