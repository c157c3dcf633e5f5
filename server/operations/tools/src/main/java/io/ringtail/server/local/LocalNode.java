package io.ringtail.server.local;

import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node of a local cluster: its directory {@code node-N} with {@code data}, {@code log} (what the server says),
 * {@code pid} and {@code id}, and the process that may run on it. Confined to one thread; several programs at once on
 * one directory are told apart by the server's own lock on its data.
 */
record LocalNode(int number, ClusterPlan plan, Path directory, ServerJvm jvm) {
    private static final long STOP_TIMEOUT_MILLIS = 20_000;
    private static final long KILL_TIMEOUT_MILLIS = 10_000;
    private static final int ASK_TIMEOUT_MILLIS = 2_000;
    private static final int LOG_LINES_SHOWN = 5;

    int port() {
        return plan.port(number);
    }

    private Path pidFile() {
        return directory.resolve("pid");
    }

    Path log() {
        return directory.resolve("log");
    }

    /** The process that was started last, alive or not. */
    NodeProcess process() throws IOException {
        return NodeProcess.load(pidFile());
    }

    NodeProcess.State state() throws IOException {
        return process().state();
    }

    /**
     * Starts the server; it may take a moment until it serves.
     *
     * @param jvmOptions beside those that every node's JVM has
     */
    void start(List<String> jvmOptions) throws IOException {
        // The first node founds the cluster. Each later one gets the addresses of all before it: any may be down.
        start(
                jvmOptions,
                plan.numbers().stream().filter(other -> other < number).toList());
    }

    /** @param seeds the numbers of the nodes through which it joins */
    void start(List<String> jvmOptions, List<Integer> seeds) throws IOException {
        Files.createDirectories(directory);
        List<String> command = jvm.command(
                jvmOptions, plan.memoryLimit(), plan.serverOptions(number, seeds, directory.resolve("data")));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
        NodeProcess.of(process.pid()).save(pidFile());
    }

    /** SIGTERM, and SIGKILL when that has not helped in time; returns when the process is gone. */
    void stop() throws IOException {
        if (state() == NodeProcess.State.PAUSED) {
            // Its clients have given up waiting, so it need not finish what it was doing.
            kill();
        }
        signalStop();
        awaitStop();
    }

    /** Asks the process to end. */
    void signalStop() throws IOException {
        NodeProcess process = process();
        process.signal("TERM");
        // A stopped process gets it when it goes on.
        process.signal("CONT");
    }

    /** Waits for the end that was asked for, and brings it about in the end. True when it went by itself. */
    boolean awaitStop() throws IOException {
        if (process().await(NodeProcess.State.DEAD, STOP_TIMEOUT_MILLIS)) {
            return true;
        }
        kill();
        return false;
    }

    /** SIGKILL; returns when the process is gone. */
    void kill() throws IOException {
        NodeProcess process = process();
        process.signal("KILL");
        if (!process.await(NodeProcess.State.DEAD, KILL_TIMEOUT_MILLIS)) {
            throw new IOException("process " + process.pid() + " of node " + number + " does not end");
        }
    }

    void pause() throws IOException {
        signal("STOP", NodeProcess.State.PAUSED);
    }

    void resume() throws IOException {
        signal("CONT", NodeProcess.State.RUNNING);
    }

    private void signal(String name, NodeProcess.State wanted) throws IOException {
        NodeProcess process = process();
        if (process.state() == NodeProcess.State.DEAD) {
            throw new IOException("node " + number + " is dead; 'ringtail cluster restart " + number + "' starts it");
        }
        process.signal(name);
        if (!process.await(wanted, KILL_TIMEOUT_MILLIS)) {
            throw new IOException("node " + number + " is " + name(process.state()) + " in spite of SIG" + name);
        }
    }

    static String name(NodeProcess.State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    /**
     * A connection to its client port. It logs in with the password of the plan or, since a command may have changed
     * that, with {@code REDISCLI_AUTH}. If neither is right, the node says so in its next reply.
     */
    BlockingClient connect() throws IOException {
        BlockingClient client = new BlockingClient(port(), ASK_TIMEOUT_MILLIS);
        try {
            for (String password : List.of(plan.password(), System.getenv().getOrDefault("REDISCLI_AUTH", ""))) {
                if (!password.isEmpty() && !(client.call("AUTH", password) instanceof Reply.Failure)) {
                    break;
                }
            }
            return client;
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    /** Whether it serves clients, and {@link #connect} has no password for it. */
    boolean refusesLogin() {
        try (BlockingClient client = connect()) {
            return client.call("PING") instanceof Reply.Failure failure && failure.text().startsWith("NOAUTH");
        } catch (IOException e) {
            // It does not serve yet.
            return false;
        }
    }

    /** The id it has in the cluster, as it said itself once; null when it has not yet. */
    @Nullable String id() throws IOException {
        try {
            return Files.readString(directory.resolve("id")).trim();
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Keeps its id, so that others can be told whom to cut off while it does not answer. */
    void remember(String id) throws IOException {
        if (!id.equals(id())) {
            Files.writeString(directory.resolve("id"), id + "\n");
        }
    }

    /** What it said last, for one who asks why it is dead. */
    String lastWords() throws IOException {
        try {
            List<String> lines = Files.readString(log(), StandardCharsets.UTF_8).lines().toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size()));
        } catch (NoSuchFileException e) {
            return "(nothing)";
        }
    }

    /** Deletes all there is of it. */
    void wipe() throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
