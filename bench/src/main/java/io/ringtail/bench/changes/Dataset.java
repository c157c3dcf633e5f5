package io.ringtail.bench.changes;

import io.ringtail.bench.DriverThreads;
import io.ringtail.bench.Subcommand;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * So many keys with a value each, all of one size: writing all of them, and reading all of them back.
 *
 * <p>A value begins with its key, and then has bytes that do not compress, so that bytes stored are about bytes
 * written. Immutable.
 *
 * @param keys how many
 * @param valueBytes at least 32
 */
record Dataset(int keys, int valueBytes) {
    private static final int BATCH = 64;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int NOISE_BYTES = 1 << 20;

    Dataset {
        Subcommand.requireWithin("--value-size", valueBytes, 32, NOISE_BYTES / 2);
    }

    static String key(int index) {
        return String.format(Locale.ROOT, "key:%09d", index);
    }

    /** What every value has behind its key: a stretch of these, from a place that differs. */
    private static final byte[] NOISE = noise();

    private static byte[] noise() {
        byte[] noise = new byte[NOISE_BYTES];
        new SplittableRandom(1).nextBytes(noise);
        return noise;
    }

    /** The value of a key. */
    byte[] value(int index) {
        byte[] value = new byte[valueBytes];
        byte[] key = key(index).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(NOISE, (int) (index * 7919L % (NOISE_BYTES / 2)), value, 0, valueBytes);
        System.arraycopy(key, 0, value, 0, key.length);
        return value;
    }

    long bytes() {
        return (long) keys * (valueBytes + key(0).length());
    }

    List<byte[]> request(int index, boolean writes) {
        return writes ? RemoteServer.request("SET", key(index), value(index)) : RemoteServer.request("GET", key(index));
    }

    /** Whether the reply to a {@link #request} is what it has to be. */
    boolean isRight(int index, boolean writes, Reply reply) {
        return reply.equals(writes ? new Reply.SimpleString("OK") : new Reply.Bulk(value(index)));
    }

    static RemoteServer connect(int port, int timeoutMillis) throws IOException {
        return RemoteServer.connect(new Endpoint("127.0.0.1", port, null, null, null, timeoutMillis));
    }

    /** Writes or reads all of them through some nodes, a connection to each; how many are missing or wrong. */
    long sendAll(List<Integer> ports, boolean writes) throws IOException {
        List<CompletableFuture<Long>> stretches = new ArrayList<>();
        for (int i = 0; i < ports.size(); i++) {
            int port = ports.get(i);
            int from = (int) ((long) keys * i / ports.size());
            int to = (int) ((long) keys * (i + 1) / ports.size());
            stretches.add(DriverThreads.start(() -> sendStretch(port, from, to, writes)));
        }
        long wrong = 0;
        for (CompletableFuture<Long> stretch : stretches) {
            wrong += DriverThreads.result(stretch);
        }
        return wrong;
    }

    private long sendStretch(int port, int from, int to, boolean writes) throws IOException {
        long wrong = 0;
        try (RemoteServer server = connect(port, TIMEOUT_MILLIS)) {
            for (int first = from; first < to; first += BATCH) {
                int end = Math.min(to, first + BATCH);
                for (int index = first; index < end; index++) {
                    server.send(request(index, writes));
                }
                for (int index = first; index < end; index++) {
                    Reply reply = server.receive();
                    if (reply instanceof Reply.Failure error) {
                        throw new IOException("a command was refused: " + error.text());
                    }
                    wrong += isRight(index, writes, reply) ? 0 : 1;
                }
            }
        }
        return wrong;
    }
}
