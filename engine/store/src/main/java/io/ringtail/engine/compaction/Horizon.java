package io.ringtail.engine.compaction;

import io.ringtail.engine.record.ClearFloors;
import io.ringtail.engine.record.Key;
import java.util.function.Predicate;

/**
 * Up to when what compaction sees is all there is: the moment of a task, what memtables still hold, what was cleared,
 * what other replicas may bring. Taken together with the list of live tables, before a task is picked; it stays right
 * while the task runs, because what is written later is later. Immutable.
 *
 * @param nowMillis since 1970; the earliest time that a command under way goes by
 * @param memtableMinHlc the smallest hybrid logical time in any memtable not yet flushed to a live table, unsigned; -1
 * when
 *     they are empty
 * @param inMemtables whether any memtable not yet flushed to a live table has anything of a key; asked only for as long
 * as the task runs
 * @param clearFloors everything in a database that is not later than its floor is void
 * @param memtableEntries how many entries those memtables have, or more
 */
public record Horizon(
        long nowMillis, long memtableMinHlc, Predicate<Key> inMemtables, ClearFloors clearFloors, TombstoneRule rule,
        long memtableEntries) {
    /** The bits of a hybrid logical time below its milliseconds. */
    private static final int HLC_COUNTER_BITS = 16;

    /** The last hybrid logical time within a millisecond. */
    static long lastHlcOf(long millis) {
        return millis >= 1L << 48 ? -1 : Math.max(0, millis) << HLC_COUNTER_BITS | (1 << HLC_COUNTER_BITS) - 1;
    }

    /**
     * Up to which expire-at an expiry is final as far as this node's memtables and writers' clocks go: a later expiry
     * for the key would have been made before it ended, and so be in a table already.
     */
    long expiriesFinalMillis(long clockSkewMillis) {
        long settled = nowMillis - clockSkewMillis;
        return memtableMinHlc == -1
                ? settled
                : Math.min(settled, (memtableMinHlc >>> HLC_COUNTER_BITS) - clockSkewMillis - 1);
    }

    /**
     * Whether memtables hold nothing, and no write under way can bring them anything, that is not later than
     * {@code hlc}: a write has its time before it is in a memtable.
     */
    boolean memtablesAreLaterThan(long hlc, long clockSkewMillis) {
        return isPast(hlc, clockSkewMillis) && (memtableMinHlc == -1 || Long.compareUnsigned(memtableMinHlc, hlc) > 0);
    }

    /**
     * The same of one key: a counter, or a set, that somebody changed long ago is older than what it has nothing to do
     * with.
     */
    boolean memtablesAreLaterThan(Key key, long hlc, long clockSkewMillis) {
        return memtablesAreLaterThan(hlc, clockSkewMillis) || isPast(hlc, clockSkewMillis) && !inMemtables.test(key);
    }

    /**
     * How many of so many tombstones, none of them later than {@code hlc}, memtables surely let go. A counter or a set
     * that is changed again and again keeps memtables old, but each entry there keeps at most one tombstone.
     */
    long letGo(long tombstones, long hlc, long clockSkewMillis) {
        if (memtablesAreLaterThan(hlc, clockSkewMillis)) {
            return tombstones;
        }
        return isPast(hlc, clockSkewMillis) ? Math.max(0, tombstones - memtableEntries) : 0;
    }

    private boolean isPast(long hlc, long clockSkewMillis) {
        return Long.compareUnsigned(hlc, lastHlcOf(nowMillis - clockSkewMillis)) <= 0;
    }
}
