package io.ringtail.server.peer;

import static org.awaitility.Awaitility.await;

import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.Server;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.SettingsReader;
import io.ringtail.server.data.ClusterDataSource;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** A whole node in this process, configured by the lines of a file. Confined to the test's thread. */
final class GuardedNode implements AutoCloseable {
    final int nodePort;
    final int port;
    private final Path directory;
    private final ClusterDataSource data;
    private final Server server;

    GuardedNode(Path directory, String... lines) throws IOException {
        this(directory, ServerProcess.freePort(), ServerProcess.freePort(), lines);
    }

    private GuardedNode(Path directory, int port, int nodePort, String... lines) throws IOException {
        this.directory = directory;
        this.port = port;
        this.nodePort = nodePort;
        String file = "port " + port + "\nnode-port " + nodePort + "\ndata-dir " + directory
                + "\nbind 127.0.0.1\nio-threads 1\nmemory-limit 64mb\nwarm-up-max 0\ncluster-client-port off"
                + "\npartitions 16\ncluster-name test\nwrite-timeout 30000\n" + String.join("\n", lines);
        Configuration configuration = new Configuration();
        SettingsReader reader = new SettingsReader(configuration);
        reader.text("test.conf", file.getBytes(StandardCharsets.UTF_8));
        reader.finish();
        data = ClusterDataSource.open(configuration);
        server = new Server(configuration, data, DataCommands::register);
        server.open();
    }

    static void eventually(Callable<Boolean> condition) {
        await().atMost(Patience.LIMIT).pollInterval(Duration.ofMillis(10)).until(condition);
    }

    /** Stops this node if it runs, and starts it with other settings. */
    GuardedNode restart(String... lines) throws IOException {
        close();
        return new GuardedNode(directory, port, nodePort, lines);
    }

    /** The line that has another node join this one. */
    String join() {
        return "join 127.0.0.1:" + nodePort;
    }

    ClusterView cluster() {
        return Objects.requireNonNull(data.cluster());
    }

    /** Waits until this node is let in by the other or one of them refuses. Returns the refusal, or "member". */
    String joins(GuardedNode seed) {
        Troubles troubles = cluster().traffic().troubles;
        eventually(() -> cluster().node().isMember()
                || String.valueOf(troubles.of("127.0.0.1", seed.nodePort)).contains("refuse"));
        return cluster().node().isMember() ? "member" : String.valueOf(troubles.of("127.0.0.1", seed.nodePort));
    }

    /** Waits until the data loops of both nodes have a link to the other. */
    void awaitLinksWith(GuardedNode other) {
        eventually(() -> reaches(other) && other.reaches(this));
    }

    private boolean reaches(GuardedNode other) throws Exception {
        var loop = cluster().node().dataLoops().getFirst();
        var version = new CompletableFuture<Integer>();
        loop.loop().execute(() -> version.complete(loop.calls().version(other.data.nodeId())));
        return version.get() > 0;
    }

    /** Runs commands on one connection, and returns the last reply. */
    String ask(String... commands) throws IOException {
        try (BlockingClient client =
                new BlockingClient(new Socket(InetAddress.getLoopbackAddress(), port), Patience.MILLIS)) {
            Reply last = client.call(commands[0].split(" ", -1));
            for (int i = 1; i < commands.length; i++) {
                last = client.call(commands[i].split(" ", -1));
            }
            return last.toString();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
