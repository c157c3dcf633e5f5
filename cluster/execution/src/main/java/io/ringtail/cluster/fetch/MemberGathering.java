package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.WalkPage;
import io.ringtail.cluster.scan.MemberCursor;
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
import org.jspecify.annotations.Nullable;

/**
 * Members of a set that a command on an event loop has asked for: read at a quorum page by page, small ones at first,
 * while the command waits. From a hash on, and behind the last member on from the first.
 *
 * <p>Bounded by {@value #MAX_BYTES} bytes. Confined to its loop.
 */
public final class MemberGathering extends Gathering {
    /** Elements that a read gathers on an event loop. For more it goes to a worker, which reads page after page. */
    public static final int BRIEF_MAX = 1024;

    /** Bytes of members that wait in memory for one command of an event loop. */
    static final int MAX_BYTES = 64 << 20;

    /** What a kept record takes beside its bytes and its key. */
    private static final int RECORD_OVERHEAD = 128;

    private static final int FIRST_ENTRIES = 64;
    private final Record header;
    private final int type;
    private final long fromHash;
    private final int wanted;
    private final boolean toChange;
    private final long nowMillis;
    private final MemberCursor.Members members;
    /** The encoded records of the members, if they have values or are to be changed. */
    private final Map<ByteBuffer, byte[]> records = new HashMap<>();

    private final boolean keepsRecords;
    private boolean isAround;

    /** @param nowMillis the command's time. The clock of a suspended command stands still, and that of its loop goes on */
    public MemberGathering(Key key, Record header, long fromHash, int wanted, boolean toChange, long nowMillis) {
        this(key, header, fromHash, wanted, wanted, toChange, nowMillis);
    }

    private MemberGathering(
            Key key, Record header, long fromHash, int wanted, int sought, boolean toChange, long nowMillis) {
        super(
                new Key().setEncoded(key.bytes(), 0, key.size()),
                Math.clamp(sought, FIRST_ENTRIES, ENTRIES_MAX),
                "NOREPLICAS the members cannot be walked");
        this.nowMillis = nowMillis;
        this.header = new Record().copyOf(header);
        this.type = header.causal().type();
        this.fromHash = fromHash;
        this.toChange = toChange;
        this.keepsRecords =
                toChange || Objects.requireNonNull(CollectionType.of(type)).hasValues();
        this.wanted = wanted;
        this.members = new MemberCursor.Members(sought, MAX_BYTES);
    }

    /** Whether it is what a command asks for that is begun again, from whatever hash. */
    public boolean isOf(Key asked, int wanted, boolean asksToChange) {
        return this.wanted == wanted && toChange == asksToChange && asked.isSame(key);
    }

    boolean isLong() {
        return members.wanted > BRIEF_MAX;
    }

    /**
     * The members that are left at a time, those at which it began first.
     *
     * @return null if so many have expired meanwhile that it takes a {@linkplain #wider wider} gathering
     */
    public @Nullable List<byte[]> members(long laterMillis) {
        checkRead();
        if (CollectionType.of(type) != CollectionType.HASH) {
            return members.list;
        }
        Key field = new Key();
        Record record = new Record();
        List<byte[]> left = members.list.stream()
                .filter(name -> read(MemberKeys.set(field, key, type, name, 0, name.length), record)
                        && header.hasMember(record, laterMillis))
                .limit(wanted)
                .toList();
        return left.size() < wanted && members.isEnough() ? null : left;
    }

    /** Seeks twice as many members. So the repetitions end, at the latest with all members. */
    public MemberGathering wider(long laterMillis) {
        int sought = Math.clamp(2L * members.wanted, 1, Integer.MAX_VALUE);
        return new MemberGathering(key, header, fromHash, wanted, sought, toChange, laterMillis);
    }

    /** Reads the record of a member that was met; false when it was not kept. */
    public boolean read(Key member, Record into) {
        byte[] record = records.get(FetchedRecord.name(member));
        if (record != null) {
            into.wrapOwn(record, 0, record.length);
        }
        return record != null;
    }

    byte[] start() {
        return MemberKeys.before(key, type, fromHash);
    }

    @Override
    byte @Nullable [] take(WalkPage page) {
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
            if ((isAround || Long.compareUnsigned(hash, fromHash) >= 0) && header.hasMember(page.record(), nowMillis)) {
                members.add(page.key());
                if (keepsRecords) {
                    byte[] record = new byte[page.record().size()];
                    members.count(page.record().encode(record, 0) + page.key().size() + RECORD_OVERHEAD);
                    records.put(
                            ByteBuffer.wrap(
                                    Arrays.copyOf(page.key().bytes(), page.key().size())),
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
        if (isAround || fromHash == 0) {
            return null;
        }
        isAround = true;
        return MemberKeys.before(key, type, 0);
    }
}
