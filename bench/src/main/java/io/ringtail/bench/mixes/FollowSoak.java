package io.ringtail.bench.mixes;

import io.ringtail.bench.DriverThreads;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.LoadResult;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.local.FreePorts;
import io.ringtail.server.migration.Importer;
import io.ringtail.server.migration.LiveImport;
import io.ringtail.server.migration.Progress;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Several servers and an import follow one node of three, under one mix after the other. Meanwhile another node is
 * killed, a fourth one joins and leaves, and the links are cut. After each mix, all must have the same keys, and none
 * may have needed a second copy. Confined to one thread; the load and the import have their own.
 */
final class FollowSoak {
    private static final int MEMORY_MEGABYTES = 384;
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final int PAGE_KEYS = 200;

    /** By then the keys with a short life are gone. */
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(70);

    private enum Trouble {
        KILL,
        JOIN,
        CUT,
        LEAVE
    }

    private final SystemUnderTest cluster;
    private final ServerUnderTest source;
    private final List<ServerUnderTest> followers;
    private final Draws draws = new Draws(1, System::currentTimeMillis);
    private @Nullable ServerUnderTest fourth;

    private FollowSoak(SystemUnderTest cluster, List<ServerUnderTest> followers) {
        this.cluster = cluster;
        this.followers = followers;
        source = cluster.servers().getFirst();
    }

    private static ServerUnderTest startNode(List<String> options) throws IOException {
        // Many cold processes share few cores, and a hand-over takes time for each partition.
        List<String> patient = List.of(
                "--read-timeout", "20000", "--write-timeout", "20000", "--peer-timeout", "5000", "--partitions", "64");
        return ServerUnderTest.ringtail(
                -1,
                MEMORY_MEGABYTES,
                Stream.concat(options.stream(), patient.stream()).toList());
    }

    static void run(List<String> programs, double fillShare, double seconds, Consumer<String> say) throws IOException {
        List<ServerUnderTest> followers = new ArrayList<>();
        try (SystemUnderTest cluster = SystemUnderTest.ringtailCluster("Ringtail", 3, true, FollowSoak::startNode)) {
            for (String program : programs) {
                followers.add(ServerUnderTest.redis(
                        program, -1, List.of("--enable-debug-command", "local", "--appendonly", "no")));
            }
            followers.add(startNode(List.of()));
            FollowSoak soak = new FollowSoak(cluster, followers);
            try {
                soak.run(fillShare, seconds, say);
            } finally {
                followers.addAll(Stream.ofNullable(soak.fourth).toList());
            }
        } finally {
            for (ServerUnderTest follower : followers) {
                follower.close();
            }
        }
    }

    private void run(double fillShare, double seconds, Consumer<String> say) throws IOException {
        List<Mix> mixes = Mix.builtIn();
        fill(mixes.getFirst(), fillShare);
        for (ServerUnderTest follower : followers.subList(0, followers.size() - 1)) {
            say.accept(Info.of(follower).version() + " follows");
            var _ = follower.request("REPLICAOF", "127.0.0.1", "" + source.port());
        }
        AtomicBoolean isStopped = new AtomicBoolean();
        CompletableFuture<Boolean> importing = DriverThreads.start(() -> runImport(isStopped));
        FollowLag.await("all followers", () -> Info.of(source).number("followers") == followers.size());
        for (int i = 0; i < mixes.size(); i++) {
            Mix mix = mixes.get(i);
            Trouble trouble = Trouble.values()[i % Trouble.values().length];
            if (i > 0) {
                var _ = Replies.text(source.request("FLUSHALL"));
                fill(mix, fillShare);
            }
            long operations = drive(mix, trouble, seconds);
            long startNanos = System.nanoTime();
            awaitFollowers();
            double waited = (System.nanoTime() - startNanos) / 1e9;
            say.accept(String.format(
                    Locale.ROOT,
                    "%s, %s: %,d operations; behind=0 after %.1f s; %,d keys are equal",
                    mix.name(),
                    trouble.name().toLowerCase(Locale.ROOT),
                    operations,
                    waited,
                    compare()));
        }
        isStopped.set(true);
        if (!DriverThreads.result(importing)) {
            throw new IOException("the import has left something out");
        }
        long copies =
                source.output().filter(line -> line.contains("gets a snapshot")).count();
        long resumed = source.output()
                .filter(line -> line.contains("goes on at offset"))
                .count();
        say.accept(followers.size() + " followers took " + copies + " full copies, and resumed " + resumed + " times");
        if (copies != followers.size()) {
            throw new IOException("a follower has needed a second copy");
        }
    }

    private static RemoteServer connect(ServerUnderTest server) throws IOException {
        return RemoteServer.connect(new Endpoint("127.0.0.1", server.port(), null, null, null, TIMEOUT_MILLIS));
    }

