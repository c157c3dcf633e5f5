package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.tree.EntryBytes;
import java.util.Arrays;
import java.util.OptionalLong;
import net.openhft.hashing.LongHashFunction;
import org.jspecify.annotations.Nullable;

/**
 * A scan over elements of a set or a hash that stand side by side in one array, in the order of their hashes: all of
 * them, or those of a {@link HashSpan}. It begins before the first. Confined to one thread.
 *
 * <pre>
 *   element   hash of the name (8) · expires (1 bit) · size of the name (15 bits) · size of the value (2)
 *             · name · value · [ expire-at (8) ] · [ versions (8) ]
 * </pre>
 *
 * The hash of an element's versions is there only on a node with peers, which compares digests with them.
 */
public final class SortedElements {
    private static final LongHashFunction XXH64 = LongHashFunction.xx();
    private static final int SIZES = 8;
    private static final int NAME = 12;
    private static final int SIZE_MAX = 0xFFFF;
    private static final int NAME_SIZE_MAX = 0x7FFF;
    private static final int EXPIRES = Integer.MIN_VALUE;

    private final byte[] array;
    private final int end;
    private final int count;
    private final OptionalLong digest;
    private final int versionsBytes;
    private final long endHash;

    private int offset;
    private int nextOffset;
    private int sizes;

    SortedElements(byte[] array, int offset, int size, int count, OptionalLong digest, long endHash) {
        this.endHash = endHash;
        this.array = array;
        this.nextOffset = offset;
        this.end = offset + size;
        this.count = count;
        this.digest = digest;
        this.versionsBytes = digest.isPresent() ? Long.BYTES : 0;
    }

    /** Sorts the elements of a small collection. Returns null if one is too large, or if two hashes nearly collide. */
    public static @Nullable SortedElements of(Record header, long nowMillis) {
        long[] order = new long[header.causal().elementCount()];
        int[] starts = new int[order.length + 1];
        EntryBytes added = new EntryBytes(header.size() + NAME * order.length);
        int count = 0;
        for (ShownElements each = new ShownElements().of(header, nowMillis); each.next(); count++) {
            if (each.nameSize() > NAME_SIZE_MAX || each.valueSize() > SIZE_MAX) {
                return null;
            }
            long hash = MemberKeys.hash(each.nameArray(), each.nameOffset(), each.nameSize());
            // The index takes the place of the hash's last bits, so that plain numbers are sorted.
            order[count] = (hash & ~(long) SIZE_MAX) | count;
            addHead(added, hash, each.nameSize(), each.valueSize(), each.endMillis())
                    .add(each.nameArray(), each.nameOffset(), each.nameSize())
                    .add(each.valueArray(), each.valueOffset(), each.valueSize());
            addEnd(added, each.endMillis());
            starts[count + 1] = added.size();
        }
        order = sorted(order, count);
        EntryBytes sorted = new EntryBytes(added.size());
        for (int i = 0; i < count; i++) {
            if (i > 0 && order[i] >>> Short.SIZE == order[i - 1] >>> Short.SIZE) {
                return null;
            }
            int index = (int) order[i] & SIZE_MAX;
            sorted.add(added.array(), starts[index], starts[index + 1] - starts[index]);
        }
        return new SortedElements(sorted.array(), 0, sorted.size(), count, OptionalLong.empty(), 0);
    }

    /** Hashes are spread evenly, so a counting sort by their first bits leaves little to an insertion sort. */
    private static long[] sorted(long[] hashes, int count) {
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(count | 1);
        int[] starts = new int[(1 << bits) + 1];
        for (int i = 0; i < count; i++) {
            starts[(int) (hashes[i] >>> -bits) + 1]++;
        }
        for (int bucket = 1; bucket < starts.length; bucket++) {
            starts[bucket] += starts[bucket - 1];
        }
        long[] sorted = new long[count];
        for (int i = 0; i < count; i++) {
            sorted[starts[(int) (hashes[i] >>> -bits)]++] = hashes[i];
        }
        for (int i = 1; i < count; i++) {
            long hash = sorted[i];
            int at = i;
            for (; at > 0 && Long.compareUnsigned(sorted[at - 1], hash) > 0; at--) {
                sorted[at] = sorted[at - 1];
            }
            sorted[at] = hash;
        }
        return sorted;
    }

    /** Whether an element is simple enough to be packed. Behind a sibling that expires, another one may show. */
    static boolean takes(Key member, Record live) {
        int values = 0;
        for (int i = 0; live.isCausal() && live.hasEnds() && i < live.causal().siblingCount(); i++) {
            values += live.causal().isLive(i, 0) ? 1 : 0;
        }
        return values <= 1 && MemberKeys.memberSize(member) <= NAME_SIZE_MAX && live.valueSize() <= SIZE_MAX;
    }

    /** Returns what the element adds to the digest. */
    static long hashOfVersions(Key member, Record element) {
        if (!element.isCausal()) {
            long ofValue = XXH64.hashLongs(new long[] {MemberKeys.hash(member), element.hlc(), element.actor()});
            return element.hasExpiry()
                    ? XXH64.hashLongs(new long[] {ofValue, element.expiryHlc(), element.expiryActor()})
                    : ofValue;
        }
        byte[] versions = new byte[element.size()];
        return XXH64.hashLong(
                MemberKeys.hash(member) ^ XXH64.hashBytes(versions, 0, element.encodeVersions(versions, 0)));
    }

