package io.ringtail.cluster.scan;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.StoreCursor;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a collection in the order of their hashes: those that its header holds, and those with records of
 * their own, over which a cursor is given. Confined to one thread.
 */
public final class MemberCursor extends PausingScan {
    private final RecordCursor all;
    private final Key key;
    private final Record header;
    private final int type;
    private final long fromHash;
    private final long nowMillis;
    private final NameCursor held;
    /** Whether {@link #all} stands at an element that has not been given out, as one that is held came first. */
    private boolean isAhead;

    private boolean isAtHeld;
    private boolean isAtEnd;
    private int passed;
    private int met;
    private @Nullable End end;

    /**
     * @param all of the records behind the header's, from a hash on
     * @param header of the collection at {@code key}; neither may change before this is closed
     * @param fromHash unsigned; elements of smaller hashes are passed over
     */
    public MemberCursor(RecordCursor all, Key key, Record header, long fromHash, long nowMillis) {
        this.all = all;
        this.key = key;
        this.header = header;
        this.type = header.causal().type();
        this.fromHash = fromHash;
        this.nowMillis = nowMillis;
        this.held = NameCursor.ofHeld(key, header, fromHash, nowMillis);
    }

    /**
     * Is told, at the end of a scan, how many records it has passed that are no members, and how many members it has
     * met.
     */
    @FunctionalInterface
    public interface End {
        void reached(int passed, int met);
    }

    /** Has somebody told when the scan comes to its end. */
    public void atEnd(End told) {
        end = told;
    }

    @Override
    public boolean next() {
        goOn();
        isAhead = isAhead || nextRecord();
        byte[] name = held.peek();
        int order = name == null ? 1 : isAhead ? compareToRecord(name) : -1;
        if (order <= 0) {
            isAtHeld = held.next();
            if (order == 0) {
                // The header and a record both tell of the element. A read by its name merges them.
                held.record().clear();
                isAhead = false;
            }
            met++;
            return true;
        }
        isAtHeld = false;
        if (isAhead) {
            isAhead = false;
            met++;
            return true;
        }
        End told = isPaused() ? null : end;
        if (told != null) {
            end = null;
            told.reached(passed, met);
        }
        return false;
    }

    private int compareToRecord(byte[] name) {
        Key record = all.key();
        int order = Long.compareUnsigned(MemberKeys.hash(name, 0, name.length), MemberKeys.hash(record));
        int offset = MemberKeys.memberOffset(record);
        return order != 0 ? order : Arrays.compareUnsigned(name, 0, name.length, record.bytes(), offset, record.size());
    }

    /** Moves to the next record of an element that is there; false at the end, or when the scan pauses. */
    private boolean nextRecord() {
        while (!isAtEnd && all.next() && MemberKeys.isMember(all.key(), key, type)) {
            long hash = MemberKeys.hash(all.key());
            if (Long.compareUnsigned(hash, fromHash) >= 0 && header.hasMember(all.record(), nowMillis)) {
                return true;
            }
            passed++;
            if (all instanceof StoreCursor store) {
                store.metInVain();
            }
            // What is held comes before the place where it would pause.
            if (held.peek() == null && isPauseDue(1, hash)) {
                return false;
            }
        }
        isAtEnd = true;
        return false;
    }

    /** How many records it has met that are no members, of late or any more. */
    public int passed() {
        return passed;
    }

    @Override
    public Key key() {
        return isAtHeld ? held.key() : all.key();
    }

    @Override
    public Record record() {
        return isAtHeld ? held.record() : all.record();
    }

    /** The element at which this stands does not end earlier; {@link Long#MAX_VALUE} when it never does. */
    long endMillis() {
        Record record = record();
        if (!record.isLive(nowMillis)) {
            // Only a read by its name could tell.
            return type == CollectionType.HASH.id() ? nowMillis : Long.MAX_VALUE;
        }
        return record.expireAtMillis() == 0 ? Long.MAX_VALUE : record.expireAtMillis();
    }

    @Override
    public void close() {
        all.close();
    }

    /**
     * The names of as many members as wanted: from a hash on, and behind the last member on from the first.
     *
     * @param fromThere begins at that hash, and is closed
     */
    public static List<byte[]> gather(
            MemberCursor fromThere, Supplier<MemberCursor> fromFirst, long fromHash, int wanted) {
        Members found = new Members(wanted, Members.MAX_BYTES);
        try (fromThere) {
            fromThere.gather(found, 0);
        }
        if (fromHash != 0 && !found.isEnough()) {
            try (MemberCursor rest = fromFirst.get()) {
                rest.gather(found, fromHash);
            }
        }
        return found.list;
    }

    /**
     * Adds members to a list, from this cursor's place on, until it has so many.
     *
     * @param beforeHash unsigned, where to stop; 0 is at the end
     */
    private void gather(Members into, long beforeHash) {
        while (!into.isEnough() && next()) {
            if (beforeHash != 0 && Long.compareUnsigned(MemberKeys.hash(key()), beforeHash) >= 0) {
                return;
            }
            into.add(key());
        }
    }

    /** Members gathered for a command. */
    public static final class Members {
        /** Bytes of members that are gathered for one command. */
        public static final int MAX_BYTES = 256 << 20;

        public final int wanted;
        public final List<byte[]> list = new ArrayList<>();
        /** When the first of them ends, if a scan has said so. */
        private long firstEndMillis = Long.MAX_VALUE;

        private final int maxBytes;
        private long bytes;

        public Members(int wanted, int maxBytes) {
            this.wanted = wanted;
            this.maxBytes = maxBytes;
        }

        public boolean isEnough() {
            return list.size() >= wanted;
        }

        /** What the list takes. */
        public int bytes() {
            return (int) Math.min(bytes, Integer.MAX_VALUE);
        }

        public void add(Key member) {
            int offset = MemberKeys.memberOffset(member);
            list.add(Arrays.copyOfRange(member.bytes(), offset, member.size()));
            // What a list and an array take beside the member.
            count(member.size() - offset + 32);
        }

        /** Adds the member that a cursor stands at. */
        public void addCurrent(MemberCursor cursor) {
            add(cursor.key());
            firstEndMillis = Math.min(firstEndMillis, cursor.endMillis());
        }

        long firstEndMillis() {
            return firstEndMillis;
        }

        /** Counts memory that the members take, and throws when it is too much. */
        public void count(int more) {
            bytes += more;
            if (bytes > maxBytes) {
                throw new QuorumException(
                        "ERR the set is too large for this command: its members are more than " + maxBytes + " bytes");
            }
        }
    }
}
