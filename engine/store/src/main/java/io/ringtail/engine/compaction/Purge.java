package io.ringtail.engine.compaction;

import io.ringtail.engine.record.HeaderAbove;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TokenRanges;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.SstableProperties;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides what compaction keeps of a record, after merging it from all inputs of a task.
 *
 * <ul>
 *   <li>A record in a range that this node no longer stores is dropped, if the task exists for that.
 *   <li>What is older than the clear floor of its database is always dropped, because the floor stays.
 *   <li>An expired value becomes a tombstone of the same version, with its expiry, when no later expiry can appear that
 *       would revive it: not from a memtable, a table outside the task, or a replica.
 *   <li>A tombstone, or an expiry without a value, is dropped when no record can appear that it would have to hide.
 *   <li>A causal record counts as a value as long as one of its siblings is live or its counter shows something; it
 *       expires with the last of its siblings. It is dropped whole or not at all.
 *   <li>A member of a collection is dropped when the {@linkplain SetHeaders header} voids everything in it: every
 *       replica that has the header ignores the member, too. A removal must wait like a tombstone, because a read of a
 *       member by name may get the header from replicas that know of no deletion, and the member from this replica and
 *       another one that missed the removal. So must a member that is not void but invisible, because its header has
 *       been dropped. A field that has expired goes as an expired value does.
 *   <li>A delta is dropped likewise when the pages of its tree contain it.
 *   <li>The header of a collection is dropped like a tombstone when it voids all changes of members that it knows of.
 *       Old members may be left in other tables. They stay invisible: the next change by the same actor voids all
 *       earlier changes of that actor, unless a header counts one of them. When a collection has expired, the header
 *       first states itself what is void, in place of the expiry, which other replicas may drop.
 * </ul>
 *
 * Tables outside the task are asked by token range, by the range of their times and by their filters. A false positive
 * of a filter only keeps a tombstone somewhat longer. Confined to one thread.
 */
final class Purge {
    private final Horizon horizon;
    private final TokenRanges discarded;
    private final List<Sstable> outside;
    private final SetHeaders headers;
    private final long clockSkewMillis;
    private final long expiriesFinalMillis;
    private final Record kept = new Record();
    private final Record expiry = new Record();
    private boolean owesHeader;
    /** Whether the record at hand includes what the tables outside have of its key. */
    private boolean includesOutside;

    /**
     * @param outside all live tables that are not inputs; the caller keeps them open
     * @param headers knows those of the collections whose members are met
     * @param discarded of which nothing is left
     */
    Purge(Horizon horizon, List<Sstable> outside, SetHeaders headers, long clockSkewMillis, TokenRanges discarded) {
        this.horizon = horizon;
        this.discarded = discarded;
        this.outside = List.copyOf(outside);
        this.headers = headers;
        this.clockSkewMillis = clockSkewMillis;
        this.expiriesFinalMillis = horizon.expiriesFinalMillis(clockSkewMillis);
    }

    /**
     * What to write in place of {@code merged}: itself, without what was cleared, a record of this object's, or null
     * for nothing. Before it, what is {@linkplain #owesHeader owed}.
     *
     * @param key in the order of keys
     */
    @Nullable Record apply(Key key, Record merged) {
        return apply(key, merged, false);
    }

    /** @param includesOutside whether the records of the tables outside have been merged into it too */
    @Nullable Record apply(Key key, Record merged, boolean includesOutside) {
        this.includesOutside = includesOutside;
        owesHeader = false;
        if (discarded.contains(key)) {
            return null;
        }
        long floor = horizon.clearFloors().of(key.database());
        if (floor != 0 && merged.forgetThrough(floor).isEmpty()) {
            return null;
        }
        if (!HeaderAbove.isMember(key)) {
            return ofKey(key, merged, floor);
        }
        // Members are causal records; a register here is what a repair has put in the place of one, or no member at
        // all.
        return merged.isCausal() ? ofMember(key, merged, floor) : ofValue(key, merged);
    }

    /**
     * Whether the header by which a member has gone is to be written in front of what {@link #apply} said: under
     * {@link #headerKey}.
     */
    boolean owesHeader() {
        return owesHeader;
    }

