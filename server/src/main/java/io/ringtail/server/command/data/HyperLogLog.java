package io.ringtail.server.command.data;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.server.command.CommandException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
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
 * <p>Made for one command; confined to its thread.
 */
final class HyperLogLog {
    static final int REGISTERS = 1 << 14;

    private static final CommandException NOT_ONE =
            new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");
    private static final CommandException CORRUPT = new CommandException("INVALIDOBJ Corrupted HLL object detected");

    private static final byte[] EMPTY = {'H', 'Y', 'L', 'L', 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x7F, -1};
    private static final int ENCODING = 4;
    private static final int HEADER_SIZE = 16;
    private static final int BITS = 6;
    private static final int MASK = (1 << BITS) - 1;
    private static final int DENSE_SIZE = HEADER_SIZE + REGISTERS * BITS / 8;
    private static final int INDEX_BITS = 14;
    private static final int RANK_BITS = Long.SIZE - INDEX_BITS;
    private static final int SHORT_ZEROS_MAX = 64;
    private static final int REPEATED_MAX = 4;
    private static final int SPARSE_VALUE_MAX = 32;

    @FunctionalInterface
    interface Runs {
        void run(int firstIndex, int count, int value);
    }

    private final long sparseBytesMax;
    private byte[] bytes;

    /** The registers of the sparse form while elements are added. */
    private byte @Nullable [] unpacked;

    /** @param stored becomes this one's own; null for a new one */
    HyperLogLog(byte @Nullable [] stored, long sparseBytesMax) {
        this.sparseBytesMax = Math.min(sparseBytesMax, DENSE_SIZE);
        bytes = stored == null ? EMPTY.clone() : stored;
        if (bytes.length < HEADER_SIZE
                || !Arrays.equals(bytes, 0, ENCODING, EMPTY, 0, ENCODING)
                || (isDense() ? bytes.length != DENSE_SIZE : bytes[ENCODING] != 1)) {
            throw NOT_ONE;
        }
    }

    byte[] bytes() {
        if (unpacked != null) {
            fill(unpacked, false);
        }
        return bytes;
    }

    boolean isDense() {
        return bytes[ENCODING] == 0;
    }

    void markStale() {
        bytes[HEADER_SIZE - 1] |= Byte.MIN_VALUE;
    }

    /** Returns whether a register has changed. */
    boolean add(byte[] element, int offset, int size) {
        long hash = hash(element, offset, size);
        int index = (int) (hash & (REGISTERS - 1));
        int value = Math.min(RANK_BITS, Long.numberOfTrailingZeros(hash >>> INDEX_BITS)) + 1;
        byte[] sparse = isDense() || unpacked != null ? unpacked : registers();
        unpacked = sparse;
        if ((sparse == null ? get(index) : sparse[index]) >= value) {
            return false;
        }
        if (sparse == null) {
            set(index, value);
        } else {
            sparse[index] = (byte) value;
        }
        return true;
    }

    /** Austin Appleby's MurmurHash64A, with Redis' seed. */
    private static long hash(byte[] array, int offset, int size) {
        long factor = 0xC6A4A7935BD1E995L;
        ByteBuffer in = ByteBuffer.wrap(array, offset, size).order(ByteOrder.LITTLE_ENDIAN);
        long hash = 0xADC83B19L ^ (size * factor);
        while (in.remaining() >= Long.BYTES) {
            hash = (hash ^ (fold(in.getLong() * factor) * factor)) * factor;
        }
        for (int shift = 0; in.hasRemaining(); shift += Byte.SIZE) {
            hash ^= (in.get() & 0xFFL) << shift;
        }
        return fold(fold(size % Long.BYTES == 0 ? hash : hash * factor) * factor);
    }

    private static long fold(long value) {
        return value ^ value >>> 47;
    }

    // ---- registers

    /** Of the dense form. */
    private int get(int index) {
        int at = HEADER_SIZE + index * BITS / 8;
        return ((bytes[at] & 0xFF) | bytes[Math.min(at + 1, DENSE_SIZE - 1)] << 8) >> (index * BITS % 8) & MASK;
    }

    private void set(int index, int value) {
        int at = HEADER_SIZE + index * BITS / 8;
        int flipped = (get(index) ^ value) << (index * BITS % 8);
        bytes[at] ^= (byte) flipped;
        bytes[Math.min(at + 1, DENSE_SIZE - 1)] ^= (byte) (flipped >> 8);
    }

