package io.ringtail.server.command.data;

import io.ringtail.server.command.CommandException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how many different elements it was given, in Redis' own bytes (Flajolet and others, 2007; the estimator is
 * from Ertl, "New cardinality estimation algorithms for HyperLogLog sketches", 2017).
 *
 * <pre>
 *   "HYLL" · 0 dense, 1 sparse · unused (3) · cached count (8, little endian; the top bit says that it is stale)
 *   dense    16,384 registers of 6 bits, the low bits first
 *   sparse   runs:  00nnnnnn  n + 1 zeros  |  01nnnnnn n  n + 1 zeros  |  1vvvvvnn  n + 1 times the value v + 1
 * </pre>
 *
 * <p>An object is made for one command and confined to its thread. Elements are added by static functions, in an array
 * of the caller.
 */
final class HyperLogLog {
    static final int REGISTERS = 1 << 14;
    static final int HEADER_SIZE = 16;

    /** The byte and the bit that say that the cached count is stale. */
    static final int STALE_OFFSET = HEADER_SIZE - 1;

    static final int STALE = 0x80;

    /** The result of adding an element that raises no register. */
    static final int UNCHANGED = -1;

    static final CommandException CORRUPT = new CommandException("INVALIDOBJ Corrupted HLL object detected");

    private static final CommandException NOT_ONE =
            new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");

    private static final byte[] EMPTY = {'H', 'Y', 'L', 'L', 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x7F, -1};
    private static final int ENCODING = 4;
    private static final int COUNT_OFFSET = 8;
    private static final int BITS = 6;
    private static final int MASK = (1 << BITS) - 1;
    private static final int DENSE_SIZE = HEADER_SIZE + REGISTERS * BITS / 8;
    private static final long TOP_BITS = 0x8080808080808080L;
    private static final int INDEX_BITS = 14;
    private static final int RANK_BITS = Long.SIZE - INDEX_BITS;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** A register's weight is 2^-value in fixed point, and this is 1. */
    private static final long WEIGHT_UNIT = 1L << Integer.SIZE;

    /** Exceeds any sum of the other weights, so that one sum also counts the zeros. */
    private static final long WEIGHT_OF_ZERO = WEIGHT_UNIT * REGISTERS;

    /** The top bits of eight registers. One element in two billion gets such a value. */
    private static final long UNWEIGHED_BITS = 0x820820820820L;

    private static final long[] PAIR_WEIGHTS = IntStream.range(0, 1 << 2 * BITS)
            .mapToLong(pair -> weightOf(pair & MASK) + weightOf(pair >>> BITS))
            .toArray();

    @FunctionalInterface
    interface Runs {
        void run(int firstIndex, int count, int value);
    }

    private final long sparseBytesMax;
    private byte[] bytes;

    /** @param stored becomes this one's own; null for a new one */
    HyperLogLog(byte @Nullable [] stored, long sparseBytesMax) {
        this.sparseBytesMax = Math.min(sparseBytesMax, DENSE_SIZE);
        bytes = stored == null ? EMPTY.clone() : stored;
        boolean ignored = checkIsDense(bytes, 0, bytes.length);
    }

    /** Checks the header of a value of {@code size} bytes. Only the header has to be in the array. */
    static boolean checkIsDense(byte[] array, int offset, int size) {
        if (size < HEADER_SIZE
                || !Arrays.equals(array, offset, offset + ENCODING, EMPTY, 0, ENCODING)
                || (array[offset + ENCODING] == 0 ? size != DENSE_SIZE : array[offset + ENCODING] != 1)) {
            throw NOT_ONE;
        }
        return array[offset + ENCODING] == 0;
    }

    byte[] bytes() {
        return bytes;
    }

    boolean isDense() {
        return bytes[ENCODING] == 0;
    }

    static void markStale(byte[] bytes) {
        bytes[STALE_OFFSET] |= (byte) STALE;
    }

    /** See {@link HyperLogLogSiblings}. */
    long origin() {
        return (long) LONG.get(bytes, COUNT_OFFSET) & Long.MAX_VALUE;
    }

    /** Overwrites the cached count. The caller marks the count as stale afterwards. */
    static void putOrigin(byte[] bytes, long origin) {
        LONG.set(bytes, COUNT_OFFSET, origin);
    }

    // ---- adding

    /** Bytes of an array in which elements can be added to a value of this size. */
    static int capacityFor(int size) {
        return Math.max(size, DENSE_SIZE) + SparseRegisters.GROWTH_BYTES_MAX;
    }

    /** Writes a value without elements, and returns its size. */
    static int putEmpty(byte[] bytes) {
        System.arraycopy(EMPTY, 0, bytes, 0, EMPTY.length);
        return EMPTY.length;
    }

