package io.ringtail.server.command.data;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ShortBytes;
import io.ringtail.engine.resident.SortedElements;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members of one set in the order of their hashes, those of one hash in their own. Made for one command; confined
 * to its thread.
 */
abstract sealed class MemberStream implements AutoCloseable {
    private static final byte[] NO_BYTES = {};

    /** That of a set which is not there. */
    static final MemberStream NONE = new Gathered(List.of());

    byte[] array = NO_BYTES;
    int offset;
    int size;
    long hash;

    /** @param header of a set; the key may not change before the stream is closed */
    static MemberStream of(CollectionView elements, Key key, Record header) {
        SortedElements packed = elements.sorted(key, header);
        return packed != null ? new Packed(packed) : new Walked(elements, key, new Record().copyOf(header), 0);
    }

    /** Moves to the next member; false behind the last. */
    abstract boolean next();

    /**
     * Moves on to the first member that is not before another stream's; false when there is none. It stands at a member
     * before that.
     */
    boolean seek(MemberStream other) {
        while (next()) {
            if (compareTo(other) >= 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Moves this stream and another one past members that only one of them has, as far as that is cheap. Returns false
     * if it finds that they have no more in common. Both stand at a member.
     */
    boolean approach(MemberStream other) {
        return true;
    }

    final int compareTo(MemberStream other) {
        int order = Long.compareUnsigned(hash, other.hash);
        return order != 0 ? order : ShortBytes.compare(array, offset, size, other.array, other.offset, other.size);
    }

    @Override
    public void close() {}

    static final class Packed extends MemberStream {
        private final SortedElements members;

        Packed(SortedElements members) {
            this.members = members;
            array = members.array();
        }

        @Override
        boolean next() {
            return members.next() && show();
        }

        @Override
        boolean seek(MemberStream other) {
            return members.next(other.hash) && show() && (compareTo(other) >= 0 || super.seek(other));
        }

        @Override
        boolean approach(MemberStream other) {
            return !(other instanceof Packed packed) || (members.meet(packed.members) && show() && packed.show());
        }

        private boolean show() {
            hash = members.hash();
            offset = members.nameOffset();
            size = members.nameSize();
            return true;
        }
    }

    /** What was gathered, from the first member on. */
    static final class Gathered extends MemberStream {
        private final List<byte[]> members;
        private int next;

        Gathered(List<byte[]> members) {
            this.members = members;
        }

        @Override
        boolean next() {
            if (next == members.size()) {
                return false;
            }
            array = members.get(next++);
            size = array.length;
            hash = MemberKeys.hash(array, 0, size);
            return true;
        }
    }

    /** A set that is walked a few members at a time, and has no cursor in between: for joins of very many sets. */
    static final class Batched extends MemberStream {
        private static final int BATCH_BYTES = 4096;
        private static final int MEMBER_OVERHEAD = 64;

        private final CollectionView elements;
        private final Key key;
        private final Record header;
        private final ArrayDeque<byte[]> batch = new ArrayDeque<>();
        private boolean hasBegun;
        private boolean isLastBatch;

        Batched(CollectionView elements, Key key, Record header) {
            this.elements = elements;
            this.key = key;
            this.header = header;
        }

        @Override
        boolean next() {
            if (batch.isEmpty() && !isLastBatch) {
                fill();
            }
            if (batch.isEmpty()) {
                return false;
            }
            array = batch.remove();
            size = array.length;
            hash = MemberKeys.hash(array, 0, size);
            hasBegun = true;
            return true;
        }

        private void fill() {
            try (Walked walk = new Walked(elements, key, header, hash)) {
                for (int bytes = 0; bytes < BATCH_BYTES && !isLastBatch; ) {
                    isLastBatch = !walk.next();
                    if (!isLastBatch && (!hasBegun || walk.compareTo(this) > 0)) {
                        batch.add(Arrays.copyOfRange(walk.array, walk.offset, walk.offset + walk.size));
                        bytes += MEMBER_OVERHEAD + walk.size;
                    }
                }
            }
        }
    }

    /** A set being walked. One that looks for a member far ahead begins again there. */
    static final class Walked extends MemberStream {
        private final CollectionView elements;
        private final Key key;
        private final Record header;
        private @Nullable RecordCursor cursor;

        Walked(CollectionView elements, Key key, Record header, long fromHash) {
            this.hash = fromHash;
            this.elements = elements;
            this.key = key;
            this.header = header;
        }

        @Override
        boolean next() {
            RecordCursor at = cursor;
            if (at == null) {
                at = elements.members(key, header, hash);
                cursor = at;
            }
            if (!at.next()) {
                return false;
            }
            Key member = at.key();
            array = member.bytes();
            offset = MemberKeys.memberOffset(member);
            size = MemberKeys.memberSize(member);
            hash = MemberKeys.hash(member);
            return true;
        }

        @Override
        boolean seek(MemberStream other) {
            for (long steps = elements.stepsPerScan(); steps > 0; steps--) {
                if (!next()) {
                    return false;
                }
                if (compareTo(other) >= 0) {
                    return true;
                }
            }
            close();
            cursor = elements.members(key, header, other.hash);
            return super.seek(other);
        }

        @Override
        public void close() {
            RecordCursor open = cursor;
            if (open != null) {
                cursor = null;
                open.close();
            }
        }
    }
}
