package io.ringtail.engine.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DifferenceTest {
    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Difference encoder = new Difference();
    private final byte[] into = new byte[Difference.RECORD_BYTES_MAX];

    private byte[] bytes(int size, int alphabet) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) random.nextInt(alphabet);
        }
        return bytes;
    }

    private static byte[] splice(byte[] into, int at, int removed, byte[] added) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(into, 0, at);
        out.writeBytes(added);
        out.write(into, at + removed, into.length - at - removed);
        return out.toByteArray();
    }

    private int roundTrip(byte[] base, byte[] target, int sizeMax) {
        int size = encoder.encode(base, base.length, target, target.length, sizeMax);
        if (size >= 0) {
            int applied = Difference.apply(base, base.length, encoder.bytes(), 0, size, into);
            assertThat(size <= sizeMax && Arrays.equals(into, 0, applied, target, 0, target.length))
                    .as("seed %d", seed)
                    .isTrue();
        }
        return size;
    }

    @Test
    void anyEditsAreUndoneExactlyWithinTheLimit() {
        for (int round = 0; round < 3000; round++) {
            int alphabet = random.nextBoolean() ? 256 : 1 + random.nextInt(3);
            byte[] base = bytes(random.nextInt(random.nextBoolean() ? 40 : 4097), alphabet);
            byte[] target = base;
            for (int edits = random.nextInt(6); edits > 0; edits--) {
                int at = random.nextInt(target.length + 1);
                int removed = random.nextInt(Math.min(300, target.length - at) + 1);
                target = splice(target, at, removed, bytes(random.nextInt(300), alphabet));
            }
            roundTrip(base, target, random.nextInt(5000));
        }
    }

    @Test
    void bytesThatAreOverwrittenAnywhereCostARunEach() {
        for (int round = 0; round < 20_000; round++) {
            byte[] base = bytes(1 + random.nextInt(120), 256);
            byte[] target = base.clone();
            int edits = random.nextInt(5);
            for (int i = 0; i < edits; i++) {
                target[random.nextInt(target.length)] ^= (byte) (1 + random.nextInt(255));
            }
            assertThat(roundTrip(base, target, 200)).as("seed %d", seed).isBetween(0, 9 + 7 * edits);
            roundTrip(base, target, random.nextInt(30));
        }
    }

    @Test
    void aChangeCostsLittleMoreThanItsBytes() {
        byte[] base = bytes(2000, 256);
        byte[] stamped = splice(splice(base, 12, 3, bytes(3, 256)), 40, 3, bytes(3, 256));
        assertThat(roundTrip(base, stamped, 2000)).as("seed %d", seed).isBetween(0, 20);
        byte[] inserted = splice(stamped, 900, 0, bytes(200, 256));
        assertThat(roundTrip(base, inserted, 2000)).as("seed %d", seed).isBetween(0, 230);
        byte[] removed = splice(stamped, 60, 200, new byte[0]);
        assertThat(roundTrip(base, removed, 2000)).as("seed %d", seed).isBetween(0, 30);
        byte[] pushedAndTrimmed = splice(splice(stamped, 1700, 250, new byte[0]), 60, 0, bytes(200, 256));
        assertThat(roundTrip(base, pushedAndTrimmed, 2000)).as("seed %d", seed).isBetween(0, 235);
    }

    @Test
    void entriesThatResembleEachOtherAreCopiedInOneRun() {
        ByteBuffer entries = ByteBuffer.allocate(50 * 36);
        for (int i = 0; i < 50; i++) {
            entries.putInt(0x3008)
                    .putLong(i)
                    .putInt(7)
                    .putLong(i * 31L)
                    .putLong(1L << 50 | i)
                    .putInt(9);
        }
        byte[] base = entries.array();
        byte[] target = splice(splice(base, base.length, 0, bytes(16, 256)), 72, 0, bytes(36, 256));
        assertThat(roundTrip(base, target, 2000)).as("seed %d", seed).isBetween(0, 110);
    }

    @Test
    void damagedDifferencesStayWithinBounds() {
        for (int round = 0; round < 20_000; round++) {
            byte[] difference = bytes(random.nextInt(12), random.nextBoolean() ? 256 : 6);
            byte[] base = new byte[random.nextInt(20)];
            assertThat(Difference.apply(base, base.length, difference, 0, difference.length, into))
                    .isBetween(-1, into.length);
        }
    }
}
