package io.ringtail.server.command.data;

import static io.ringtail.server.command.data.HyperLogLog.HEADER_SIZE;

/**
 * Changes one register of a sparse {@link HyperLogLog} in place. Several sequences of runs can stand for the same
 * registers; this class chooses the one that Redis chooses. Pure functions.
 */
final class SparseRegisters {
    /** The result of a change that the sparse form cannot hold. */
    static final int TOO_LARGE = -2;

    /** A run of two bytes becomes at most three runs of five bytes. */
    static final int GROWTH_BYTES_MAX = 3;

    static final int SHORT_ZEROS_MAX = 64;
    static final int REPEATED_MAX = 4;
    static final int VALUE_MAX = 32;

    /** So many steps are spent on joining runs around a change. */
    private static final int JOINING_STEPS = 5;

    private SparseRegisters() {}

    /**
     * Raises a register. The array has room for {@link #GROWTH_BYTES_MAX} more bytes.
     *
     * @return the new size, {@link HyperLogLog#UNCHANGED} or {@link #TOO_LARGE}
     */
    static int raise(byte[] bytes, int size, int index, int value, long sizeMax) {
        if (value > VALUE_MAX) {
            return TOO_LARGE;
        }
        int previous = HEADER_SIZE;
        int first = 0;
        for (int at = HEADER_SIZE; at < size; at += runSize(bytes[at])) {
            int count = count(bytes, at, size);
            if (index < first + count) {
                if (value(bytes[at]) >= value) {
                    return HyperLogLog.UNCHANGED;
                }
                int split = split(bytes, size, at, index - first, first + count - index - 1, value, sizeMax);
                return split == TOO_LARGE ? TOO_LARGE : join(bytes, split, previous);
            }
            first += count;
            previous = at;
        }
        throw HyperLogLog.CORRUPT;
    }

    /** Replaces the run at an offset by the registers before the raised one, the raised one, and those after it. */
    private static int split(byte[] bytes, int size, int at, int before, int after, int value, long sizeMax) {
        int old = value(bytes[at]);
        int end = at + runSize(bytes[at]);
        int growth = encodedSize(before, old) + 1 + encodedSize(after, old) - (end - at);
        if (growth > 0 && size + growth > sizeMax) {
            return TOO_LARGE;
        }
        System.arraycopy(bytes, end, bytes, end + growth, size - end);
        int ignored = put(bytes, put(bytes, put(bytes, at, before, old), 1, value), after, old);
        return size + growth;
    }

    /** Joins neighboring runs of one value, from an offset on. Returns the new size. */
    private static int join(byte[] bytes, int sizeBefore, int from) {
        int size = sizeBefore;
        int at = from;
        for (int step = 0; step < JOINING_STEPS && at + 1 < size; step++) {
            int value = value(bytes[at]);
            boolean areEqual = value > 0 && value == value(bytes[at + 1]);
            int count = areEqual ? count(bytes, at, size) + count(bytes, at + 1, size) : 0;
            if (areEqual && count <= REPEATED_MAX) {
                int next = put(bytes, at, count, value);
                System.arraycopy(bytes, next + 1, bytes, next, --size - next);
            } else {
                at += runSize(bytes[at]);
            }
        }
        return size;
    }

    /** Bytes of the run that begins with this byte. */
    static int runSize(byte code) {
        return code >= 0x40 ? 2 : 1;
    }

    /** The value of the registers of the run that begins with this byte. */
    static int value(byte code) {
        return code < 0 ? (code >> 2 & 0x1F) + 1 : 0;
    }

    /** How many registers the run at an offset has. */
    static int count(byte[] bytes, int at, int size) {
        int code = bytes[at];
        if (code < 0x40) {
            return (code & (code < 0 ? 3 : 0x3F)) + 1;
        }
        if (at + 1 == size) {
            throw HyperLogLog.CORRUPT;
        }
        return ((code & 0x3F) << 8 | (bytes[at + 1] & 0xFF)) + 1;
    }

    private static int encodedSize(int count, int value) {
        return value == 0 && count > SHORT_ZEROS_MAX ? 2 : Math.min(count, 1);
    }

    /** Writes a run, unless it has no registers. Returns the offset behind it. */
    static int put(byte[] bytes, int at, int count, int value) {
        int more = count - 1;
        if (value == 0 && count > SHORT_ZEROS_MAX) {
            bytes[at] = (byte) (0x40 | more >> 8);
            bytes[at + 1] = (byte) more;
        } else if (count > 0) {
            bytes[at] = (byte) (value == 0 ? more : 0x80 | (value - 1) << 2 | more);
        }
        return at + encodedSize(count, value);
    }
}
