package io.ringtail.bench.mixes;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/**
 * The source of all that varies in requests: random numbers, texts, the time, and the index of the operation. All
 * clients of a load share one. The same seed gives every system the same operations. Confined to one thread.
 */
final class Draws {
    static final int TEXT_BYTES_MAX = 8 << 20;

    /** One minus the exponent of the Zipf distribution, which is 0.99 as in YCSB. */
    private static final double ZIPF_REST = 0.01;

    /** A prime. It scatters the popular ranks over all keys. */
    private static final long SCATTER = 2_654_435_761L;

    private static final byte[] TEXTS = texts();

    private final SplittableRandom random;
    private final LongSupplier clockMillis;
    private long index;
    private long key;
    private long number;

    Draws(long seed, LongSupplier clockMillis) {
        this.random = new SplittableRandom(seed);
        this.clockMillis = clockMillis;
    }

    /** The draws of a fill, whose first operation has this index. */
    static Draws from(long index) {
        Draws draws = new Draws(0, System::currentTimeMillis);
        draws.index = index;
        return draws;
    }

    /** JSON members whose names repeat and whose values are random, so that about half can be compressed away. */
    private static byte[] texts() {
        List<String> names = List.of("account_id", "created_at", "description", "session_token");
        SplittableRandom random = new SplittableRandom(0);
        StringBuilder text = new StringBuilder();
        while (text.length() < 2 * TEXT_BYTES_MAX) {
            text.append('"').append(names.get(random.nextInt(names.size()))).append("\":\"");
            for (int i = 0; i < 14; i++) {
                text.append((char) ('a' + random.nextInt(26)));
            }
            text.append("\",");
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }

    long below(long bound) {
        return random.nextLong(bound);
    }

    long number(int bound) {
        number = below(bound);
        return number;
    }

    long lastNumber() {
        return number;
    }

    long uniformKey(int bound) {
        key = below(bound);
        return key;
    }

    /** Inverts the distribution function of the continuous power law, which needs no table of ranks. */
    long zipfKey(int bound) {
        double area = random.nextDouble() * (Math.pow(bound + 1.0, ZIPF_REST) - 1);
        long rank = (long) (Math.pow(area + 1, 1 / ZIPF_REST) - 1);
        key = rank * SCATTER % bound;
        return key;
    }

    long lastKey() {
        return key;
    }

    long index() {
        return index;
    }

    void endOperation() {
        index++;
    }

    long nowMillis() {
        return clockMillis.getAsLong();
    }

    void putText(ByteBuffer out, int size) {
        out.put(TEXTS, random.nextInt(TEXT_BYTES_MAX), size);
    }
}
