package io.ringtail.cluster.store;

import io.ringtail.cluster.scan.KnownMembers;
import io.ringtail.cluster.scan.MemberCursor;
import io.ringtail.cluster.scan.MemberOrder;
import io.ringtail.cluster.scan.NameCursor;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.cluster.scan.ScanWitness;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.engine.Store;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.Witnesses;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Finds members of sets for a {@link StoreSource}. A set that is used as a queue may have a million removed members
 * before the first live one. Confined to its thread.
 *
 * <p>Long scans are made outside of the exclusive section. {@link KnownMembers} keeps what a scan has found and notes
 * all changes of the set, until the command that wants the members has ended. A command that meets a long scan within
 * the section releases the section; see {@link CriticalSection}.
 */
public final class LocalMembers {
    /** Records that are looked at within an exclusive stretch before a command lets go of it. */
    public static final int LOOKED_AT_WITHIN_MAX = 4096;

    /**
     * Members that are looked for beyond those wanted, for the commands that come next: so many times those wanted, and
     * at most so many.
     */
    private static final int AHEAD_TIMES = 8;

    private static final int AHEAD_MAX = 128;

    /** A new member is not taken out while others are kept. So one in so many members is kept for that at most. */
    private static final int AHEAD_SHARE = 8;

    private final StoreReader source;
    private final KnownMembers known;
    private final Store store;
    private final WriteLock exclusive;
    private final CriticalSection section;
    /** What was found ahead for the command that runs next, or runs; by the names of the keys. */
    private final Map<ByteBuffer, KnownMembers.Learning> ahead = new HashMap<>();
    /** What all that takes. */
    private int aheadBytes;

    LocalMembers(StoreReader source, KnownMembers known, Store store, CriticalSection section) {
        this.source = source;
        this.known = known;
        this.store = store;
        this.exclusive = store.writeLock();
        this.section = section;
    }

    /** The command for which members were found ahead has ended. */
    public void forgetAhead() {
        if (!ahead.isEmpty()) {
            ahead.values().forEach(known::forget);
            ahead.clear();
            aheadBytes = 0;
        }
    }

    /** See {@link Source#gather}. */
    List<byte[]> gather(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        if (section.readsOneReplica()) {
            MemberCursor.Members found = new MemberCursor.Members(wanted, MemberCursor.Members.MAX_BYTES);
            int ignored = gather(key, header, fromHash, found, Integer.MAX_VALUE, Integer.MAX_VALUE);
            return found.list;
        }
        boolean within = exclusive.isHeldByCurrentThread();
        // Random members are not to be the same few again and again. One that is taken out is not known any more.
        boolean someWillDo = toChange || wanted == 1 || (within && foundAhead(key) != null);
        byte[][] held = known(key, header, someWillDo ? wanted : Integer.MAX_VALUE);
        if (held != null) {
            return MemberOrder.from(held, fromHash, wanted);
        }
        section.checkMayWait();
        MemberCursor.Members gathered = new MemberCursor.Members(wanted, MemberCursor.Members.MAX_BYTES);
        int passed = within
                ? gather(key, header, fromHash, gathered, LOOKED_AT_WITHIN_MAX, Integer.MAX_VALUE)
                : gather(key, header, fromHash, gathered, Integer.MAX_VALUE, KnownMembers.PASSED_MIN);
        if (passed >= 0) {
            if (within && !gathered.isEnough() && KnownMembers.isWorthwhile(passed, gathered.list.size())) {
                known.learn(key, header, gathered);
            }
            return gathered.list;
        }
        if (!within) {
            return learn(key, null, fromHash, wanted, wanted);
        }
        held = known(key, header, wanted);
        if (held != null) {
            return MemberOrder.from(held, fromHash, wanted);
        }
        section.doOutside(key, kept -> findAhead(kept, fromHash, withThoseAhead(wanted)));
        return learn(key, header, fromHash, wanted, withThoseAhead(wanted));
    }

    /** All members of a set, or at least as many as wanted, if they have been found already; null when not. */
    private byte @Nullable [][] known(Key key, Record header, int wanted) {
        KnownMembers.Learning found = exclusive.isHeldByCurrentThread() ? foundAhead(key) : null;
        byte[][] members = found == null ? null : known.now(found, header, wanted, section.nowMillis());
        members = members != null ? members : known.some(key, header, wanted, section.nowMillis());
        if (Witnesses.ARE_ON && members != null) {
            ScanWitness.checkKnown(store, key, header, section.nowMillis(), members, members.length < wanted);
        }
        return members;
    }

    private KnownMembers.@Nullable Learning foundAhead(Key key) {
        return ahead.isEmpty() ? null : ahead.get(ByteBuffer.wrap(key.bytes(), 0, key.size()));
    }

    /** See {@link Source#countMembers}. */
    long count(Key key, Record header) {
        byte[][] all = known(key, header, Integer.MAX_VALUE);
        return all != null ? all.length : scan(key, header, 0).countRest();
    }

    /**
     * Finds elements now, outside of the exclusive section, if that takes long.
     *
     * @param toTake whether the command removes them. Then more are kept, and the next such commands need no scan
     */
    public void gatherAhead(Key key, Record header, int wanted, boolean toTake) {
        KnownMembers.Learning before = foundAhead(key);
        if (before != null && known.isOfUse(before, wanted, section.nowMillis())) {
            known.settle(before);
            return;
        }
        if (known(key, header, wanted) != null) {
            return;
        }
        // All are asked for in their order; a few are to be others each time. What has gone is spread evenly, so the
        // way to them is as long from everywhere.
        long fromHash =
                wanted == Integer.MAX_VALUE ? 0 : ThreadLocalRandom.current().nextLong();
        long share =
                toTake ? new ShownElements().of(header, section.nowMillis()).outside() / AHEAD_SHARE : 0;
        if (share > wanted) {
            int most = (int) Math.min(wanted + share, withThoseAhead(wanted));
            section.doOutside(key, kept -> findAhead(kept, fromHash, most));
            return;
        }
        MemberCursor.Members found = new MemberCursor.Members(wanted, MemberCursor.Members.MAX_BYTES);
        if (gather(key, header, fromHash, found, LOOKED_AT_WITHIN_MAX, Integer.MAX_VALUE) < 0) {
            section.doOutside(key, kept -> findAhead(kept, fromHash, withThoseAhead(wanted)));
        }
    }

