package io.ringtail.cluster.fetch;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.WalkPage;
import io.ringtail.cluster.replica.ReplicaScan;
import io.ringtail.cluster.scan.MemberCursor;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Members of a set that a command on an event loop has asked for: read at a quorum page by page, small ones at first,
 * while the command waits. From a hash on, and behind the last member on from the first.
 *
 * <p>Bounded by {@value #MAX_BYTES} bytes. Confined to its loop, which it holds for one page at a time.
 */
public final class MemberGathering {
    /** Bytes of members that wait in memory for one command of an event loop. */
    static final int MAX_BYTES = 64 << 20;

    /** What a kept record takes beside its bytes and its key. */
    private static final int RECORD_OVERHEAD = 128;

    private static final int FIRST_ENTRIES = 64;
    private static final int GROWTH = 4;
    private static final int ENTRIES_MAX = 4096;

    private final Key key;
    private final Record header;
    private final int type;
    private final long fromHash;
    private final boolean toChange;
    private final long nowMillis;
    private final MemberCursor.Members members;
    /** The encoded records of the members, if they have values or are to be changed. */
    private final Map<ByteBuffer, byte[]> records = new HashMap<>();

    private final boolean keepsRecords;
    private boolean isAround;
    private int entries;
    private boolean isDone;
    private @Nullable String failure;

    /** @param nowMillis the command's time. The clock of a suspended command stands still, and that of its loop goes on */
    public MemberGathering(Key key, Record header, long fromHash, int wanted, boolean toChange, long nowMillis) {
        this.nowMillis = nowMillis;
        this.key = new Key().setEncoded(key.bytes(), 0, key.size());
        this.header = new Record().copyOf(header);
        this.type = header.causal().type();
        this.fromHash = fromHash;
        this.toChange = toChange;
        this.keepsRecords =
                toChange || Objects.requireNonNull(CollectionType.of(type)).hasValues();
        this.members = new MemberCursor.Members(wanted, MAX_BYTES);
        this.entries = Math.clamp(wanted, FIRST_ENTRIES, ENTRIES_MAX);
    }

    /** Whether it is what a command asks for that is begun again, from whatever hash. */
    public boolean isOf(Key asked, int wanted, boolean asksToChange) {
        return members.wanted == wanted && toChange == asksToChange && FetchedRecord.isSame(asked, key);
    }

    public boolean isDone() {
        return isDone;
    }

    /** The members, those at which it began first. */
    public List<byte[]> members() {
        if (failure != null) {
            throw new QuorumException(failure);
        }
        return members.list;
    }

    /** Reads the record of a member that was met; false when it was not kept. */
    public boolean read(Key member, Record into) {
        byte[] record = records.get(FetchedRecord.name(member));
        if (record != null) {
            into.wrapOwn(record, 0, record.length);
        }
        return record != null;
    }

    /**
     * @param done run when it has ended, well or not, and not from within this call; never when it is {@code isGivenUp}
     * before
     */
    void begin(Quorums quorums, @Nullable ConsistencyLevel level, BooleanSupplier isGivenUp, Runnable done) {
        ask(MemberKeys.before(key, type, fromHash), quorums, level, isGivenUp, done);
    }

    private void ask(
            byte[] after, Quorums quorums, @Nullable ConsistencyLevel level, BooleanSupplier isGivenUp, Runnable done) {
        ReplicaScan.Request request = new ReplicaScan.Request(
                key.database(), key.token(), key.token(), after, entries, ReplicaScan.MAX_BYTES);
        entries = Math.min(GROWTH * entries, ENTRIES_MAX);
        quorums.walk(request, level, (page, why) -> {
            if (isGivenUp.getAsBoolean()) {
                return;
            }
            byte[] next = null;
            if (page == null) {
                failure = why;
            } else {
                next = take(page);
            }
            if (next == null) {
                isDone = true;
                done.run();
            } else {
                ask(next, quorums, level, isGivenUp, done);
            }
        });
    }

    /** Takes the members of a page; where to go on, null when that was all. */
    private byte @Nullable [] take(WalkPage page) {
        try {
            boolean isBehind = false;
            while (!isBehind && page.nextRecord()) {
                if (!MemberKeys.isMember(page.key(), key, type)) {
                    isBehind = true;
                    continue;
                }
                long hash = MemberKeys.hash(page.key());
                if (isAround && Long.compareUnsigned(hash, fromHash) >= 0) {
                    return null;
                }
                if ((isAround || Long.compareUnsigned(hash, fromHash) >= 0)
                        && header.hasMember(page.record(), nowMillis)) {
                    members.add(page.key());
                    if (keepsRecords) {
                        byte[] record = new byte[page.record().size()];
                        members.count(
                                page.record().encode(record, 0) + page.key().size() + RECORD_OVERHEAD);
                        records.put(
                                ByteBuffer.wrap(Arrays.copyOf(
                                        page.key().bytes(), page.key().size())),
                                record);
                    }
                    if (members.isEnough()) {
                        return null;
                    }
                }
            }
            byte[] horizon = page.horizon();
            if (!isBehind && horizon != null) {
                return horizon;
            }
        } catch (QuorumException e) {
            failure = String.valueOf(e.getMessage());
            return null;
        } catch (MalformedMessageException e) {
            failure = "NOREPLICAS the members cannot be walked, what a replica has sent is not understood: "
                    + e.getMessage();
            return null;
        }
        if (isAround || fromHash == 0) {
            return null;
        }
        isAround = true;
        return MemberKeys.before(key, type, 0);
    }
}