    /** Writes all of an element but the hash of its versions. */
    static void add(EntryBytes out, Key member, Record live) {
        int nameSize = MemberKeys.memberSize(member);
        EntryBytes ignored = addHead(out, MemberKeys.hash(member), nameSize, live.valueSize(), live.expireAtMillis());
        out.add(member.bytes(), MemberKeys.memberOffset(member), nameSize);
        out.add(live.valueArray(), live.valueOffset(), live.valueSize());
        addEnd(out, live.expireAtMillis());
    }

    private static EntryBytes addHead(EntryBytes out, long hash, int nameSize, int valueSize, long endMillis) {
        return out.addLong(hash).addInt((endMillis == 0 ? 0 : EXPIRES) | nameSize << Short.SIZE | valueSize);
    }

    private static void addEnd(EntryBytes out, long endMillis) {
        if (endMillis != 0) {
            out.addLong(endMillis);
        }
    }

    /** Uses up this scan, and moves the elements together that have not expired. */
    SortedElements liveAt(long nowMillis) {
        int first = nextOffset;
        int size = 0;
        int live = 0;
        while (next()) {
            if (endMillis() == 0 || endMillis() > nowMillis) {
                System.arraycopy(array, offset, array, first + size, nextOffset - offset);
                size += nextOffset - offset;
                live++;
            }
        }
        return new SortedElements(array, first, size, live, digest, endHash);
    }

    /** The hash at which the collection's further elements begin; 0 if it has none. */
    public long endHash() {
        return endHash;
    }

    /** When the element expires; 0 is never. */
    public long endMillis() {
        return (sizes & EXPIRES) == 0 ? 0 : EntryBytes.longAt(array, valueOffset() + valueSize());
    }

    public byte[] name() {
        return Arrays.copyOfRange(array, nameOffset(), valueOffset());
    }

    /** Bytes of the elements that the scan has yet to meet. */
    public int size() {
        return end - nextOffset;
    }

    public int count() {
        return count;
    }

    /** Whether another replica with this digest has the same elements in the same versions. */
    public boolean hasDigest(long other) {
        return digest.isPresent() && digest.getAsLong() == other;
    }

    /** Moves on to the next; false behind the last. */
    public boolean next() {
        offset = nextOffset;
        if (offset == end) {
            return false;
        }
        sizes = EntryBytes.intAt(array, offset + SIZES);
        nextOffset = offset + bytesAt(offset);
        return true;
    }

    /** Moves on to the next whose hash is not less than an unsigned one. */
    public boolean next(long fromHash) {
        boolean hasNext = next();
        while (hasNext && Long.compareUnsigned(hash(), fromHash) < 0) {
            hasNext = next();
        }
        return hasNext;
    }

    /**
     * Moves this scan and another one, which both stand at an element, on to the first hash that both have. Returns
     * false if there is none.
     */
    public boolean meet(SortedElements other) {
        int mine = offset;
        int theirs = other.offset;
        while (mine < end && theirs < other.end) {
            long hash = EntryBytes.longAt(array, mine);
            long otherHash = EntryBytes.longAt(other.array, theirs);
            if (hash == otherHash) {
                nextOffset = mine;
                other.nextOffset = theirs;
                return next() && other.next();
            }
            // No processor can predict which of the two is behind. So a mask tells it: the borrow of a subtraction.
            int isBehind = (int) (((~hash & otherHash) | (~(hash ^ otherHash) & (hash - otherHash))) >> 63);
            mine += bytesAt(mine) & isBehind;
            theirs += other.bytesAt(theirs) & ~isBehind;
        }
        return false;
    }

    private int bytesAt(int element) {
        int both = EntryBytes.intAt(array, element + SIZES);
        int endBytes = both >> 31 & Long.BYTES;
        return NAME + (both >>> Short.SIZE & NAME_SIZE_MAX) + (both & SIZE_MAX) + endBytes + versionsBytes;
    }

    public byte[] array() {
        return array;
    }

    public long hash() {
        return EntryBytes.longAt(array, offset);
    }

    public int nameOffset() {
        return offset + NAME;
    }

    public int nameSize() {
        return sizes >>> Short.SIZE & NAME_SIZE_MAX;
    }

    public int valueOffset() {
        return nameOffset() + nameSize();
    }

    public int valueSize() {
        return sizes & SIZE_MAX;
    }

    /** Where the element begins; behind the last, where they end. */
    int offset() {
        return offset;
    }

    long versionsHash() {
        return EntryBytes.longAt(array, nextOffset - Long.BYTES);
    }

    int compareTo(Key member) {
        int order = Long.compareUnsigned(hash(), MemberKeys.hash(member));
        return order != 0
                ? order
                : Arrays.compareUnsigned(
                        array,
                        nameOffset(),
                        valueOffset(),
                        member.bytes(),
                        MemberKeys.memberOffset(member),
                        member.size());
    }
}
