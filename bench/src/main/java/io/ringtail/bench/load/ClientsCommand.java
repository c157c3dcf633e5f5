package io.ringtail.bench.load;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.ringtail.bench.MemoryGroup;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TemporaryDirectory;
import io.ringtail.bench.TextTable;
import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.local.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringtail bench clients}: {@code maxclients} clients on a node with limited memory. Confined to one thread. */
@Command(
        name = "clients",
        description = {
            "Has thousands of clients send pipelines at once to a node in a control group of memory-limit + 300 MB.",
            "Fails if a client gets a wrong reply or is closed, or if the node does not answer PING meanwhile."
        })
public final class ClientsCommand extends Subcommand {
    private static final long OVERHEAD_BYTES = 300_000_000;
    private static final long PING_INTERVAL_NANOS = 50_000_000;
    private static final int LOAD_MINUTES_MAX = 10;

    @Option(names = "--memory-limit", paramLabel = "MB", split = ",", description = "of the node, one run for each")
    private List<Integer> limits = List.of(128, 256, 1024);

    @Option(names = "--clients", paramLabel = "COUNT", description = "and maxclients; one of them sends PING")
    private int clients = 10_000;

    @Option(names = "--loads", paramLabel = "LOAD", split = ",", description = "set, get or multi:COMMANDSxBYTES")
    private List<String> loads = List.of(
            "set:1x100",
            "set:16x1000",
            "get:16x1000",
            "set:100x1000",
            "get:100x1000",
            "multi:100x1000",
            "set:1x100000",
            "get:1x100000");

    @Option(names = "--nodes", paramLabel = "COUNT", description = "the first has all clients and the control group")
    private int nodes = 1;

    @Option(names = "--tls", description = "clients use TLS; needs openssl")
    private boolean encrypts;

    private final TextTable table =
            new TextTable().row("load", "memory-limit", "seconds", "failed clients", "longest PING, ms", "peak MB");

    @Override
    protected int run() throws IOException {
        requireWithin("--clients", clients, 2, 60_000);
        requireWithin("--nodes", nodes, 1, 9);
        loads.forEach(CrowdLoad::of);
        int failed = 0;
        try {
            for (int limit : limits) {
                failed += measure(limit);
            }
        } finally {
            say(table);
        }
        return failed == 0 ? 0 : 1;
    }

    private int measure(int limit) throws IOException {
        int tlsPort = FreePorts.one();
        try (TemporaryDirectory files = TemporaryDirectory.create("ringtail-bench-clients-");
                MemoryGroup group = MemoryGroup.create(((long) limit << 20) + OVERHEAD_BYTES);
                SystemUnderTest system =
                        start(group, limit, encrypts ? TlsBenchCommand.options(files.path(), tlsPort) : List.of());
                BlockingClient probe = system.servers().getFirst().connect();
                Crowd crowd = new Crowd()) {
            ServerUnderTest node = system.servers().getFirst();
            SslContext tls = encrypts
                    ? SslContextBuilder.forClient()
                            .trustManager(TlsBenchCommand.certificate(files.path(), tlsPort)
                                    .toFile())
                            .build()
                    : null;
            try {
                for (int i = 1; i < clients; i++) {
                    crowd.connect(encrypts ? tlsPort : node.port(), tls);
                }
                int failed = 0;
                for (String load : loads) {
                    failed += measure(node, probe, crowd, load, limit);
                }
                return failed;
            } catch (IOException | CompletionException e) {
                throw new IOException("the node does not answer (" + e + "): " + node.lastOutput(), e);
            }
        }
    }

    private SystemUnderTest start(MemoryGroup group, int limit, List<String> ofTls) throws IOException {
        return SystemUnderTest.ringtailCluster("Ringtail", nodes, false, ofCluster -> {
            if (ofCluster.contains("--join")) {
                return ServerUnderTest.ringtail(-1, limit, ofCluster);
            }
            List<String> options = new ArrayList<>(List.of("--maxclients", Integer.toString(clients)));
            options.addAll(ofCluster);
            options.addAll(ofTls);
            return ServerUnderTest.ringtail("", group.prefix(), limit, options);
        });
    }

    /** Returns how many clients have failed. */
    private int measure(ServerUnderTest node, BlockingClient probe, Crowd crowd, String load, int limit)
            throws IOException {
        long startNanos = System.nanoTime();
        CompletableFuture<List<String>> ended = crowd.send(CrowdLoad.filling(load), 1)
                .thenCompose(_ -> crowd.send(CrowdLoad.of(load), clients - 1))
                .orTimeout(LOAD_MINUTES_MAX, TimeUnit.MINUTES);
        long pingNanosMax = 0;
        double megabytesMax = 0;
        do {
            LockSupport.parkNanos(PING_INTERVAL_NANOS);
            long askedNanos = System.nanoTime();
            if (probe.call("PING") instanceof Reply.Failure failure) {
                throw new IOException(failure.text());
            }
            pingNanosMax = Math.max(pingNanosMax, System.nanoTime() - askedNanos);
            megabytesMax = Math.max(megabytesMax, node.anonymousMegabytes());
        } while (!ended.isDone());
        List<String> failures = ended.join();
        if (!failures.isEmpty()) {
            progress(load + ": " + failures.getFirst());
        }
        table.row(
                load,
                limit + "mb",
                (System.nanoTime() - startNanos) / 1e9,
                failures.size(),
                pingNanosMax / 1e6,
                megabytesMax);
        return failures.size();
    }
}