    private void findAhead(Key key, long fromHash, int most) {
        KnownMembers.Learning before = ahead.remove(ByteBuffer.wrap(key.bytes(), 0, key.size()));
        if (before != null) {
            known.forget(before);
        }
        Record header = new Record();
        KnownMembers.Learning learning = begin(key, header, true);
        if (learning != null) {
            ahead.put(ByteBuffer.wrap(key.bytes(), 0, key.size()), learning);
            MemberCursor.Members found = new MemberCursor.Members(most, MemberCursor.Members.MAX_BYTES - aheadBytes);
            scan(learning, key, header, fromHash, found);
            aheadBytes += found.bytes();
        }
    }

    private static int withThoseAhead(int wanted) {
        return wanted >= KnownMembers.MEMBERS_MAX
                ? wanted
                : Math.min(KnownMembers.MEMBERS_MAX, wanted + Math.min(AHEAD_MAX, wanted * AHEAD_TIMES));
    }

    /**
     * Scans past whatever there is, and has what is found be known.
     *
     * @param given the header, if it cannot change meanwhile; null to read it
     * @param most how many to look for
     * @return as many as wanted, or all
     */
    private List<byte[]> learn(Key key, @Nullable Record given, long fromHash, int wanted, int most) {
        Record header = given == null ? new Record() : given;
        KnownMembers.Learning learning = begin(key, header, given == null);
        if (learning == null) {
            return List.of();
        }
        try {
            MemberCursor.Members found = new MemberCursor.Members(most, MemberCursor.Members.MAX_BYTES);
            scan(learning, key, header, fromHash, found);
            return found.list.size() <= wanted ? found.list : found.list.subList(0, wanted);
        } finally {
            known.forget(learning);
        }
    }

    /** Begins to note what changes in a set; null when there is none. */
    private KnownMembers.@Nullable Learning begin(Key key, Record header, boolean readsHeader) {
        // Nobody is in the midst of a change when the noting of changes begins.
        exclusive.lock(Stripes.of(key));
        try {
            if (readsHeader) {
                source.read(key, header, ValuePart.ALL);
                if (!header.isLive(section.nowMillis()) || !header.showsCollection()) {
                    return null;
                }
                header.detach();
            }
            return known.begin(key, header);
        } finally {
            exclusive.unlock();
        }
    }

    private void scan(
            KnownMembers.Learning learning, Key key, Record header, long fromHash, MemberCursor.Members into) {
        int ignored = gather(key, header, fromHash, into, Integer.MAX_VALUE, Integer.MAX_VALUE);
        known.found(learning, into);
    }

    /**
     * Gathers members from a hash on, and behind the last from the first.
     *
     * @param lookedAtMax records that are looked at
     * @param passedMax records that are passed in vain, if they are more than the members
     * @return how many records were passed in vain; negative when it has stopped before the end, and without all that
     *     are wanted, because there were so many
     */
    private int gather(
            Key key, Record header, long fromHash, MemberCursor.Members into, int lookedAtMax, int passedMax) {
        int passed = 0;
        for (long from = fromHash, before = 0; ; from = 0, before = fromHash) {
            try (MemberCursor cursor = source.members(key, header, from)) {
                cursor.pauseAfter(KnownMembers.PASSED_MIN);
                while (!into.isEnough() && (cursor.next() || cursor.isPaused())) {
                    long hash = cursor.isPaused() ? cursor.pausedAt() : MemberKeys.hash(cursor.key());
                    if (before != 0 && Long.compareUnsigned(hash, before) >= 0) {
                        break;
                    }
                    if (cursor.isPaused()) {
                        known.whileScanning().run();
                        cursor.pauseAfter(KnownMembers.PASSED_MIN);
                    } else {
                        into.addCurrent(cursor);
                    }
                    int passedNow = passed + cursor.passed();
                    int met = into.list.size();
                    boolean isLong = passedNow + met >= lookedAtMax || passedNow >= passedMax && passedNow > met;
                    if (isLong && !into.isEnough()) {
                        return -1;
                    }
                }
                passed += cursor.passed();
            }
            if (from == 0 || into.isEnough()) {
                return passed;
            }
        }
    }

    /** See {@link Source#members}. */
    PausingCursor scan(Key key, Record header, long fromHash) {
        if (section.readsOneReplica()) {
            return source.members(key, header, fromHash);
        }
        byte[][] all = known(key, header, Integer.MAX_VALUE);
        if (all != null) {
            return new NameCursor(key, Objects.requireNonNull(header.collectionType()), all, null, fromHash);
        }
        if (Witnesses.ARE_ON) {
            ScanWitness.checkVoidTables(store, key, header, section.nowMillis());
        }
        MemberCursor scan = source.members(key, header, fromHash);
        if (fromHash == 0) {
            scan.atEnd((passed, met) -> {
                if (KnownMembers.isWorthwhile(passed, met)) {
                    // Once more, to keep what is met: the next scan is spared all that was passed.
                    List<byte[]> ignored =
                            learn(key, null, 0, KnownMembers.MEMBERS_MAX + 1, KnownMembers.MEMBERS_MAX + 1);
                }
            });
        }
        return scan;
    }
}
