package io.ringtail.engine.record;

import static io.ringtail.engine.record.Numbers.putVarint;
import static io.ringtail.engine.record.Numbers.varintSize;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Delta encoding: the bytes of one encoded record, the <i>target</i>, as runs that are copied from another, the
 * <i>base</i>, with literal bytes between them.
 *
 * <pre>
 *   difference = run …
 *   run        = varint size · literal bytes · varint size of the copy · [ varint shift ]
 * </pre>
 *
 * The shift is the offset of the copy in the base minus its offset in the target, in zigzag form. A copy of size 0 has
 * no shift.
 *
 * <p>An instance is room for encoding, and is confined to one thread. Results depend on the arguments alone. Nothing is
 * allocated, and the time is linear in the sizes.
 *
 * <p>Most changes replace a few bytes, or insert or remove one stretch. So the encoder first compares records of one
 * size in place. Then it tries the shift of the last copy and the shift that aligns the ends. Only if these give no
 * long copy does it index the base, as rsync does.
 */
public final class Difference {
    /** The largest base and the largest target. */
    public static final int RECORD_BYTES_MAX = 4096;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /** Three varints of two bytes. */
    private static final int RUN_OVERHEAD_MAX = 6;

    /** A longer difference of two records of one size may come from bytes that have moved. */
    private static final int OVERWRITTEN_BYTES_MAX = 64;

    /** For a shorter copy, other shifts are tried too. */
    private static final int LONG_COPY_BYTES = 32;

    private static final int SHORT_LITERAL_BYTES = 40;

    /** Shares no factor with the stride, so that any longer copy is met. A copy is then extended backwards. */
    private static final int LONG_LITERAL_STEP = 5;

    private static final int HASHED_BYTES = 2 * Long.BYTES;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
    private static final int INDEX_STRIDE = 16;
    private static final int INDEX_BITS = 9;

    /** Offsets in the base, by the hash of the two words there. */
    private final short[] index = new short[1 << INDEX_BITS];

    private final byte[] bytes = new byte[RECORD_BYTES_MAX];
    private boolean isIndexed;

    /** Begins with what {@link #encode} has made last. */
    public byte[] bytes() {
        return bytes;
    }

    /**
     * Encodes the first {@code size} bytes of the target against the first {@code baseSize} bytes of the base.
     *
     * @return the size of the difference; -1 if it might exceed {@code sizeMax}, or a record is too large
     */
    public int encode(byte[] base, int baseSize, byte[] target, int size, int sizeMax) {
        if (baseSize > RECORD_BYTES_MAX || size > RECORD_BYTES_MAX) {
            return -1;
        }
        int limit = Math.min(sizeMax, bytes.length) - RUN_OVERHEAD_MAX;
        int overwritten = size == baseSize ? encodeOverwritten(base, target, size, limit) : -1;
        int encoded = overwritten >= 0 ? overwritten : encodeShifted(base, baseSize, target, size, limit);
        if (Witnesses.ARE_ON && encoded >= 0) {
            witness(base, baseSize, encoded, Arrays.copyOf(target, size));
        }
        return encoded;
    }

    private void witness(byte[] base, int baseSize, int encodedSize, byte[] target) {
        byte[] applied = new byte[RECORD_BYTES_MAX];
        int size = Math.max(0, apply(base, baseSize, bytes, 0, encodedSize, applied));
        Shortcut.HEADER_DIFFERENCE.compareBytes(applied, size, target);
    }

    /** Compares word by word, and gives up with -1 when more than a few bytes differ. */
    private int encodeOverwritten(byte[] base, byte[] target, int size, int limit) {
        if (size < Long.BYTES) {
            return -1;
        }
        int sizeMax = Math.min(limit, OVERWRITTEN_BYTES_MAX);
        int written = 0;
        int literal = 0;
        int literalEnd = 0;
        for (int at = 0; at < size; at += Long.BYTES) {
            // The last word overlaps the one before it.
            int word = Math.min(at, size - Long.BYTES);
            long differing =
                    ((long) LONG.get(base, word) ^ (long) LONG.get(target, word)) >>> (Byte.SIZE * (at - word));
            if (differing == 0) {
                continue;
            }
            int first = at + Long.numberOfTrailingZeros(differing) / Byte.SIZE;
            if (first - literalEnd >= Integer.BYTES) {
                written = putUnshiftedRun(written, target, literal, literalEnd, first);
                literal = first;
            }
            literalEnd = at + Long.BYTES - Long.numberOfLeadingZeros(differing) / Byte.SIZE;
            if (written + literalEnd - literal > sizeMax) {
                return -1;
            }
        }
        return sizeMax < 0 ? -1 : putUnshiftedRun(written, target, literal, literalEnd, size);
    }

    private int putUnshiftedRun(int offset, byte[] target, int literal, int literalEnd, int end) {
        int at = putVarint(bytes, putLiteral(offset, target, literal, literalEnd), end - literalEnd);
        return end == literalEnd ? at : putVarint(bytes, at, 0);
    }