    private boolean runImport(AtomicBoolean isStopped) throws IOException {
        Progress progress =
                new Progress(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        try (RemoteServer from = connect(source);
                RemoteServer to = connect(followers.getLast());
                Importer importer = new Importer(to, true, progress)) {
            new LiveImport(from.endpoint(), importer, isStopped::get)
                    .run(followers.getLast().directory().resolve(".."), true);
        }
        return progress.finish();
    }

    /** The third node is the one that is killed, so no client connects to it. */
    private long load(List<Mix.Operation> operations, Extent extent, Draws from) throws IOException {
        // A command may meet a node that dies. The comparison goes by what the cluster has in the end.
        ErrorTally errors = new ErrorTally();
        LoadResult result = MixClient.run(Arrays.copyOf(cluster.ports(), 2), extent, operations, from, errors);
        return result.requests() - errors.count();
    }

    private void fill(Mix mix, double share) throws IOException {
        for (Mix.Operation fill : mix.fills()) {
            Extent extent = new Extent(4, Math.min(16, mix.pipelineMax()), (long) Math.ceil(share * fill.count()), 600);
            var _ = load(List.of(fill), extent, Draws.from(0));
        }
    }

    /** The load goes on until the trouble is over. */
    private long drive(Mix mix, Trouble trouble, double seconds) throws IOException {
        Extent second = new Extent(4, Math.min(4, mix.pipelineMax()), Long.MAX_VALUE, 1);
        long endNanos = System.nanoTime() + (long) (seconds * 1e9);
        long operations = load(mix.operations(), second, draws);
        CompletableFuture<Trouble> suffered = DriverThreads.start(() -> suffer(trouble));
        while (!suffered.isDone() || System.nanoTime() - endNanos < 0) {
            operations += load(mix.operations(), second, draws);
        }
        var _ = DriverThreads.result(suffered);
        return operations;
    }

    private Trouble suffer(Trouble trouble) throws IOException {
        switch (trouble) {
            case KILL -> {
                cluster.servers().getLast().kill();
                cluster.servers().getLast().restart();
            }
            case CUT -> {
                var _ = Replies.number(source.request("CLIENT", "KILL", "TYPE", "replica"));
            }
            case JOIN -> {
                String nodePort = Replies.text(Replies.element(source.request("CONFIG", "GET", "node-port"), 1));
                fourth = startNode(List.of("--node-port", "" + FreePorts.one(), "--join", "127.0.0.1:" + nodePort));
                awaitMembers(4);
            }
            case LEAVE -> {
                try (ServerUnderTest leaving = Objects.requireNonNull(fourth)) {
                    fourth = null;
                    var _ = Replies.text(leaving.request("RT.LEAVE"));
                    awaitMembers(3);
                }
            }
        }
        return trouble;
    }

    private void awaitMembers(int count) throws IOException {
        FollowLag.await(count + " members with a share", () -> {
            String info = Replies.text(source.request("CLUSTER", "INFO"));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            return info.contains("cluster_known_nodes:" + count + "\r")
                    && info.contains("cluster_size:" + count + "\r")
                    && Info.of(source).number("cluster_partitions_moving") == 0;
        });
    }

    private void awaitFollowers() throws IOException {
        FollowLag.await("behind=0", () -> {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            Info info = Info.of(source);
            return info.number("followers") == followers.size() && info.number("followers_behind_millis") == 0;
        });
    }

    /**
     * Returns the number of keys. Keys may expire during a comparison, so it is repeated if the mix has any that do.
     */
    private long compare() throws IOException {
        boolean mayExpire = Info.of(source).fields().getOrDefault("db0", "").matches(".*expires=[1-9].*");
        for (long startNanos = System.nanoTime(); ; awaitFollowers()) {
            long keyCount = Replies.number(source.request("DBSIZE"));
            String difference = difference(keyCount);
            if (difference == null) {
                return keyCount;
            }
            if (!mayExpire || System.nanoTime() - startNanos > EXPIRY_NANOS) {
                throw new IOException(difference);
            }
        }
    }

    private @Nullable String difference(long keyCount) throws IOException {
        Map<String, Reply> wanted = digests(source);
        for (ServerUnderTest follower : followers) {
            Map<String, Reply> found = digests(follower);
            String name = Info.of(follower).version();
            // A replica counts the expired keys that it has not been told to delete.
            long held = Replies.number(follower.request("DBSIZE"));
            if (held != keyCount || found.size() != wanted.size()) {
                return name + " holds " + held + " keys and shows " + found.size() + ", and the source has " + keyCount;
            }
            for (Map.Entry<String, Reply> key : wanted.entrySet()) {
                if (!key.getValue().equals(found.get(key.getKey()))) {
                    return name + " has another " + key.getKey();
                }
            }
        }
        return null;
    }

    private static Map<String, Reply> digests(ServerUnderTest server) throws IOException {
        Map<String, Reply> digests = new HashMap<>();
        try (RemoteServer asked = connect(server)) {
            String cursor = "0";
            do {
                Reply page = asked.call("SCAN", cursor, "COUNT", PAGE_KEYS);
                cursor = Replies.text(Replies.element(page, 0));
                List<Object> words = new ArrayList<>(List.of("DEBUG", "DIGEST-VALUE"));
                for (Reply key : Replies.list(Replies.element(page, 1))) {
                    words.add(Replies.text(key));
                }
                List<Reply> answers = words.size() == 2 ? List.of() : Replies.list(asked.call(words.toArray()));
                for (int i = 0; i < answers.size(); i++) {
                    digests.put(words.get(i + 2).toString(), answers.get(i));
                }
            } while (!cursor.equals("0"));
        }
        return digests;
    }
}