    /** Adds the element with this hash to the value in an array. Returns its new size, or {@link #UNCHANGED}. */
    static int add(byte[] bytes, int size, long hash, long sparseBytesMax) {
        int index = index(hash);
        if (bytes[ENCODING] != 0) {
            int after = SparseRegisters.raise(bytes, size, index, rank(hash), Math.min(sparseBytesMax, DENSE_SIZE));
            if (after != SparseRegisters.TOO_LARGE) {
                return after;
            }
            HyperLogLog counter = new HyperLogLog(Arrays.copyOf(bytes, size), sparseBytesMax);
            counter.fill(counter.registers(), true);
            System.arraycopy(counter.bytes, 0, bytes, 0, DENSE_SIZE);
        }
        return raiseInWindow(bytes, windowOffset(index), index, rank(hash)) ? DENSE_SIZE : UNCHANGED;
    }

    /** The register of an element. */
    static int index(long hash) {
        return (int) (hash & (REGISTERS - 1));
    }

    /** The value that an element raises its register to. */
    static int rank(long hash) {
        return Math.min(RANK_BITS, Long.numberOfTrailingZeros(hash >>> INDEX_BITS)) + 1;
    }

    /** Austin Appleby's MurmurHash64A, with Redis' seed. */
    static long hash(byte[] array, int offset, int size) {
        long factor = 0xC6A4A7935BD1E995L;
        long hash = 0xADC83B19L ^ (size * factor);
        int at = offset;
        int end = offset + size;
        for (; end - at >= Long.BYTES; at += Long.BYTES) {
            hash = (hash ^ (fold((long) LONG.get(array, at) * factor) * factor)) * factor;
        }
        for (int shift = 0; at < end; shift += Byte.SIZE) {
            hash ^= (array[at++] & 0xFFL) << shift;
        }
        return fold(fold(size % Long.BYTES == 0 ? hash : hash * factor) * factor);
    }

    private static long fold(long value) {
        return value ^ value >>> 47;
    }

    // ---- registers

    /** Where the <i>window</i> of a register begins: two bytes of the dense form that hold its bits. */
    static int windowOffset(int index) {
        return Math.min(HEADER_SIZE + index * BITS / 8, DENSE_SIZE - 2);
    }

    /** Where the word of the dense form begins whose last six bytes are eight registers from an index on. */
    private static int wordOffset(int index) {
        return HEADER_SIZE + index * BITS / 8 - Short.BYTES;
    }

    private static int shiftInWindow(int index) {
        return index * BITS - (windowOffset(index) - HEADER_SIZE) * 8;
    }

    private static int getInWindow(byte[] array, int at, int index) {
        return ((array[at] & 0xFF) | array[at + 1] << 8) >> shiftInWindow(index) & MASK;
    }

    /** Raises a register whose window is at {@code array[at]}. Returns whether it has changed. */
    static boolean raiseInWindow(byte[] array, int at, int index, int value) {
        int old = getInWindow(array, at, index);
        if (old >= value) {
            return false;
        }
        int flipped = (old ^ value) << shiftInWindow(index);
        array[at] ^= (byte) flipped;
        array[at + 1] ^= (byte) (flipped >> 8);
        return true;
    }

    /** Of the sparse form. */
    void eachRun(Runs taker) {
        int index = 0;
        for (int at = HEADER_SIZE; at < bytes.length; at += SparseRegisters.runSize(bytes[at])) {
            int count = SparseRegisters.count(bytes, at, bytes.length);
            if (index + count > REGISTERS) {
                throw CORRUPT;
            }
            taker.run(index, count, SparseRegisters.value(bytes[at]));
            index += count;
        }
        if (index != REGISTERS) {
            throw CORRUPT;
        }
    }

    byte[] registers() {
        byte[] registers = new byte[REGISTERS];
        raise(registers);
        return registers;
    }

    /** Raises each of the given registers to this one's. */
    void raise(byte[] registers) {
        if (isDense()) {
            for (int i = 0; i < REGISTERS; i += Long.BYTES) {
                long own = spreadToBytes((long) LONG.get(bytes, wordOffset(i)) >>> Short.SIZE);
                long other = (long) LONG.get(registers, i);
                // The top bit of a byte outlives the subtraction if this one's register is not the smaller.
                long isGreater = ((((own | TOP_BITS) - other) & TOP_BITS) >>> 7) * MASK;
                LONG.set(registers, i, (own & isGreater) | (other & ~isGreater));
            }
            return;
        }
        eachRun((first, count, value) -> {
            for (int i = first; value > 0 && i < first + count; i++) {
                registers[i] = (byte) Math.max(registers[i], value);
            }
        });
    }

    /** Gives each of eight registers a byte. {@link Long#expand} is far slower on many processors. */
    private static long spreadToBytes(long packed) {
        long halves = (packed & 0x0000000000FFFFFFL) | (packed & 0x0000FFFFFF000000L) << 8;
        long pairs = (halves & 0x00000FFF00000FFFL) | (halves & 0x00FFF00000FFF000L) << 4;
        return (pairs & 0x003F003F003F003FL) | (pairs & 0x0FC00FC00FC00FC0L) << 2;
    }

