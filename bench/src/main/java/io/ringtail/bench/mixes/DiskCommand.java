package io.ringtail.bench.mixes;

import io.ringtail.bench.MemoryGroup;
import io.ringtail.bench.Programs;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.LoadResult;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.mixes.Mix.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench disk}: strings that are several times the memory which the server and its page cache may use,
 * beside Kvrocks under the same limit. Confined to the main thread.
 */
@Command(
        name = "disk",
        description =
                "Measures GET and SET on data that are several times the memory of the server and its page cache.")
public final class DiskCommand extends Subcommand {

    private static final int FILL_CLIENTS = 4;
    private static final int FILL_PIPELINE = 64;
    private static final long SETTLE_STEP_NANOS = 2_000_000_000L;
    private static final int SETTLE_STEPS_MAX = 900;

    /** A server is settled when it uses less than this share of a core. */
    private static final double SETTLED_SHARE = 0.05;

    /** Of the limit, the part that is Ringtail's {@code memory-limit} and Kvrocks' block cache. */
    private static final int OWN_SHARE = 4;

    @Option(names = "--memory", paramLabel = "MB", description = "for each server together with its page cache")
    private int memoryMegabytes = 1024;

    @Option(names = "--times", paramLabel = "FACTOR", description = "the values are so many times that memory")
    private double times = 6;

    @Option(names = "--value-size", paramLabel = "BYTES", split = ",", description = "a list")
    private List<Integer> valueSizes = List.of(300, 4096);

    @Option(names = "--pipeline", paramLabel = "DEPTH", split = ",", description = "a list")
    private List<Integer> pipelines = List.of(1, 16);

    @Option(names = "--clients", paramLabel = "COUNT", description = "connections")
    private int clients = 50;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each measurement, and of its warm-up")
    private double seconds = 20;

    @Option(names = "--kvrocks", paramLabel = "PROGRAM", description = "default: kvrocks on the path, if it is there")
    private @Nullable Path kvrocks;

    @Option(names = "--ringtail-option", paramLabel = "WORD", description = "a further option for 'ringtail server'")
    private List<String> ringtailOptions = new ArrayList<>();

    private final Draws draws = new Draws(1, System::currentTimeMillis);

    private interface Starter {
        ServerUnderTest start(List<String> prefix) throws IOException;
    }

    private record Row(String work, int pipeline, String system, LoadResult result, double readsEach) {}

    @Override
    protected int run() throws IOException {
        requireWithin("--memory", memoryMegabytes, 256, 1 << 20);
        requireWithin("--times", times, 0.001, 1000);
        requireWithin("--clients", clients, 1, 1000);
        requireWithin("--seconds", seconds, 0.01, 3600);
        pipelines.forEach(depth -> requireWithin("--pipeline", depth, 1, 1024));
        for (int size : valueSizes) {
            requireWithin("--value-size", size, 1, 1 << 20);
            requireWithin("the number of keys", keyCount(size), 1, 999_999_999);
        }
        String peer = kvrocks != null ? kvrocks.toString() : Programs.isOnPath("kvrocks") ? "kvrocks" : null;
        for (int size : valueSizes) {
            List<Row> rows = measure(size, this::startRingtail);
            List<Row> ofPeer = peer == null ? List.of() : measure(size, prefix -> startKvrocks(peer, prefix));
            say(keyCount(size) + " values of " + size + " bytes in " + memoryMegabytes + " MB; " + clients
                    + " clients; nothing is pinned to a core.");
            say(tableOf(rows, ofPeer));
        }
        return 0;
    }

    private long keyCount(int valueSize) {
        return (long) (times * memoryMegabytes * (1 << 20) / valueSize);
    }

    private ServerUnderTest startRingtail(List<String> prefix) throws IOException {
        return ServerUnderTest.ringtail("", prefix, memoryMegabytes / OWN_SHARE, ringtailOptions);
    }

    /** Its workers read from the disk themselves, so it gets its default number of them. */
    private ServerUnderTest startKvrocks(String program, List<String> prefix) throws IOException {
        List<String> options = List.of(
                "--rocksdb.block_cache_size", Integer.toString(memoryMegabytes / OWN_SHARE),
                "--rocksdb.write_buffer_size", Integer.toString(Math.min(64, memoryMegabytes / 16)));
        return ServerUnderTest.kvrocks(program, prefix, options);
    }

