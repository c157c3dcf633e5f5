package io.ringtail.server.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import io.ringtail.server.local.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/**
 * Paced applications on real clients in cluster mode. Each uses ever new keys that begin with its name and a colon. A
 * refresh period of zero leaves a client at its default. Confined to the test's thread.
 */
final class ClusterApplications implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final Path PROGRAMS = Path.of("src/test/clients").toAbsolutePath();

    private interface Step {
        void run(String key) throws Exception;
    }

    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final List<Process> processes = new ArrayList<>();
    private final Path directory;
    private final int port;
    private volatile boolean isOver;

    ClusterApplications(Path directory, int port) {
        this.directory = directory;
        this.port = port;
    }

    /** The errors that applications have seen since the last call. */
    List<String> takeErrors() {
        return Stream.generate(errors::poll).takeWhile(Objects::nonNull).toList();
    }

    void startJedis(Duration refresh, boolean usesPipelines) {
        var builder = RedisClusterClient.builder().nodes(Set.of(new HostAndPort(HOST, port)));
        RedisClusterClient client = (refresh.isZero() ? builder : builder.topologyRefreshPeriod(refresh)).build();
        repeat("jedis", client, key -> {
            client.set(key, "value");
            assertThat(client.get(key)).isEqualTo("value");
            if (usesPipelines) {
                try (var pipeline = client.pipelined()) {
                    var reply = pipeline.get(key);
                    pipeline.sync();
                    assertThat(reply.get()).isEqualTo("value");
                }
            }
        });
    }

    void startLettuce(Duration refresh) {
        RedisURI uri = RedisURI.create("redis://" + HOST + ":" + port + "?timeout=2s");
        var resources = ClientResources.builder()
                .reconnectDelay(Delay.constant(Duration.ofMillis(500)))
                .build();
        var client = io.lettuce.core.cluster.RedisClusterClient.create(resources, uri);
        if (!refresh.isZero()) {
            var options = ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(refresh);
            client.setOptions(ClusterClientOptions.builder()
                    .topologyRefreshOptions(options.build())
                    .build());
        }
        var commands = client.connect().sync();
        AutoCloseable both = () -> {
            client.close();
            resources.shutdown().sync();
        };
        repeat("lettuce", both, key -> {
            commands.set(key, "value");
            assertThat(commands.get(key)).isEqualTo("value");
        });
    }

    void startIoredis(Duration refresh) throws IOException {
        String script = PROGRAMS.resolve("cluster.cjs").toString();
        follow("ioredis", builder("ioredis", "node", script, "" + port, "" + refresh.toMillis()));
    }

    void startRedisPy() throws IOException {
        String script = PROGRAMS.resolve("cluster.py").toString();
        follow("redis-py", builder("redis-py", program("RINGTAIL_REDIS_PY"), script, "" + port));
    }

    /** SeaweedFS looks each file up with go-redis' {@code ClusterClient}. So this needs no compiler for Go. */
    void startGoRedis() throws IOException {
        Files.writeString(directory.resolve("filer.toml"), """
            [redis_cluster2]
            enabled = true
            addresses = ["%s:%s"]
            keyPrefix = "go-redis:"
            """.formatted(HOST, port));
        int[] ports = FreePorts.several(4);
        String options = "server -dir=. -ip=%s -volume=false -master.telemetry=false -filer -filer.localSocket=socket"
                        .formatted(HOST)
                + " -filer.port=%s -filer.port.grpc=%s -master.port=%s -master.port.grpc=%s"
                        .formatted(ports[0], ports[1], ports[2], ports[3]);
        launch(builder("go-redis", program("RINGTAIL_SEAWEEDFS"), options.split(" ", -1)));
        HttpClient http = HttpClient.newHttpClient();
        repeat("go-redis", http, key -> {
            var request = HttpRequest.newBuilder(URI.create("http://" + HOST + ":" + ports[0] + "/" + key));
            assertThat(http.send(request.build(), BodyHandlers.discarding()).statusCode())
                    .isEqualTo(404);
        });
    }

    /** It runs until it meets an error. Only the {@code maxrate} of its user paces it. */
    Process startBenchmark(String user) throws IOException {
        Path program = Path.of(program("RINGTAIL_REDIS_8_8")).resolveSibling("redis-benchmark");
        String options =
                "--cluster -h %s -p %s --user %s -a any -c 4 -q GET redis-benchmark:{tag}".formatted(HOST, port, user);
        return launch(builder("redis-benchmark", program.toString(), options.split(" ", -1)));
    }

    private static String program(String variable) {
        return Objects.requireNonNull(System.getenv(variable), variable);
    }

    private ProcessBuilder builder(String name, String program, String... arguments) {
        return new ProcessBuilder(
                        Stream.concat(Stream.of(program), Stream.of(arguments)).toList())
                .directory(directory.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(name + ".log").toFile()));
    }

    private Process launch(ProcessBuilder builder) throws IOException {
        processes.add(builder.start());
        return processes.getLast();
    }

    private void follow(String name, ProcessBuilder builder) throws IOException {
        Process process = launch(builder.redirectOutput(ProcessBuilder.Redirect.PIPE));
        Thread.ofPlatform()
                .daemon()
                .start(() -> process.inputReader(UTF_8).lines().forEach(line -> errors.add(name + ": " + line)));
    }

    private void repeat(String name, AutoCloseable client, Step step) {
        Thread.ofPlatform().daemon().start(() -> {
            try (client) {
                for (int number = 0; !isOver; number++) {
                    attempt(name, step, number);
                    LockSupport.parkNanos(50_000_000);
                }
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private void attempt(String name, Step step, int number) {
        try {
            step.run(name + ":" + number);
        } catch (Exception | AssertionError e) {
            errors.add(name + ": " + e.toString().replace('\n', ' '));
        }
    }

    @Override
    public void close() {
        isOver = true;
        processes.forEach(Process::destroyForcibly);
    }
}
