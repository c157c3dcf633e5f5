package io.ringtail.cluster.leader;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The records that a leader knows to be the latest: it has read them at a quorum or written them in its term. If its
 * store shows such a record, a command need not ask other replicas.
 *
 * <p>A table of fingerprints, in which a key displaces another. One for each node. Callers hold the lock of the slot.
 */
public final class CurrentKeys {

    private static final long MIXER = 0x9E3779B97F4A7C15L;

    private final AtomicLongArray fingerprints;
    private final AtomicIntegerArray generations = new AtomicIntegerArray(HashSlot.COUNT);

    /** @param capacity a power of two */
    CurrentKeys(int capacity) {
        fingerprints = new AtomicLongArray(capacity);
    }

    public void add(Key key, long term, Record record) {
        long hash = key.filterHash();
        fingerprints.setOpaque(index(hash), fingerprint(hash, key.slot(), term, record));
    }

    public boolean has(Key key, long term, Record record) {
        long hash = key.filterHash();
        return fingerprints.getOpaque(index(hash)) == fingerprint(hash, key.slot(), term, record);
    }

    /** Something may have been committed in a slot that this node's store lacks. */
    public void forget(int slot) {
        generations.incrementAndGet(slot);
    }

    private int index(long hash) {
        return (int) hash & (fingerprints.length() - 1);
    }

    private long fingerprint(long hash, int slot, long term, Record record) {
        long ofValue = record.isCausal() || !record.hasValue() ? 0 : record.hlc();
        return mix(mix(mix(mix(hash, generations.get(slot)), term), record.maxHlc()), ofValue);
    }

    private static long mix(long hash, long more) {
        long mixed = (hash ^ more) * MIXER;
        return mixed ^ (mixed >>> 32);
    }
}
