package io.ringtail.engine.sstable;

import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;

/**
 * The layout of a block's raw bytes, and search in it. Pure functions.
 *
 * <pre>
 *   entry count (4) · token of each entry (8 each) · offset of each entry (2 each, or 4 when the block exceeds 65,535 bytes)
 *   entries: varint size of the rest of the key · rest of the key (what follows its token) · encoded record
 * </pre>
 *
 * An entry ends where the next begins, the last one with the block. The tokens stand together so that a search reads
 * two or three cache lines of plain longs and compares bytes only once, whatever the keys' length. They could be
 * computed from the keys instead; storing them costs about six bytes an entry after compression. Keys are not
 * prefix-compressed, because compression of the block finds most of what repeats.
 */
final class Block {
    /** From this raw size on offsets take four bytes. */
    static final int WIDE_FROM = 1 << 16;

    static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

    /** A smaller record is copied whole, whatever part of it is wanted. */
    private static final int CUT_FROM_BYTES = 1024;

    private Block() {}

    static int count(byte[] block) {
        return (int) INT.get(block, 0);
    }

    static long token(byte[] block, int index) {
        return (long) LONG.get(block, 4 + (index << 3));
    }

    /** Where entry {@code index} begins; for {@code index == count} the block's end. */
    static int entryOffset(byte[] block, int size, int count, int index) {
        if (index == count) {
            return size;
        }
        int offsets = 4 + (count << 3);
        return size >= WIDE_FROM
                ? (int) INT.get(block, offsets + (index << 2))
                : (short) SHORT.get(block, offsets + (index << 1)) & 0xFFFF;
    }

    /** The index of the entry with {@code key}, or -1. */
    static int find(byte[] block, int size, Key key) {
        int count = count(block);
        long token = key.token();
        int first = lowerBound(block, count, token);
        if (first == count || token(block, first) != token) {
            return -1;
        }
        if (first + 1 == count || token(block, first + 1) != token) {
            return compareRest(block, entryOffset(block, size, count, first), key) == 0 ? first : -1;
        }
        int low = first;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = token(block, middle) != token
                    ? 1
                    : compareRest(block, entryOffset(block, size, count, middle), key);
            if (order < 0) {
                low = middle + 1;
            } else if (order > 0) {
                high = middle - 1;
            } else {
                return middle;
            }
        }
        return -1;
    }

    /** The index of the first entry whose token is at least {@code token}, or the count. */
    static int lowerBound(byte[] block, int count, long token) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Long.compareUnsigned(token(block, middle), token) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static int compareRest(byte[] block, int entryOffset, Key key) {
        int restSize = Varints.read(block, entryOffset);
        int rest = entryOffset + Varints.size(restSize);
        return Arrays.compareUnsigned(block, rest, rest + restSize, key.bytes(), Key.DATABASE_OFFSET, key.size());
    }

    /** Where the record of the entry at {@code entryOffset} begins. */
    static int recordOffset(byte[] block, int entryOffset) {
        int restSize = Varints.read(block, entryOffset);
        return entryOffset + Varints.size(restSize) + restSize;
    }

    /** Bytes of the header of a last-write-wins record with these flags. */
    static int registerHeaderSize(byte flags) {
        return 2 + ((flags & Record.FLAG_VALUE) != 0 ? 16 : 0) + ((flags & Record.FLAG_EXPIRY) != 0 ? 24 : 0);
    }

    /** Bytes of a record's header if only that and a part of the value are copied; 0 if the record is copied whole. */
    static int cutHeaderSize(byte kind, byte flags, int size, ValuePart part) {
        return part != ValuePart.ALL && size >= CUT_FROM_BYTES && kind == Record.KIND_REGISTER
                ? registerHeaderSize(flags)
                : 0;
    }

    /** Copies the record in {@code block[offset, offset + size)} into its own array, with at least a part. */
    static void copyRecord(byte[] block, int offset, int size, Record into, ValuePart part) {
        Objects.checkFromIndexSize(offset, size, block.length);
        int headerSize = size < 2 ? 0 : cutHeaderSize(block[offset], block[offset + 1], size, part);
        int from = headerSize == 0 ? 0 : part.start(size - headerSize);
        int copied = headerSize == 0 ? size : part.end(size - headerSize) - from;
        byte[] array = into.ownArray(headerSize + copied);
        System.arraycopy(block, offset, array, 0, headerSize);
        System.arraycopy(block, offset + headerSize + from, array, headerSize, copied);
        wrapCopy(array, headerSize + copied, from, size, into);
    }

    /** Has a record be the copy in its own array, whose value begins with byte {@code from} of the whole value. */
    static void wrapCopy(byte[] array, int size, int from, int wholeSize, Record into) {
        if (size > 0 && array[0] == Record.KIND_ELEMENTS) {
            // The block's checksum vouches for the elements. In an array of their own they need no decoding.
            into.wrapOwn(array, 0, size);
        } else {
            into.wrapPart(array, 0, size, from, wholeSize);
        }
    }
}
