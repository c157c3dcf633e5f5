package io.ringtail.bench.mixes;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Programs;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which systems are measured, and the contestants they come to. Confined to the main thread. */
final class Lineup {
    enum Peer {
        none,
        redis,
        valkey,
        kvrocks
    }

    @Option(names = "--nodes", paramLabel = "COUNT", description = "1, or a cluster beside peers with as many copies")
    private int nodes = 1;

    @Option(
            names = "--peers",
            paramLabel = "PEER",
            split = ",",
            description = "of ${COMPLETION-CANDIDATES}; a list (default: all that are installed)")
    private @Nullable List<Peer> peers;

    @Option(names = "--redis", paramLabel = "PROGRAM", description = "default: redis-server on the path")
    private @Nullable Path redis;

    @Option(names = "--valkey", paramLabel = "PROGRAM", description = "default: valkey-server on the path")
    private @Nullable Path valkey;

    @Option(names = "--kvrocks", paramLabel = "PROGRAM", description = "default: kvrocks on the path; one node only")
    private @Nullable Path kvrocks;

    @Option(names = "--other", paramLabel = "DIR", description = "a built checkout of another version, to compare with")
    private @Nullable Path other;

    @Option(names = "--memory-limit", paramLabel = "MB", description = "of each node of Ringtail")
    private int memoryLimitMegabytes = (int) (Long.parseLong(Settings.MEMORY_LIMIT.defaultText()) >> 20);

    @Option(
            names = "--ringtail-option",
            paramLabel = "WORD",
            description = "a further option for 'ringtail server'; may be repeated")
    private @Nullable List<String> ringtailOptions;

    @Option(
            names = "--redis-option",
            paramLabel = "WORD",
            description = "a further option for Redis and Valkey; may be repeated")
    private @Nullable List<String> redisOptions;

    @Option(
            names = "--also-java",
            paramLabel = "OPTIONS",
            description = "measure Ringtail with these JVM options too, as in --also-java=-XX:+UseZGC; may be repeated")
    private @Nullable List<String> javaVariants;

    @Option(
            names = "--also-setting",
            paramLabel = "LINE",
            description = "measure Ringtail with this setting too, as in 'compression none'; may be repeated")
    private @Nullable List<String> settingVariants;

    @Option(names = "--also-single", description = "measure a single node beside the cluster")
    private boolean alsoSingle;

    @Option(names = "--also-watched", description = "measure Ringtail with all keys watched too, and nobody reading")
    private boolean alsoWatched;

    @Option(names = "--to-one-node", description = "all clients connect to the same node of the cluster")
    private boolean toOneNode;

    int nodes() {
        return nodes;
    }

    /**
     * Returns Ringtail, the peers, and other versions and variants of Ringtail, which all run on {@code core}.
     *
     * @throws IllegalArgumentException when an option asks for something that is not there
     */
    List<Contestant> contestants(int core) {
        Subcommand.requireWithin("--nodes", nodes, 1, 9);
        List<Contestant> all = new ArrayList<>();
        all.add(ringtail("Ringtail", nodes, thisVersion("", List.of(), core)));
        String redisProgram = program(Peer.redis, redis, "redis-server");
        if (redisProgram != null) {
            all.add(likeRedis("Redis", redisProgram, core));
        }
        String valkeyProgram = program(Peer.valkey, valkey, "valkey-server");
        if (valkeyProgram != null) {
            all.add(likeRedis("Valkey", valkeyProgram, core));
        }
        String kvrocksProgram = program(Peer.kvrocks, kvrocks, "kvrocks");
        if (kvrocksProgram != null && nodes == 1) {
            all.add(new Contestant(
                    "Kvrocks",
                    true,
                    _ -> SystemUnderTest.of(
                            "Kvrocks",
                            ServerUnderTest.kvrocks(
                                    kvrocksProgram, CpuAffinity.prefix(core), List.of("--workers", "1")))));
        } else if (kvrocksProgram != null && (peers != null || kvrocks != null)) {
            throw new IllegalArgumentException("Kvrocks is measured with --nodes 1 only");
        }
        if (alsoWatched) {
            all.add(watched(ringtail("watched", nodes, thisVersion("", List.of(), core))));
        }
        Path checkout = other;
        if (checkout != null) {
            requireProgram("--other", checkout.resolve("ringtail"));
            all.add(ringtail(
                    "other", nodes, mix -> own -> ServerUnderTest.ofCheckout(checkout, core, limit(mix), with(own))));
        }
        if (javaVariants != null) {
            javaVariants.stream()
                    .distinct()
                    .forEach(options -> all.add(ringtail(options, nodes, thisVersion(options, List.of(), core))));
        }
        if (settingVariants != null) {
            for (String line : settingVariants.stream().distinct().toList()) {
                all.add(ringtail(line, nodes, thisVersion("", List.of(("--" + line).split("\\s+", 2)), core)));
            }
        }
        if (alsoSingle) {
            all.add(ringtail("single node", 1, thisVersion("", List.of(), core)));
        }
        return all;
    }