    private int encodeShifted(byte[] base, int baseSize, byte[] target, int size, int limit) {
        int written = 0;
        int literal = 0;
        int shift = 0;
        int longCopyEnd = 0;
        isIndexed = false;
        int at = 0;
        while (at <= size - Long.BYTES && written + at - literal <= limit) {
            // Far from the last copy, entries of one size resemble each other at any multiple of that size.
            boolean isAstray = at - longCopyEnd >= HASHED_BYTES;
            int best = shift;
            int equal = equalSize(base, baseSize, target, size, at, shift);
            int equalToEnd =
                    equal >= LONG_COPY_BYTES ? 0 : equalSize(base, baseSize, target, size, at, baseSize - size);
            if (equalToEnd > equal) {
                best = baseSize - size;
                equal = equalToEnd;
            }
            if (equal < LONG_COPY_BYTES && isAstray && at <= size - HASHED_BYTES) {
                int found = findShift(base, baseSize, target, at);
                int equalThere = equalSize(base, baseSize, target, size, at, found);
                best = equalThere > equal ? found : best;
                equal = Math.max(equal, equalThere);
            }
            if (equal < (isAstray ? HASHED_BYTES : Long.BYTES)) {
                at += at - literal < SHORT_LITERAL_BYTES ? 1 : LONG_LITERAL_STEP;
                continue;
            }
            shift = best;
            int start = at;
            while (start > literal && start + shift > 0 && target[start - 1] == base[start - 1 + shift]) {
                start--;
            }
            at += equal;
            longCopyEnd = equal >= HASHED_BYTES ? at : longCopyEnd;
            written = putVarint(bytes, putLiteral(written, target, literal, start), at - start);
            written = putVarint(bytes, written, (shift << 1) ^ (shift >> 31));
            literal = at;
        }
        if (literal == size) {
            return written;
        }
        return written + size - literal > limit ? -1 : putVarint(bytes, putLiteral(written, target, literal, size), 0);
    }

    /** How many bytes of the target could be copied with a shift; 0 if the first eight bytes differ. */
    private static int equalSize(byte[] base, int baseSize, byte[] target, int size, int at, int shift) {
        int from = at + shift;
        if (from < 0 || from > baseSize - Long.BYTES || (long) LONG.get(base, from) != (long) LONG.get(target, at)) {
            return 0;
        }
        int equal = Arrays.mismatch(target, at, size, base, from, baseSize);
        return equal < 0 ? size - at : equal;
    }

    /** A shift that may suit the bytes at an offset of the target. */
    private int findShift(byte[] base, int baseSize, byte[] target, int at) {
        if (!isIndexed) {
            index(base, baseSize);
            isIndexed = true;
        }
        return index[hash(target, at)] - at;
    }

    private void index(byte[] base, int baseSize) {
        Arrays.fill(index, (short) 0);
        for (int at = 0; at <= baseSize - HASHED_BYTES; at += INDEX_STRIDE) {
            index[hash(base, at)] = (short) at;
        }
    }

    private static int hash(byte[] source, int at) {
        long words = (long) LONG.get(source, at) * GOLDEN_RATIO + (long) LONG.get(source, at + Long.BYTES);
        return (int) ((words * GOLDEN_RATIO) >>> (Long.SIZE - INDEX_BITS));
    }

    private int putLiteral(int offset, byte[] target, int from, int to) {
        int at = putVarint(bytes, offset, to - from);
        System.arraycopy(target, from, bytes, at, to - from);
        return at + to - from;
    }

    /**
     * Writes the target of the difference in {@code source[from, to)} to the start of an array.
     *
     * @param into has room for {@link #RECORD_BYTES_MAX} bytes, and is not the base
     * @return the size of the target; -1 if the bytes are no difference from a base of that size
     */
    public static int apply(byte[] base, int baseSize, byte[] source, int from, int to, byte[] into) {
        int size = 0;
        int at = from;
        while (at < to) {
            int literal = varint(source, at, to);
            at += varintSize(literal);
            if (literal < 0 || literal > to - at || literal > RECORD_BYTES_MAX - size) {
                return -1;
            }
            System.arraycopy(source, at, into, size, literal);
            size += literal;
            at += literal;
            int copied = varint(source, at, to);
            at += varintSize(copied);
            if (copied < 0 || copied > RECORD_BYTES_MAX - size) {
                return -1;
            }
            if (copied > 0) {
                int zigzag = varint(source, at, to);
                at += varintSize(zigzag);
                int start = size + ((zigzag >>> 1) ^ -(zigzag & 1));
                if (zigzag < 0 || start < 0 || start > baseSize - copied) {
                    return -1;
                }
                System.arraycopy(base, start, into, size, copied);
                size += copied;
            }
        }
        return size;
    }

    /** Returns -1 unless a varint of one or two bytes stands there in its shortest form. */
    private static int varint(byte[] source, int at, int end) {
        if (at >= end) {
            return -1;
        }
        if (source[at] >= 0) {
            return source[at];
        }
        return at + 1 < end && source[at + 1] > 0 ? (source[at] & 0x7F) | source[at + 1] << 7 : -1;
    }
}
