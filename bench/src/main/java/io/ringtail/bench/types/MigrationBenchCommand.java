package io.ringtail.bench.types;

import static java.nio.file.StandardOpenOption.WRITE;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.DriverThreads;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.migration.Export;
import io.ringtail.server.migration.ExportTarget;
import io.ringtail.server.migration.Importer;
import io.ringtail.server.migration.LiveImport;
import io.ringtail.server.migration.Progress;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringtail bench migration}: keys of all types go from a Redis under load to Ringtail, and back. */
@Command(
        name = "migration",
        description = "Imports from a redis-server under load, exports into another one, and compares every key.")
public final class MigrationBenchCommand extends Subcommand {
    private static final int PAGE = 1000;
    private static final int TIMEOUT_MILLIS = 600_000;
    private static final long LOAD_PAUSE_NANOS = 20_000_000;
    private static final int LOAD_KEYS = 100;
    private static final List<String> REDIS_OPTIONS =
            List.of("--appendonly", "no", "--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0");

    /** Makes or changes the keys from one number to another. Half are strings. */
    private static final String WRITE = """
            for i = tonumber(ARGV[1]), ARGV[2] - 1 do
              local key, kind, v = 'key:' .. i, i % 10, ARGV[3] .. ':value:' .. i
              if kind == 0 then redis.call('RPUSH', key, v, 'b', 'c')
              elseif kind == 1 then redis.call('SADD', key, v, 'b', 'c')
              elseif kind == 2 then redis.call('HSET', key, 'a', v, 'b', i, ARGV[3], 1)
              elseif kind == 3 then redis.call('ZADD', key, i, v, 0.5, 'b', 2, 'c')
              elseif kind == 4 then redis.call('XADD', key, '*', 'a', v)
              elseif kind == 5 then redis.call('SET', key, v, 'EX', 86400)
              else redis.call('APPEND', key, v) end
            end""";

    @Option(names = "--keys", paramLabel = "COUNT", description = "Redis needs about 300 bytes for each, twice")
    private int keys = 10_000_000;

    @Option(names = "--no-peer", description = "leave out the import into a Redis")
    private boolean skipsPeer;

    private volatile boolean isLoading = true;

    @Override
    protected int run() throws IOException {
        boolean pins = CpuAffinity.available();
        try (ServerUnderTest ours = ServerUnderTest.ringtail(pins ? 0 : -1, 2048, List.of());
                ServerUnderTest source = ServerUnderTest.redis("redis-server", pins ? 1 : -1, REDIS_OPTIONS);
                ServerUnderTest other = ServerUnderTest.redis("redis-server", pins ? 0 : -1, REDIS_OPTIONS);
                RemoteServer toOurs = RemoteServer.connect(endpoint(ours));
                RemoteServer toSource = RemoteServer.connect(endpoint(source));
                RemoteServer toOther = RemoteServer.connect(endpoint(other))) {
            if (pins) {
                CpuAffinity.pinThisProcess(1);
            }
            // Else each stream reserves 4 KiB.
            source.configure("stream-node-max-bytes", "128");
            for (int first = 0; first < keys; first += PAGE) {
                toSource.call("EVAL", WRITE, 0, first, Math.min(keys, first + PAGE), 0);
            }
            TextTable table = new TextTable().row("", "keys/s", "per CPU second of the server");
            if (!skipsPeer) {
                measure(table, "import into Redis", other, () -> importUnderLoad(toSource, toOther));
            }
            measure(table, "import into Ringtail", ours, () -> importUnderLoad(toSource, toOurs));
            Path file = other.directory().resolve("dump.rdb");
            measure(table, "export", ours, () ->
                    Export.run(toOurs, file, ExportTarget.UNKNOWN, new Progress(System.err)));
            say(table);
            toOther.call("DEBUG", "RELOAD", "NOSAVE");
            toOurs.call("SELECT", 0);
            long differing = countDiffering(List.of(toSource, toOurs, toOther));
            say(differing + " keys differ between the source, Ringtail and the loaded export");
            return differing == 0 ? 0 : 1;
        }
    }

    private static Endpoint endpoint(ServerUnderTest server) {
        return new Endpoint("127.0.0.1", server.port(), null, null, null, TIMEOUT_MILLIS);
    }

    private interface Work {
        void run() throws IOException;
    }

    private void measure(TextTable table, String name, ServerUnderTest server, Work work) throws IOException {
        long startNanos = System.nanoTime();
        double cpuSeconds = server.cpuSeconds();
        work.run();
        table.row(name, 1e9 * keys / (System.nanoTime() - startNanos), keys / (server.cpuSeconds() - cpuSeconds));
    }

    /** Switches over as an operator does: the writer stops when the import is in sync, and then the import. */
    private void importUnderLoad(RemoteServer source, RemoteServer target) throws IOException {
        isLoading = true;
        CompletableFuture<?> load = DriverThreads.start(() -> write(source));
        Progress progress = new Progress(System.err);
        try (Importer importer = new Importer(target, false, progress)) {
            new LiveImport(source.endpoint(), importer, () -> {
                isLoading = !progress.hasBeenInSync();
                return load.isDone();
            }).run(Path.of(System.getProperty("java.io.tmpdir")), true);
        }
        load.join();
        boolean ignored = progress.finish();
    }

    /** Returns the number of rounds. */
    private int write(RemoteServer source) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        int round = 0;
        while (isLoading) {
            int first = random.nextInt(keys);
            source.call("EVAL", WRITE, 0, first, Math.min(keys, first + LOAD_KEYS), ++round);
            LockSupport.parkNanos(LOAD_PAUSE_NANOS);
        }
        return round;
    }

    /** In the order of Ringtail, which is the second. A key that it lacks counts, too. */
    private long countDiffering(List<RemoteServer> servers) throws IOException {
        long equal = 0;
        String cursor = "0";
        do {
            Reply page = servers.get(1).call("SCAN", cursor, "COUNT", PAGE);
            cursor = Replies.text(Replies.element(page, 0));
            List<byte[]> request = RemoteServer.request("DEBUG", "DIGEST-VALUE");
            for (Reply key : Replies.list(Replies.element(page, 1))) {
                request.add(Replies.bytes(key));
            }
            for (RemoteServer server : servers) {
                server.send(request);
                server.flush();
            }
            List<List<Reply>> digests = new ArrayList<>();
            for (RemoteServer server : servers) {
                digests.add(Replies.list(server.receive()));
            }
            equal += IntStream.range(0, request.size() - 2)
                    .filter(i -> digests.stream().allMatch(each -> each.get(i).equals(digests.getFirst().get(i))))
                    .count();
        } while (!cursor.equals("0"));
        return keys - equal;
    }
}