    /** Returns null when the peer is not wanted, or when nobody has asked for it and it is not installed. */
    private @Nullable String program(Peer peer, @Nullable Path given, String usualName) {
        if (peers != null && !peers.contains(peer)) {
            return null;
        }
        if (given != null) {
            requireProgram("--" + peer, given);
            return given.toAbsolutePath().toString();
        }
        if (Programs.isOnPath(usualName)) {
            return usualName;
        }
        if (peers != null) {
            throw new IllegalArgumentException("there is no " + usualName + " on the path; name it by --" + peer);
        }
        return null;
    }

    private static void requireProgram(String option, Path program) {
        if (!Files.isRegularFile(program) || !Files.isExecutable(program)) {
            throw new IllegalArgumentException(option + ": " + program + " is not a program");
        }
    }

    private int limit(Mix mix) {
        return mix.conditions().memoryLimitMegabytes().orElse(memoryLimitMegabytes);
    }

    private Function<Mix, SystemUnderTest.Starter> thisVersion(String javaOptions, List<String> options, int core) {
        return mix -> own -> ServerUnderTest.ringtail(
                javaOptions,
                CpuAffinity.prefix(core),
                limit(mix),
                with(Stream.concat(own.stream(), options.stream()).toList()));
    }

    private Contestant ringtail(String name, int count, Function<Mix, SystemUnderTest.Starter> node) {
        return new Contestant(name, false, mix -> SystemUnderTest.ringtail(name, count, !toOneNode, node.apply(mix)));
    }

    /** A feed without a group waits from its second entry on. All nodes go on listing its keys and their expiries. */
    private static Contestant watched(Contestant plain) {
        return new Contestant(plain.name(), false, mix -> {
            SystemUnderTest system = plain.starter().start(mix);
            ServerUnderTest first = system.servers().getFirst();
            String[] create = {"RT.FEED", "CREATE", "all", "PREFIX", "", "STREAM", "bench:feed", "MAXLEN", "1"};
            if (first.request(create) instanceof Reply.Failure failure) {
                system.close();
                throw new IOException("it creates no feed: " + failure.text());
            }
            return system;
        });
    }

    private Contestant likeRedis(String name, String program, int core) {
        List<String> options = redisOptions == null ? List.of() : redisOptions;
        return new Contestant(
                name,
                true,
                _ -> nodes == 1
                        ? SystemUnderTest.of(name, ServerUnderTest.redis(program, core, options))
                        : SystemUnderTest.redisWithReplicas(program, nodes - 1, core, options));
    }

    private List<String> with(List<String> options) {
        return ringtailOptions == null
                ? options
                : Stream.concat(options.stream(), ringtailOptions.stream()).toList();
    }
}
