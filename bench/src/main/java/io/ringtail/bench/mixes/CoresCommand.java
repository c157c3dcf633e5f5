package io.ringtail.bench.mixes;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalIoHandler;
import io.netty.util.concurrent.EventExecutor;
import io.ringtail.bench.Median;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TemporaryDirectory;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.Client;
import io.ringtail.bench.mixes.Mix.Operation;
import io.ringtail.bench.mixes.MixClient.Waiting;
import io.ringtail.server.Server;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.data.ClusterDataSource;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench cores}: how the work of one node grows with its event loops. The node runs in this process, and
 * each loop has its clients beside it: see {@link LoopClients}. Confined to the main thread.
 */
@Command(
        name = "cores",
        description = "Measures one node with more and more event loops, driven from inside the process.")
public final class CoresCommand extends Subcommand {

    private static final int ROUNDS = 9;
    private static final int CLIENTS_OF_LOOP = 25;
    private static final int FILL_PIPELINE = 64;
    private static final int WORKERS = 4;
    private static final List<String> USUAL = List.of("set", "sessions", "timelines", "transfers");

    @Option(
            names = "--loops",
            paramLabel = "COUNT",
            split = ",",
            description = "a list (default: 2, 4, 8 and so on, up to the number of cores)")
    private @Nullable List<Integer> loops;

    @Option(names = "--only", paramLabel = "MIX", split = ",", description = "a list, also of 'bench mixes'")
    private List<String> only = USUAL;

    @Option(
            names = "--apart",
            description = "also measure as many separate nodes of one loop each, which is the most the machine allows")
    private boolean measuresApart;

    @Option(names = "--pipeline", paramLabel = "DEPTH", description = "operations that a client sends at once")
    private int pipeline = 16;

    @Option(names = "--warmup-seconds", paramLabel = "SECONDS", description = "before each measurement")
    private double warmupSeconds = 10;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each measurement")
    private double seconds = 10;

    @Option(names = "--fill", paramLabel = "SHARE", description = "of the data that a mix starts with, up to 1")
    private double fillShare = 1;

    @Option(names = "--memory-limit", paramLabel = "MB", description = "of the node")
    private int memoryLimitMegabytes = 2048;

    private long seed;

    /** A node with so many loops. */
    private final class Node implements Closeable {
        private final TemporaryDirectory directory = TemporaryDirectory.create("ringtail-bench-");
        private final ThreadPoolExecutor workers =
                new ThreadPoolExecutor(WORKERS, WORKERS, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
        private final List<LoopClients> driven = new ArrayList<>();
        private final MultiThreadIoEventLoopGroup group;
        private final Server server;

        Node(int loopCount) throws IOException {
            Configuration configuration = new Configuration();
            configuration.start("port", "0");
            configuration.start("data-dir", directory.path().resolve("data").toString());
            configuration.start("io-threads", Integer.toString(loopCount));
            configuration.start("memory-limit", memoryLimitMegabytes + "mb");
            server = new Server(configuration, ClusterDataSource.open(configuration), DataCommands::register);
            int ignored = server.open();
            group = new MultiThreadIoEventLoopGroup(loopCount, LocalIoHandler.newFactory());
            for (EventExecutor loop : group) {
                driven.add(new LoopClients((EventLoop) loop, server.services(), workers));
            }
        }

        void fill(Operation fill) throws IOException {
            Draws fromZero = Draws.from(0);
            ErrorTally errors = new ErrorTally();
            Supplier<Client> clients =
                    () -> new MixClient(List.of(fill), FILL_PIPELINE, Waiting.NEVER, fromZero, errors);
            long count = (long) Math.ceil(fill.count() * fillShare);
            long ignored = driven.getFirst()
                    .drive(1, clients, FILL_PIPELINE, count, System.nanoTime() + TimeUnit.DAYS.toNanos(1))
                    .join();
            errors.requireNone("the node");
        }

        @Override
        public void close() throws IOException {
            try (directory;
                    server) {
                workers.close();
                driven.forEach(LoopClients::close);
            } finally {
                // The server still uses the loops while it closes.
                var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
            }
        }
    }