    /** Of the sparse form. */
    void eachRun(Runs taker) {
        int index = 0;
        int at = HEADER_SIZE;
        while (at < bytes.length) {
            int code = bytes[at++];
            int count = code < 0 ? code & 3 : code & 0x3F;
            if (code >= 0x40) {
                count = at < bytes.length ? count << 8 | (bytes[at++] & 0xFF) : REGISTERS;
            }
            if (index + count >= REGISTERS) {
                throw CORRUPT;
            }
            taker.run(index, count + 1, code < 0 ? (code >> 2 & 0x1F) + 1 : 0);
            index += count + 1;
        }
        if (index != REGISTERS) {
            throw CORRUPT;
        }
    }

    byte[] registers() {
        bytes = bytes();
        byte[] registers = new byte[REGISTERS];
        raise(registers);
        return registers;
    }

    /** Raises each of the given registers to this one's. */
    void raise(byte[] registers) {
        if (isDense()) {
            for (int i = 0; i < REGISTERS; i++) {
                registers[i] = (byte) Math.max(registers[i], get(i));
            }
            return;
        }
        eachRun((first, count, value) -> {
            for (int i = first; value > 0 && i < first + count; i++) {
                registers[i] = (byte) Math.max(registers[i], value);
            }
        });
    }

    /** Takes the given registers, in the sparse form if that is allowed and small enough. */
    void fill(byte[] registers, boolean dense) {
        unpacked = null;
        byte[] sparse = dense ? null : sparse(registers);
        if (sparse != null) {
            bytes = sparse;
            return;
        }
        bytes = Arrays.copyOf(bytes, DENSE_SIZE);
        bytes[ENCODING] = 0;
        for (int i = 0; i < REGISTERS; i++) {
            set(i, registers[i]);
        }
    }

    private byte @Nullable [] sparse(byte[] registers) {
        EntryBytes out = new EntryBytes(bytes.length + 4).add(bytes, 0, HEADER_SIZE);
        int index = 0;
        while (index < REGISTERS && out.size() <= sparseBytesMax && registers[index] <= SPARSE_VALUE_MAX) {
            int value = registers[index];
            int end = value == 0 ? REGISTERS : Math.min(REGISTERS, index + REPEATED_MAX);
            int more = Arrays.mismatch(registers, index, end, registers, index + 1, end);
            if (value > 0) {
                out.addByte(0x80 | (value - 1) << 2 | more);
            } else if (more < SHORT_ZEROS_MAX) {
                out.addByte(more);
            } else {
                out.addByte(0x40 | more >> 8).addByte(more);
            }
            index += more + 1;
        }
        return index == REGISTERS && out.size() <= sparseBytesMax ? out.copy() : null;
    }

    /** How Redis names a run. */
    static String describe(int count, int value) {
        return value > 0 ? "v:" + value + "," + count : (count > SHORT_ZEROS_MAX ? "Z:" : "z:") + count;
    }

    // ---- the estimate

    static long estimate(byte[] registers) {
        int[] ofValue = new int[MASK + 1];
        for (byte value : registers) {
            ofValue[value]++;
        }
        double sum = REGISTERS * tau(1 - (double) ofValue[RANK_BITS + 1] / REGISTERS);
        for (int value = RANK_BITS; value > 0; value--) {
            sum = (sum + ofValue[value]) / 2;
        }
        sum += REGISTERS * sigma((double) ofValue[0] / REGISTERS);
        return Math.round(0.5 / Math.log(2) * REGISTERS * REGISTERS / sum);
    }

    /** x + Σ x^(2^k) 2^(k-1): corrects for the registers that are still 0. */
    private static double sigma(double x) {
        double sum = x;
        double power = x;
        for (int k = 1; k <= Long.SIZE; k++) {
            power *= power;
            sum += Math.scalb(power, k - 1);
        }
        return sum;
    }

    /** (1 - x - Σ (1 - x^(2^-k))² 2^-k) / 3: corrects for the registers that are full. */
    private static double tau(double x) {
        double sum = 1 - x;
        double root = x;
        for (int k = 1; k <= Long.SIZE; k++) {
            root = Math.sqrt(root);
            sum -= Math.scalb((1 - root) * (1 - root), -k);
        }
        return sum / 3;
    }
}
