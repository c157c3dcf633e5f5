package io.ringtail.bench.changes;

import io.ringtail.bench.Subcommand;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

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
        int count = ports.size();
        List<Callable<Long>> tasks = IntStream.range(0, count)
                .<Callable<Long>>mapToObj(i -> () -> sendStretch(
                        ports.get(i), (int) ((long) keys * i / count), (int) ((long) keys * (i + 1) / count), writes))
                .toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
            long sum = 0;
            for (Future<Long> each : threads.invokeAll(tasks)) {
                sum += each.get();
            }
            return sum;
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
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
