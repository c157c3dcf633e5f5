package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import java.util.Arrays;
import java.util.OptionalLong;
import net.openhft.hashing.LongHashFunction;

/**
 * A scan over all elements of a set or a hash that stand side by side in one array, in the order of their hashes. It
 * begins before the first. Confined to one thread.
 *
 * <pre>
 *   element   hash of the name (8) · size of the name (2) · size of the value (2) · name · value · [ versions (8) ]
 * </pre>
 *
 * The hash of an element's versions is there only on a node with peers, which compares digests with them.
 */
public final class SortedElements {
    private static final LongHashFunction XXH64 = LongHashFunction.xx();
    private static final int SIZES = 8;
    private static final int NAME = 12;
    private static final int SIZE_MAX = 0xFFFF;

    private final byte[] array;
    private final int end;
    private final int count;
    private final OptionalLong digest;
    private final int versionsBytes;

    private int offset;
    private int nextOffset;
    private int sizes;

    SortedElements(byte[] array, int offset, int size, int count, OptionalLong digest) {
        this.array = array;
        this.nextOffset = offset;
        this.end = offset + size;
        this.count = count;
        this.digest = digest;
        this.versionsBytes = digest.isPresent() ? Long.BYTES : 0;
    }

    /** Whether an element is simple enough to be packed. */
    static boolean takes(Key member, Record live) {
        return !live.hasEnds() && MemberKeys.memberSize(member) <= SIZE_MAX && live.valueSize() <= SIZE_MAX;
    }

    /** Returns what the element adds to the digest. */
    static long hashOfVersions(Key member, Record element) {
        if (!element.isCausal()) {
            return XXH64.hashLongs(new long[] {MemberKeys.hash(member), element.hlc(), element.actor()});
        }
        byte[] versions = new byte[element.size()];
        return XXH64.hashLong(
                MemberKeys.hash(member) ^ XXH64.hashBytes(versions, 0, element.encodeVersions(versions, 0)));
    }

    /** Writes all of an element but the hash of its versions. */
    static void add(EntryBytes out, Key member, Record live) {
        int nameSize = MemberKeys.memberSize(member);
        out.addLong(MemberKeys.hash(member)).addInt(nameSize << Short.SIZE | live.valueSize());
        out.add(member.bytes(), MemberKeys.memberOffset(member), nameSize);
        out.add(live.valueArray(), live.valueOffset(), live.valueSize());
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
        nextOffset = offset + NAME + nameSize() + valueSize() + versionsBytes;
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
        return NAME + (both >>> Short.SIZE) + (both & SIZE_MAX) + versionsBytes;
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
        return sizes >>> Short.SIZE;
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
