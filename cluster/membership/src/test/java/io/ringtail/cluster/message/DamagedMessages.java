package io.ringtail.cluster.message;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.function.Consumer;

/** Gives a decoder damaged copies of a message, and random bytes. Stateless. */
public final class DamagedMessages {
    private static final int ROUNDS = Integer.getInteger("ringtail.damaged.rounds", 2_000);

    private DamagedMessages() {}

    public static MessageReader readerOf(byte[] bytes) {
        return new MessageReader().wrap(bytes, 0, bytes.length);
    }

    /** Fails if a beginning of the message is taken, or if any bytes cause another exception than that for peers. */
    public static void assertReadOrRefused(byte[] message, Consumer<MessageReader> decoder) {
        for (int size = 0; size < message.length; size++) {
            MessageReader beginning = new MessageReader().wrap(message, 0, size);
            assertThatThrownBy(() -> decoder.accept(beginning)).isInstanceOf(MalformedMessageException.class);
        }
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bytes = damaged(message, random);
            try {
                decoder.accept(readerOf(bytes));
            } catch (MalformedMessageException expected) {
                // It costs the peer its connection.
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + HexFormat.of().formatHex(bytes), e);
            }
        }
    }

    private static byte[] damaged(byte[] message, Random random) {
        if (random.nextInt(4) == 0) {
            byte[] noise = new byte[random.nextInt(2 * message.length)];
            random.nextBytes(noise);
            return noise;
        }
        byte[] bytes = message.clone();
        for (int i = random.nextInt(3); i >= 0; i--) {
            int at = random.nextInt(bytes.length);
            int value = random.nextBoolean() ? random.nextInt(-1, 3) : random.nextInt();
            Arrays.fill(bytes, at, Math.min(bytes.length, at + random.nextInt(1, 5)), (byte) value);
        }
        return bytes;
    }
}
