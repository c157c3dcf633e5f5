package io.ringtail.server.local;

import io.ringtail.server.process.Patience;
import io.ringtail.server.process.ServerImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.commands.ProtocolCommand;

/**
 * The steps of {@code ringtail cluster}, for the tests of that command: each is taken by an object of its own, as each
 * command line has one, so that only files connect them. Made for a test, and closed by it, which kills what still
 * runs. Confined to its thread.
 */
final class SteppedCluster implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = Patience.MILLIS;

    /** Little memory, few partitions to elect and to move, and restarts that do not wait for the compiler. */
    static final List<String> SMALL = List.of("--memory-limit", "64mb", "--partitions", "64", "--warm-up-max", "0");

    private final Path directory;
    private final int port;

    /** One command line. */
    @FunctionalInterface
    interface Step {
        void run(LocalCluster cluster) throws IOException;
    }

    /** @param port of the first node; the others follow it */
    SteppedCluster(Path directory, int port) {
        this.directory = directory;
        this.port = port;
    }

    /** What it says. */
    String run(Step step) throws IOException {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
        ServerImage image = ServerImage.get();
        ServerJvm jvm = new ServerJvm(true, image.jvmOptions(), List.of(), image.classPath());
        try (LocalCluster cluster = new LocalCluster(directory, out, jvm)) {
            step.run(cluster);
        }
        return said.toString(StandardCharsets.UTF_8);
    }

    /** A new cluster with little memory, whose replicas compare every few seconds. */
    void up(int nodes, String... options) throws IOException {
        run(cluster -> cluster.up(nodes, port, null, null, null, comparingOften(options)));
    }

    static List<String> comparingOften(String... options) {
        List<String> all = new ArrayList<>(SMALL);
        all.addAll(List.of("--repair-interval", "5"));
        all.addAll(List.of(options));
        return all;
    }

    /** Nothing goes between nodes of the one side and nodes of the other. */
    void cut(List<Integer> side, List<Integer> other) throws IOException {
        run(cluster -> {
            for (int one : side) {
                for (int two : other) {
                    cluster.cut(one, two, false);
                }
            }
        });
    }

    void heal() throws IOException {
        run(LocalCluster::heal);
    }

    /** @param node its number, from 1 */
    Jedis client(int node) {
        return new Jedis("127.0.0.1", port + node - 1, TIMEOUT_MILLIS);
    }

    /** A client that is answered from what the node itself holds. */
    Jedis clientOfItAlone(int node) {
        Jedis jedis = client(node);
        jedis.sendCommand(word("RT.CONSISTENCY"), "READ", "LOCAL_ONE");
        return jedis;
    }

    /** A command that Jedis has no method for. */
    static ProtocolCommand word(String name) {
        return () -> name.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (var nodes = Files.newDirectoryStream(directory, "node-*")) {
            for (Path node : nodes) {
                NodeProcess.load(node.resolve("pid")).signal("KILL");
            }
        }
    }
}