    /** Takes the given registers, in the sparse form if that is allowed and small enough. */
    void fill(byte[] registers, boolean dense) {
        byte[] sparse = dense ? null : sparse(registers);
        if (sparse != null) {
            bytes = sparse;
            return;
        }
        bytes = Arrays.copyOf(bytes, DENSE_SIZE);
        bytes[ENCODING] = 0;
        // Each word begins with the last two bytes of the one before.
        long word = (long) LONG.get(bytes, HEADER_SIZE - Long.BYTES);
        for (int i = 0; i < REGISTERS; i += Long.BYTES) {
            word = packBytes((long) LONG.get(registers, i)) << Short.SIZE | word >>> Long.SIZE - Short.SIZE;
            LONG.set(bytes, wordOffset(i), word);
        }
    }

    /** The inverse of {@link #spreadToBytes}. */
    private static long packBytes(long spread) {
        long pairs = (spread & 0x003F003F003F003FL) | (spread & 0x3F003F003F003F00L) >>> 2;
        long halves = (pairs & 0x00000FFF00000FFFL) | (pairs & 0x0FFF00000FFF0000L) >>> 4;
        return (halves & 0x0000000000FFFFFFL) | (halves & 0x00FFFFFF00000000L) >>> 8;
    }

    private byte @Nullable [] sparse(byte[] registers) {
        byte[] out = Arrays.copyOf(bytes, capacityFor(0));
        int size = HEADER_SIZE;
        int index = 0;
        while (index < REGISTERS && size <= sparseBytesMax && registers[index] <= SparseRegisters.VALUE_MAX) {
            int value = registers[index];
            int end = value == 0 ? REGISTERS : Math.min(REGISTERS, index + SparseRegisters.REPEATED_MAX);
            int count = Arrays.mismatch(registers, index, end, registers, index + 1, end) + 1;
            size = SparseRegisters.put(out, size, count, value);
            index += count;
        }
        return index == REGISTERS && size <= sparseBytesMax ? Arrays.copyOf(out, size) : null;
    }

    /** How Redis names a run. */
    static String describe(int count, int value) {
        return value > 0 ? "v:" + value + "," + count : (count > SparseRegisters.SHORT_ZEROS_MAX ? "Z:" : "z:") + count;
    }

    // ---- the estimate

    long estimate() {
        if (isDense()) {
            return estimateDense(bytes, 0);
        }
        int[] ofValue = new int[MASK + 1];
        eachRun((_, count, value) -> ofValue[value] += count);
        return estimate(ofValue);
    }

    /** Sums two registers at a time. No bit is lost, so the result is that of counting the values. */
    static long estimateDense(byte[] array, int offset) {
        long weights = 0;
        long all = 0;
        for (int at = offset + wordOffset(0); at <= offset + DENSE_SIZE - Long.BYTES; at += BITS) {
            long eight = (long) LONG.get(array, at) >>> Short.SIZE;
            all |= eight;
            weights += weightOfPair(eight, 0) + weightOfPair(eight, 2);
            weights += weightOfPair(eight, 4) + weightOfPair(eight, 6);
        }
        if ((all & UNWEIGHED_BITS) != 0) {
            return estimate(new HyperLogLog(Arrays.copyOfRange(array, offset, offset + DENSE_SIZE), 0).registers());
        }
        return estimate((double) (weights % WEIGHT_OF_ZERO) / WEIGHT_UNIT, (int) (weights / WEIGHT_OF_ZERO));
    }

    private static long weightOfPair(long registers, int index) {
        return PAIR_WEIGHTS[(int) (registers >>> index * BITS) & (PAIR_WEIGHTS.length - 1)];
    }

    private static long weightOf(int value) {
        return value == 0 ? WEIGHT_OF_ZERO : WEIGHT_UNIT >>> value;
    }

    static long estimate(byte[] registers) {
        int[] ofValue = new int[MASK + 1];
        for (byte value : registers) {
            ofValue[value]++;
        }
        return estimate(ofValue);
    }

    /** @param ofValue how many registers have each value */
    private static long estimate(int[] ofValue) {
        double sum = REGISTERS * tau(1 - (double) ofValue[RANK_BITS + 1] / REGISTERS);
        for (int value = RANK_BITS; value > 0; value--) {
            sum = (sum + ofValue[value]) / 2;
        }
        return estimate(sum, ofValue[0]);
    }

    /** @param powers the sum of 2^-value over the registers that are not 0 */
    private static long estimate(double powers, int zeroCount) {
        double sum = powers + REGISTERS * sigma((double) zeroCount / REGISTERS);
        return Math.round(0.5 / Math.log(2) * REGISTERS * REGISTERS / sum);
    }

    /** x + Σ x^(2^k) 2^(k-1): corrects for the registers that are still 0. */
    private static double sigma(double x) {
        double sum = x;
        double power = x;
        for (int k = 1; k <= Long.SIZE && power != 0; k++) {
            power *= power;
            sum += Math.scalb(power, k - 1);
        }
        return sum;
    }

    /** (1 - x - Σ (1 - x^(2^-k))² 2^-k) / 3: corrects for the registers that are full. */
    private static double tau(double x) {
        double sum = 1 - x;
        double root = x;
        for (int k = 1; k <= Long.SIZE && root != 1; k++) {
            root = Math.sqrt(root);
            sum -= Math.scalb((1 - root) * (1 - root), -k);
        }
        return sum / 3;
    }
}
