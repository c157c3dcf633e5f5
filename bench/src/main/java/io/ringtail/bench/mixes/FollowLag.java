package io.ringtail.bench.mixes;

import io.ringtail.bench.DriverThreads;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.local.Polling;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Writes small keys at a rate, and times how long a write takes to show in a follower. Every write changes another key,
 * so none of them merges with the next. Confined to one thread.
 */
final class FollowLag {
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int CLIENTS = 12;
    private static final int PIPELINE = 16;
    private static final int KEYS = 500_000;
    private static final String VALUE = "0123456789abcdef".repeat(2);
    private static final String ALL_OK = "+OK\r\n".repeat(PIPELINE);

    private static final List<Mix.Operation> WRITES = Mix.parse("mix small\nwrite 1 SET key:{mod:500000} {text:32}")
            .getFirst()
            .operations();

    record Round(double writtenPerSecond, double p50Millis, double p99Millis, double maxMillis) {}

    private final SystemUnderTest source;
    private final ServerUnderTest follower;
    private long nextKey;
    private long probes;

    /** Has an empty Redis follow the first server of a system. */
    FollowLag(SystemUnderTest source, ServerUnderTest follower) throws IOException {
        this.source = source;
        this.follower = follower;
        var _ = follower.request("REPLICAOF", "127.0.0.1", "" + source.ports()[0]);
        await(
                "the follower's link",
                () -> "up".equals(Info.of(follower).fields().get("master_link_status")));
    }

    static void await(String what, Polling.Condition condition) throws IOException {
        for (long startNanos = System.nanoTime(); !condition.holds(); LockSupport.parkNanos(PROBE_NANOS)) {
            if (System.nanoTime() - startNanos > LIMIT_NANOS) {
                throw new IOException("waited in vain for " + what);
            }
        }
    }

    /** Returns the SETs a second of clients that do not wait. */
    static double flood(SystemUnderTest source, double seconds) throws IOException {
        Extent extent = new Extent(CLIENTS, PIPELINE, Long.MAX_VALUE, seconds);
        return MixClient.run(source.ports(), extent, WRITES, Draws.from(0)).requestsPerSecond();
    }

    Round measure(double rate, double seconds) throws IOException {
        long firstKey = nextKey;
        nextKey += (long) (rate * seconds) + PIPELINE;
        return measure(DriverThreads.start(() -> write(source.ports(), rate, seconds, firstKey)));
    }

    /** @param load completes with its writes a second */
    Round measure(CompletableFuture<Double> load) throws IOException {
        Histogram lags = new Histogram(3);
        Map<String, Long> awaited = new LinkedHashMap<>();
        try (BlockingClient writer = new BlockingClient(source.ports()[0], TIMEOUT_MILLIS);
                BlockingClient reader = new BlockingClient(follower.port(), TIMEOUT_MILLIS)) {
            for (long dueNanos = System.nanoTime(); !load.isDone() || !awaited.isEmpty(); ) {
                if (!load.isDone() && System.nanoTime() - dueNanos >= 0) {
                    dueNanos = System.nanoTime() + PROBE_NANOS;
                    String key = "probe:" + probes++;
                    var _ = writer.text("SET", key, "1");
                    awaited.put(key, System.nanoTime());
                }
                look(reader, awaited, lags);
                LockSupport.parkNanos(LOOK_NANOS);
            }
        }
        return new Round(
                DriverThreads.result(load),
                lags.getValueAtPercentile(50) / 1e6,
                lags.getValueAtPercentile(99) / 1e6,
                lags.getMaxValue() / 1e6);
    }

    private static void look(BlockingClient reader, Map<String, Long> awaited, Histogram lags) throws IOException {
        List<String> keys = List.copyOf(awaited.keySet());
        if (keys.isEmpty()) {
            return;
        }
        List<Reply> values = Replies.list(
                reader.call(Stream.concat(Stream.of("MGET"), keys.stream()).toArray(String[]::new)));
        for (int i = 0; i < keys.size(); i++) {
            long nanos = System.nanoTime() - Objects.requireNonNull(awaited.get(keys.get(i)));
            if (values.get(i) instanceof Reply.Bulk) {
                lags.recordValue(nanos);
                awaited.remove(keys.get(i));
            } else if (nanos > LIMIT_NANOS) {
                throw new IOException("the follower never gets " + keys.get(i));
            }
        }
    }

    /**
     * Returns the writes a second, until the last reply. The clients sleep until a batch is due, because they share a
     * core with the follower.
     */
    private static double write(int[] ports, double rate, double seconds, long firstKey) throws IOException {
        long batches = (long) Math.ceil(rate * seconds / PIPELINE);
        double periodNanos = 1e9 * PIPELINE / rate;
        long startNanos = System.nanoTime();
        AtomicLong next = new AtomicLong();
        List<CompletableFuture<?>> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            int port = ports[i % ports.length];
            clients.add(DriverThreads.start(() -> {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    socket.setSoTimeout(TIMEOUT_MILLIS);
                    for (long batch; (batch = next.getAndIncrement()) < batches; ) {
                        LockSupport.parkNanos(startNanos + (long) (batch * periodNanos) - System.nanoTime());
                        writeBatch(socket, firstKey + batch * PIPELINE);
                    }
                }
                return true;
            }));
        }
        for (CompletableFuture<?> client : clients) {
            var _ = DriverThreads.result(client);
        }
        return batches * PIPELINE * 1e9 / (System.nanoTime() - startNanos);
    }

    private static void writeBatch(Socket socket, long firstKey) throws IOException {
        StringBuilder commands = new StringBuilder();
        for (long key = firstKey; key < firstKey + PIPELINE; key++) {
            commands.append("SET key:")
                    .append(key % KEYS)
                    .append(' ')
                    .append(VALUE)
                    .append("\r\n");
        }
        socket.getOutputStream().write(commands.toString().getBytes(StandardCharsets.US_ASCII));
        String replies = new String(socket.getInputStream().readNBytes(ALL_OK.length()), StandardCharsets.US_ASCII);
        if (!replies.equals(ALL_OK)) {
            throw new IOException("a write is refused: " + replies.replace("+OK\r\n", ""));
        }
    }

    /** Kills the node that runs a feed. Returns the time until a later write is in the feed's stream. */
    static double feedFailoverMillis(SystemUnderTest cluster) throws IOException {
        var _ = Replies.text(cluster.servers()
                .getFirst()
                .request("RT.FEED", "CREATE", "all", "PREFIX", "", "STREAM", "all", "FROM", "NOW"));
        var _ = write(cluster.ports(), 2_000, 5, 0);
        List<Double> running = cluster.ofEach(server -> Info.of(server).number("feeds"));
        ServerUnderTest runner = cluster.servers().get(running.indexOf(1.0));
        ServerUnderTest other = cluster.servers().get(running.indexOf(0.0));
        long startNanos = System.nanoTime();
        runner.kill();
        await("a write", () -> other.request("SET", "after-the-kill", "1") instanceof Reply.SimpleString);
        await(
                "the feed",
                () -> other.request("XREVRANGE", "all", "+", "-", "COUNT", "300")
                        .toString()
                        .contains("after-the-kill"));
        return (System.nanoTime() - startNanos) / 1e6;
    }
}
