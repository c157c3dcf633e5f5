package io.ringtail.server.clients;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.server.local.FreePorts;
import io.ringtail.server.process.ClusterProcesses;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisMonitor;
import redis.clients.jedis.exceptions.JedisConnectionException;

/**
 * Real clients in cluster mode work while a node joins, and another is killed and returns: {@code ./ringtail soak
 * cluster-clients}. It prints their errors, and how long after a change of the map each has last gone to a wrong node.
 * It fails if a client does not learn the map, or sees an error in the join or the return.
 */
class ClusterClientsSoak {
    private static final Set<String> ALL =
            Set.of("jedis", "lettuce", "redis-py", "ioredis", "go-redis", "redis-benchmark");
    private static final Pattern GET = Pattern.compile("(?i)] \"get\" \"(([a-z-]+):[^\"]*)\"");
    private static final Duration LEARNING_MAX = Duration.ofSeconds(90);
    private static final Duration CHANGE_MAX = Duration.ofSeconds(60);
    private static final int KILLED = 2;

    /** So many reads in a row at the right nodes show that a client has the map. */
    private static final int STEADY = 50;

    /** A read that {@code MONITOR} has shown at the node with this port. */
    private record Read(String client, String key, int port, long nanos) {}

    private final Queue<Read> reads = new ConcurrentLinkedQueue<>();
    private ClusterApplications applications;
    private int firstPort;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void clientsWorkWithAnOldMap() throws IOException {
        run("none", Duration.ZERO, Set.of("go-redis", "redis-benchmark"));
    }

    @Test
    void refreshesFindTheLeaders() throws IOException {
        run("redis-py go-redis", Duration.ofSeconds(5), ALL);
    }

    @Test
    void redirectsFindTheLeaders() throws IOException {
        run("jedis lettuce redis-py ioredis go-redis", Duration.ZERO, ALL);
    }

    private void run(String redirected, Duration refresh, Set<String> learners) throws IOException {
        System.out.println("redirected: " + redirected + "; seconds between refreshes: " + refresh.toSeconds());
        String[] options = {
            "--cluster-redirect-clients",
            redirected,
            "--cluster-secret",
            "of the soak",
            "--io-threads",
            "1",
            "--warm-up-max",
            "2000"
        };
        try (ClusterProcesses cluster =
                        ClusterProcesses.patient(directory, 3, options).start();
                var started =
                        new ClusterApplications(directory, cluster.server(0).port())) {
            applications = started;
            firstPort = cluster.server(0).port();
            assertThat(cluster.text(0, "ACL", "SETUSER", "paced", "on", "nopass", "~*", "+@all", "maxrate=10"))
                    .isEqualTo("OK");
            for (int node = 0; node < cluster.size(); node++) {
                monitor(cluster.server(node));
            }
            awaitMasters(3);
            applications.startGoRedis();
            applications.startRedisPy();
            applications.startIoredis(refresh);
            applications.startJedis(refresh, !redirected.contains("jedis"));
            applications.startLettuce(refresh);
            change(cluster, learners);
        }
    }

    /** redis-benchmark never adds a node, and ends when one dies. So it is started anew with each map. */
    private void change(ClusterProcesses cluster, Set<String> learners) throws IOException {
        Process benchmark = applications.startBenchmark("paced");
        measure("start", ALL);
        int[] ports = FreePorts.several(2);
        try (ServerProcess joined = cluster.launchAnother(ports[0], ports[1])) {
            assertThat(joined.awaitReady()).isTrue();
            monitor(joined);
            awaitMasters(4);
            await("the end of the join")
                    .atMost(CHANGE_MAX)
                    .untilAsserted(() -> assertThat(SlotPorts.ask(firstPort).slotCount(joined.clusterClientPort()))
                            .isEqualTo(4096));
            benchmark = restart(benchmark);
            assertThat(measure("join", learners)).isEmpty();

            cluster.kill(KILLED);
            long killedNanos = System.nanoTime();
            awaitMasters(3);
            System.out.println("  kill -9: in the map after ms " + (System.nanoTime() - killedNanos) / 1_000_000);
            benchmark.destroyForcibly();
            benchmark = applications.startBenchmark("paced");
            measure("kill -9", learners);

            cluster.restart(KILLED);
            monitor(cluster.server(KILLED));
            awaitMasters(4);
            restart(benchmark);
            assertThat(measure("return", learners)).isEmpty();
        }
    }

    private Process restart(Process benchmark) throws IOException {
        assertThat(benchmark.isAlive()).as("redis-benchmark; see %s", directory).isTrue();
        benchmark.destroyForcibly();
        return applications.startBenchmark("paced");
    }

    private void awaitMasters(int count) {
        await(count + " masters")
                .atMost(CHANGE_MAX)
                .untilAsserted(
                        () -> assertThat(SlotPorts.ask(firstPort).masterCount()).isEqualTo(count));
    }

    /** Waits until all clients work and the learners have the map. Returns the errors since the last call. */
    private List<String> measure(String title, Set<String> learners) throws IOException {
        reads.clear();
        long startNanos = System.nanoTime();
        SlotPorts map = SlotPorts.ask(firstPort);
        Map<String, Long> learnedMillis = new TreeMap<>();
        List<String> errors;
        try {
            await(title + "; see " + directory).atMost(LEARNING_MAX).until(() -> {
                for (String client : ALL) {
                    List<Read> right = readsOf(client).reversed().stream()
                            .takeWhile(read -> map.of(read.key()) == read.port())
                            .toList();
                    if (right.size() >= STEADY) {
                        learnedMillis.put(client, (right.getLast().nanos() - startNanos) / 1_000_000);
                    }
                }
                return learnedMillis.keySet().containsAll(learners)
                        && ALL.stream().allMatch(client -> readsOf(client).size() >= 2 * STEADY);
            });
        } finally {
            errors = applications.takeErrors();
            System.out.println("  " + title + ": at the right nodes after ms " + learnedMillis);
            errors.stream()
                    .collect(groupingBy(error -> error, TreeMap::new, counting()))
                    .forEach((error, count) -> System.out.println("    " + count + " times " + error));
        }
        return errors;
    }

    private List<Read> readsOf(String client) {
        return reads.stream().filter(read -> read.client().equals(client)).toList();
    }

    private void monitor(ServerProcess server) {
        int port = server.clusterClientPort();
        Thread.ofPlatform().daemon().start(() -> {
            try (Jedis jedis = new Jedis("127.0.0.1", server.port(), Patience.MILLIS)) {
                jedis.monitor(new JedisMonitor() {
                    @Override
                    public void onCommand(String line) {
                        Matcher get = GET.matcher(line);
                        if (get.find()) {
                            reads.add(new Read(get.group(2), get.group(1), port, System.nanoTime()));
                        }
                    }
                });
            } catch (JedisConnectionException e) {
                // The node has ended.
            }
        });
    }
}
