package io.ringtail.engine.commitlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Key;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AbridgementTest {
    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Abridgement abridgement = new Abridgement();
    private final byte[][] held = new byte[4][];

    private byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    private int copyHeld(Key key, byte[] into) {
        byte[] header = held[key.database() % held.length];
        System.arraycopy(header, 0, into, 0, header.length);
        return header.length;
    }

    /** Has a changed header of each size, and marks it. */
    private byte[] note(int... sizes) {
        ByteArrayOutputStream note = new ByteArrayOutputStream();
        byte[] size = new byte[5];
        abridgement.clear();
        Arrays.fill(held, new byte[0]);
        for (int i = 0; i < sizes.length; i++) {
            note.writeBytes(bytes(1 + random.nextInt(40)));
            Key key = new Key().set(i, bytes(3));
            byte[] header = bytes(sizes[i]);
            held[i] = Arrays.copyOf(header, Math.min(header.length, 4096));
            header[random.nextInt(header.length)]++;
            abridgement.mark(note.size());
            note.write(key.size());
            note.write(key.bytes(), 0, key.size());
            note.write(size, 0, Varints.put(size, 0, header.length));
            note.writeBytes(header);
        }
        note.writeBytes(bytes(random.nextInt(3)));
        return note.toByteArray();
    }

    @Test
    void aNoteComesBackExactly() {
        for (int round = 0; round < 500; round++) {
            byte[] note = note(1 + random.nextInt(60), 100 + random.nextInt(3000), 4090 + random.nextInt(12));
            byte[] abridged = abridgement.abridge(note, this::copyHeld);
            assertThat(abridged.length).as("seed %d", seed).isLessThan(note.length);
            assertThat(abridgement.expand(abridged, this::copyHeld))
                    .as("seed %d", seed)
                    .isEqualTo(note);
            assertThat(abridgement.abridge(note, this::copyHeld))
                    .as("seed %d", seed)
                    .isEqualTo(abridged);
        }
    }

    @Test
    void anotherBaseOrNoneYieldsNoNote() {
        byte[] abridged = abridgement.abridge(note(1000), this::copyHeld);
        held[0] = bytes(1000);
        assertThat(abridgement.expand(abridged, this::copyHeld)).isNull();
        assertThat(abridgement.expand(abridged, (_, _) -> 0)).isNull();
    }

    @Test
    void damagedBytesAreRefusedOrAreANote() {
        byte[] abridged = abridgement.abridge(note(300, 200), this::copyHeld);
        int refused = 0;
        for (int round = 0; round < 5000; round++) {
            byte[] damaged = Arrays.copyOf(abridged, random.nextBoolean() ? abridged.length : 1 + random.nextInt(200));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            try {
                refused += abridgement.expand(damaged, this::copyHeld) == null ? 1 : 0;
            } catch (IllegalArgumentException e) {
                assertThat(e).as("seed %d", seed).hasMessageStartingWith("abridged note");
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }
}
