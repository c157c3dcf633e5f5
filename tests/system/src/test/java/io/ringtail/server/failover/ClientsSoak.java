package io.ringtail.server.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.ringtail.server.process.ClusterProcesses;
import io.ringtail.server.process.Namespaces;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.ServerProcess;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Real clients and job queues find their way through Sentinel while their node is restarted, killed and unplugged:
 * {@code ./ringtail soak clients}. It prints how long each stood still, and fails if one does not go on or a rolling
 * restart loses a job. Needs root, for network namespaces.
 *
 * <p>The programs in {@code src/test/clients} print {@code sent N} for a job that was taken, and {@code done N} for a
 * job or a command that has run.
 */
class ClientsSoak {
    private static final int NODES = 3;
    private static final int SENTINEL_PORT = 26379;
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(30);
    private static final Path PROGRAMS = Path.of("src/test/clients").toAbsolutePath();

    /** So many results in a row show that a client works. */
    private static final int STEADY = 40;

    /** What one client has done. */
    private static final class Progress {
        final Set<String> sent = ConcurrentHashMap.newKeySet();
        final Set<String> done = ConcurrentHashMap.newKeySet();
        final AtomicLong longestGapMillis = new AtomicLong();
        private long lastNanos = System.nanoTime();

        synchronized void take(String line) {
            if (line.startsWith("sent ")) {
                sent.add(line.substring(5));
            } else if (line.startsWith("done ")) {
                done.add(line.substring(5));
                longestGapMillis.accumulateAndGet((System.nanoTime() - lastNanos) / 1_000_000, Math::max);
                lastNanos = System.nanoTime();
            }
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private final Map<String, Progress> clients = new LinkedHashMap<>();
    private final List<Process> processes = new ArrayList<>();
    private volatile boolean isOver;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void clientsGoOnAtAnotherNode() throws Exception {
        try (Namespaces network = Objects.requireNonNull(Namespaces.createIfPossible(NODES), "this needs root");
                ClusterProcesses cluster = new ClusterProcesses(directory, NODES, "--sentinel-port", "" + SENTINEL_PORT)
                        .network(network)
                        .start()) {
            startClients(cluster);
            measure("start", () -> {});
            measure("rolling restart", () -> {
                for (int node = 0; node < NODES; node++) {
                    cluster.terminate(node);
                    cluster.restart(node);
                    awaitReady(cluster, node);
                }
            });
            clients.forEach((name, progress) -> {
                Set<String> sent = Set.copyOf(progress.sent);
                await("all jobs of " + name).atMost(RECOVERY_MAX).until(() -> progress.done.containsAll(sent));
            });
            int killed = named(cluster, 0);
            measure("kill -9", () -> cluster.kill(killed));
            cluster.restart(killed);
            awaitReady(cluster, killed);
            int silent = named(cluster, killed);
            measure("silent host", () -> network.unplug(silent));
        } finally {
            isOver = true;
            processes.forEach(Process::destroyForcibly);
        }
    }

    private static void awaitReady(ClusterProcesses cluster, int node) {
        cluster.awaitAnswer(
                node, Patience.LIMIT, reply -> WireClient.text(reply).equals("READY"), "RT.READY");
    }

    private static int named(ClusterProcesses cluster, int by) {
        try (Jedis sentinel = new Jedis(cluster.address(by).getHost(), SENTINEL_PORT)) {
            String host = sentinel.sentinelGetMasterAddrByName("mymaster").getFirst();
            return IntStream.range(0, NODES)
                    .filter(node -> cluster.address(node).getHost().equals(host))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void measure(String title, Step fault) throws IOException {
        clients.values().forEach(progress -> progress.longestGapMillis.set(0));
        fault.run();
        Map<String, Integer> before = new HashMap<>();
        clients.forEach((name, progress) -> before.put(name, progress.done.size()));
        try {
            await().atMost(RECOVERY_MAX)
                    .untilAsserted(() -> assertThat(clients.keySet())
                            .as("after the %s; see %s", title, directory)
                            .allMatch(name -> clients.get(name).done.size() >= before.get(name) + STEADY));
        } finally {
            System.out.println("longest pause in ms, " + title + ": "
                    + clients.entrySet().stream()
                            .map(each -> each.getKey() + " " + each.getValue().longestGapMillis)
                            .collect(Collectors.joining(", ")));
        }
    }

    @SuppressWarnings("deprecation") // most applications use this pool of Jedis
    private void startClients(ClusterProcesses cluster) throws IOException {
        List<String> hosts =
                cluster.addressesBut().stream().map(HostAndPort::getHost).toList();
        Map<String, String> environment = new HashMap<>(
                Map.of("NODES", String.join(" ", hosts), "RINGTAIL_LISTEN", "127.0.0.1:" + ServerProcess.freePort()));
        IntStream.range(0, NODES)
                .forEach(node -> environment.put("RINGTAIL_" + (node + 1), "" + cluster.address(node)));
        launch(
                "balancer",
                environment,
                List.of(
                        "haproxy",
                        "-f",
                        Path.of("../../packaging/haproxy.cfg").toAbsolutePath().toString()));
        for (String name : List.of("redis-py", "haproxy", "celery", "ioredis", "node-redis", "bullmq")) {
            boolean isPython = Set.of("redis-py", "haproxy", "celery").contains(name);
            List<String> command = new ArrayList<>(
                    isPython ? List.of("/usr/bin/python3", "clients.py", name) : List.of("node", "clients.cjs", name));
            command.addAll(hosts);
            follow(name, launch(name, environment, command));
        }
        follow("sidekiq", launch("sidekiq", environment, List.of("sidekiq", "-c", "2", "-r", "./sidekiq_jobs.rb")));

        JedisSentinelPool pool = new JedisSentinelPool(
                "mymaster",
                hosts.stream().map(host -> host + ":" + SENTINEL_PORT).collect(Collectors.toSet()));
        repeat("jedis", pool, () -> {
            try (Jedis jedis = pool.getResource()) {
                jedis.incr("jedis");
            }
        });
        RedisClient lettuce = RedisClient.create();
        lettuce.setOptions(ClientOptions.builder()
                .socketOptions(SocketOptions.builder()
                        .connectTimeout(Duration.ofSeconds(1))
                        .tcpUserTimeout(SocketOptions.TcpUserTimeoutOptions.builder()
                                .enable()
                                .tcpUserTimeout(Duration.ofSeconds(1))
                                .build())
                        .build())
                .build());
        RedisURI uri = RedisURI.create(
                "redis-sentinel://" + String.join(",", hosts) + "?sentinelMasterId=mymaster&timeout=1s");
        var connection = lettuce.connect(uri);
        repeat("lettuce", lettuce, () -> connection.sync().incr("lettuce"));
    }

    private Process launch(String name, Map<String, String> environment, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(PROGRAMS.toFile())
                .redirectError(directory.resolve(name + ".log").toFile());
        builder.environment().putAll(environment);
        processes.add(builder.start());
        return processes.getLast();
    }

    private void follow(String name, Process process) {
        Progress progress = new Progress();
        clients.put(name, progress);
        Thread.ofPlatform()
                .daemon()
                .start(() -> process.inputReader(UTF_8)
                        .lines()
                        .takeWhile(_ -> !isOver)
                        .forEach(progress::take));
    }

    private void repeat(String name, AutoCloseable client, Runnable command) {
        Progress progress = new Progress();
        clients.put(name, progress);
        Thread.ofPlatform().daemon().start(() -> {
            try (client) {
                for (int number = 0; !isOver; number++) {
                    attempt(command, progress, number);
                    LockSupport.parkNanos(50_000_000);
                }
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static void attempt(Runnable command, Progress progress, int number) {
        try {
            command.run();
            progress.take("done " + number);
        } catch (JedisException | RedisException | CancellationException e) {
            // The pause that this causes is what is measured.
        }
    }
}