    /** Operations a second of some loops together. */
    private double rate(List<LoopClients> driven, Mix mix, double forSeconds) throws IOException {
        long startNanos = System.nanoTime();
        long stopNanos = startNanos + (long) (forSeconds * 1e9);
        List<CompletableFuture<Long>> counts = new ArrayList<>();
        List<ErrorTally> tallies = new ArrayList<>();
        for (LoopClients loop : driven) {
            Draws draws = new Draws(++seed, System::currentTimeMillis);
            ErrorTally errors = new ErrorTally();
            tallies.add(errors);
            Supplier<Client> clients = () -> new MixClient(mix.operations(), pipeline, Waiting.NEVER, draws, errors);
            counts.add(loop.drive(CLIENTS_OF_LOOP, clients, pipeline, Long.MAX_VALUE, stopNanos));
        }
        long answered = counts.stream().mapToLong(CompletableFuture::join).sum();
        double rate = answered * 1e9 / (System.nanoTime() - startNanos);
        for (ErrorTally errors : tallies) {
            errors.requireNone("the node");
        }
        return rate;
    }

    @Override
    protected int run() throws IOException {
        int cores = Runtime.getRuntime().availableProcessors();
        List<Integer> counts = loops != null
                ? loops
                : IntStream.iterate(2, count -> count <= Math.clamp(cores, 2, 128), count -> 2 * count)
                        .boxed()
                        .toList();
        counts.forEach(count -> requireWithin("--loops", count, 1, 128));
        requireWithin("--pipeline", pipeline, 1, 1024);
        requireWithin("--fill", fillShare, 0, 1);
        requireWithin("--seconds", seconds, 0.01, 3600);
        requireWithin("--warmup-seconds", warmupSeconds, 0, 3600);
        List<Mix> mixes = Mix.named(only, Mix.known());
        TextTable table = new TextTable().row("mix", "loops", "operations a second", "one loop", "ratio", "apart");
        for (Mix mix : mixes) {
            for (int count : counts) {
                table.row(measure(mix, count));
            }
        }
        say(cores + " cores; " + CLIENTS_OF_LOOP + " clients on each loop, by " + pipeline + ", without sockets.");
        say(table);
        return 0;
    }

    /** One loop, many loops and separate nodes take turns, so that a change of the machine's speed meets them all. */
    private Object[] measure(Mix mix, int loopCount) throws IOException {
        List<Node> nodes = new ArrayList<>();
        try {
            List<LoopClients> one = filledNode(mix, 1, nodes);
            List<LoopClients> many = filledNode(mix, loopCount, nodes);
            List<LoopClients> apart = new ArrayList<>(one);
            while (measuresApart && apart.size() < loopCount) {
                apart.addAll(filledNode(mix, 1, nodes));
            }
            List<List<LoopClients>> rivals = measuresApart ? List.of(one, many, apart) : List.of(one, many);
            double[][] ignored = inTurns(rivals, mix, warmupSeconds);
            double[][] rates = inTurns(rivals, mix, seconds);
            return new Object[] {
                mix.name(),
                loopCount,
                Median.of(rates[1]),
                Median.of(rates[0]),
                Median.ofRatios(rates[1], rates[0]),
                measuresApart ? Median.ofRatios(rates[2], rates[0]) : Double.NaN
            };
        } finally {
            for (Node node : nodes) {
                node.close();
            }
        }
    }

    private List<LoopClients> filledNode(Mix mix, int loopCount, List<Node> toClose) throws IOException {
        Node node = new Node(loopCount);
        toClose.add(node);
        for (Operation fill : mix.fills()) {
            node.fill(fill);
        }
        return node.driven;
    }

    /** The rates of each rival, by round. */
    private double[][] inTurns(List<List<LoopClients>> rivals, Mix mix, double secondsEach) throws IOException {
        double[][] rates = new double[rivals.size()][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            for (int rival = 0; rival < rivals.size(); rival++) {
                rates[rival][round] = rate(rivals.get(rival), mix, secondsEach / ROUNDS);
            }
        }
        return rates;
    }
}