    Key headerKey() {
        return headers.key();
    }

    Record header() {
        return headers.header();
    }

    private @Nullable Record ofKey(Key key, Record merged, long floor) {
        headers.meet(key, merged);
        if (!merged.isCollection()) {
            return ofValue(key, merged);
        }
        boolean isOver = hasEndedForGood(key, headers.header(), floor);
        Record record = isOver ? headers.end() : merged;
        return goesLikeTombstone(key, record, isOver || record.isTombstone()) ? null : record;
    }

    private @Nullable Record ofValue(Key key, Record merged) {
        boolean isOver = merged.hasValue() && !merged.isTombstone() && hasExpiredForGood(key, merged);
        Record record = isOver ? buried(merged) : merged;
        return goesLikeTombstone(key, record, isOver || record.isTombstone() || !record.hasValue()) ? null : record;
    }

    private @Nullable Record ofMember(Key key, Record record, long floor) {
        if (headers.meetMember(key) && hasEndedForGood(key, headers.header(), floor)) {
            headers.end();
        }
        Record header = headers.header();
        // It has to be told of for as long as others may lack it, void or not.
        boolean isRemoval = record.isTombstone() || !record.hasValue();
        if (!isRemoval && TreeHeader.voids(header, key, record)) {
            owesHeader = headers.isUnwritten();
            headers.written();
            return null;
        }
        if (!isRemoval && hasExpiredForGood(key, record)) {
            return goesLikeTombstone(key, record, true) ? null : buried(record);
        }
        boolean hidesOnly = isRemoval || !header.hasMember(record, Long.MIN_VALUE) && !headers.isInMemtables();
        return goesLikeTombstone(key, record, hidesOnly) ? null : record;
    }

    private boolean goesLikeTombstone(Key key, Record record, boolean hidesOnly) {
        return hidesOnly && hidesNothing(key, record.maxHlc());
    }

    /** Whether a collection is over, by all there is of its header in tables; takes from that what was cleared. */
    private boolean hasEndedForGood(Key key, Record header, long floor) {
        if (floor != 0) {
            header.forgetThrough(floor);
        }
        return headers.seesAllTables() && header.isCollection() && !header.isTombstone() && isFinal(key, header.lastEndMillis());
    }

    private boolean isFinal(Key key, long expireAtMillis) {
        return expireAtMillis != 0
                && expireAtMillis <= expiriesFinalMillis
                && horizon.rule().expiryIsFinal(key.token(), expireAtMillis);
    }

    private Record buried(Record record) {
        if (record.isCausal()) {
            return kept.copyOf(record).bury();
        }
        expiry.setExpiry(record.expiryHlc(), record.expiryActor(), record.expireAtMillis());
        return kept.setTombstone(record.hlc(), record.actor()).merge(expiry);
    }

    private boolean hasExpiredForGood(Key key, Record record) {
        long expireAtMillis = record.lastEndMillis();
        if (!isFinal(key, expireAtMillis)) {
            return false;
        }
        if (includesOutside) {
            return true;
        }
        long lastRescue = Horizon.lastHlcOf(expireAtMillis + Math.max(clockSkewMillis, horizon.rule().expiryDriftMillis()));
        for (Sstable table : outside) {
            SstableProperties properties = table.properties();
            if (properties.expiryUpdates() > 0
                    && Long.compareUnsigned(properties.minHlc(), lastRescue) <= 0
                    && (record.isCausal() || Long.compareUnsigned(properties.maxHlc(), record.expiryHlc()) >= 0)
                    && table.mayContain(key, key.filterHash())) {
                return false;
            }
        }
        return true;
    }

    private boolean hidesNothing(Key key, long hlc) {
        if (!horizon.memtablesAreLaterThan(key, hlc, clockSkewMillis) || !horizon.rule().droppable(key.token(), hlc)) {
            return false;
        }
        for (Sstable table : outside) {
            if (Long.compareUnsigned(table.properties().minHlc(), hlc) <= 0
                    && table.mayContain(key, key.filterHash())) {
                return false;
            }
        }
        return true;
    }
}