    private static TextTable tableOf(List<Row> rows, List<Row> ofPeer) {
        TextTable table =
                new TextTable().row("work", "by", "system", "a second", "ratio", "p99.9, ms", "disk reads for each");
        for (int i = 0; i < rows.size(); i++) {
            double base = ofPeer.isEmpty() ? Double.NaN : ofPeer.get(i).result.requestsPerSecond();
            for (Row row : ofPeer.isEmpty() ? List.of(rows.get(i)) : List.of(rows.get(i), ofPeer.get(i))) {
                table.row(
                        row.work,
                        row.pipeline,
                        row.system,
                        row.result.requestsPerSecond(),
                        row.result.requestsPerSecond() / base,
                        row.result.p999Micros() / 1000,
                        row.readsEach);
            }
        }
        return table;
    }

    private List<Row> measure(int size, Starter starter) throws IOException {
        long keys = keyCount(size);
        String value = " {text:" + size + "}";
        try (MemoryGroup group = MemoryGroup.create((long) memoryMegabytes << 20);
                ServerUnderTest server = starter.start(group.prefix())) {
            Extent all = new Extent(FILL_CLIENTS, FILL_PIPELINE, keys, Double.MAX_VALUE);
            LoadResult ignored = drive(
                    server,
                    List.of(new Operation(1, true, new Template("SET key:{index}" + value))),
                    all,
                    Draws.from(0));
            settle(server);
            List<Row> rows = new ArrayList<>();
            for (Mix work : Mix.parse(String.join(
                    "\n",
                    "mix get-uniform\nread 1 GET key:{uniform:" + keys + "}",
                    "mix get-skewed\nread 1 GET key:{zipf:" + keys + "}",
                    "mix set\nwrite 1 SET key:{uniform:" + keys + "}" + value))) {
                for (int pipeline : pipelines) {
                    rows.add(time(server, work, pipeline));
                }
            }
            return rows;
        }
    }

    private Row time(ServerUnderTest server, Mix work, int pipeline) throws IOException {
        Extent extent = new Extent(clients, pipeline, Long.MAX_VALUE, seconds);
        LoadResult ignored = drive(server, work.operations(), extent, draws);
        double readsBefore = diskReads(server.directory());
        LoadResult result = drive(server, work.operations(), extent, draws);
        double reads = diskReads(server.directory()) - readsBefore;
        return new Row(work.name(), pipeline, server.name(), result, reads / result.requests());
    }

    private static LoadResult drive(ServerUnderTest server, List<Operation> operations, Extent extent, Draws from)
            throws IOException {
        LoadResult result = MixClient.run(new int[] {server.port()}, extent, operations, from);
        if (result.missing() > 0) {
            throw new IOException(server.name() + " misses " + result.missing() + " keys");
        }
        return result;
    }

    /** Waits until flushes and compactions have ended. */
    private static void settle(ServerUnderTest server) throws IOException {
        for (int step = 0; step < SETTLE_STEPS_MAX; step++) {
            double before = server.cpuSeconds();
            LockSupport.parkNanos(SETTLE_STEP_NANOS);
            if (server.cpuSeconds() - before < SETTLED_SHARE * SETTLE_STEP_NANOS / 1e9) {
                return;
            }
        }
        throw new IOException(server.name() + " does not come to rest");
    }

    /** The reads that the device of a directory has completed, for any process; NaN if the system does not tell. */
    private static double diskReads(Path directory) throws IOException {
        Path device = Path.of(Files.getFileStore(directory).name());
        String name = Files.exists(device) ? String.valueOf(device.toRealPath().getFileName()) : "";
        try (Stream<String> lines = Files.lines(Path.of("/proc/diskstats"))) {
            return lines.map(line -> line.strip().split("\\s+", -1))
                    .filter(fields -> fields[2].equals(name))
                    .mapToDouble(fields -> Double.parseDouble(fields[3]))
                    .findFirst()
                    .orElse(Double.NaN);
        }
    }
}
