package io.ringtail.server.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.local.FreePorts;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.ServerProcess;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Processes whose members change, and whose deletions settle within seconds. A machine has a number, two ports, a data
 * directory and a log file. Closing kills what is left. Confined to the test's thread.
 */
final class SoakCluster implements AutoCloseable {
    static final int MACHINES = 9;
    static final long DRIFT_MILLIS = 2_000;

    /** The grace of tombstones is at least twice this time, so a longer time would lengthen each quiet span. */
    static final long WRITE_TIMEOUT_MILLIS = 3_000;

    static final long READ_TIMEOUT_MILLIS = 10_000;

    private static final String SETTINGS = "--bind 127.0.0.1 --cluster-client-port off --memory-limit 128mb"
            + " --warm-up-max 0 --loglevel notice --partitions 16 --peer-timeout 5000 --repair-interval 1"
            + " --io-threads " + Integer.getInteger("ringtail.loops", 4)
            + " --read-timeout " + READ_TIMEOUT_MILLIS
            + " --write-timeout " + WRITE_TIMEOUT_MILLIS
            + " --tombstone-grace " + 2 * WRITE_TIMEOUT_MILLIS / 1000
            + " --clock-drift-max " + DRIFT_MILLIS / 1000;
    private static final Map<String, String> ENVIRONMENT = Map.of("JDK_JAVA_OPTIONS", "-ea -Dringtail.witnesses=true");

    /** Names a built checkout whose program runs instead, to see whether the soak finds a fault of that program. */
    private static final String CHECKOUT = System.getProperty("ringtail.soak.checkout", "");

    /** The machine of restored backups, which never joins. */
    static final int SPARE = MACHINES;

    private final Path directory;
    private final SoakJournal journal;
    private final int[] ports = FreePorts.several(MACHINES + 1);
    private final int[] nodePorts = FreePorts.several(MACHINES + 1);
    private final Set<Integer> members = new TreeSet<>();
    private final Set<Integer> formerMembers = new TreeSet<>();
    private final Map<Integer, ServerProcess> running = new TreeMap<>();

    /** Members that are down, joining or leaving. */
    private final Set<Integer> absent = new TreeSet<>();

    SoakCluster(Path directory, SoakJournal journal) {
        this.directory = directory;
        this.journal = journal;
    }

    List<Integer> members() {
        return List.copyOf(members);
    }

    /** The members that a client may use. */
    List<Integer> serving() {
        return members.stream().filter(node -> !absent.contains(node)).toList();
    }

    boolean areAllRunning() {
        return running.keySet().containsAll(members);
    }

    int port(int node) {
        return ports[node];
    }

    Path data(int node) {
        return directory.resolve("node-" + node);
    }

    /** Each use has a new connection, so that all event loops of a node get their turn. */
    SoakConnection connect(int node) throws IOException {
        return new SoakConnection(ports[node]);
    }

    String text(int node, String command) throws IOException {
        try (SoakConnection connection = connect(node)) {
            return connection.text(command);
        }
    }

    long figure(int node, String section, String name) throws IOException {
        return text(node, "INFO " + section)
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("INFO " + section + " lacks " + name));
    }

    // ---- processes

    /** Returns when the nodes take connections. */
    void start(List<Integer> nodes) throws IOException {
        for (int node : nodes) {
            journal.note("n" + node + " starts");
            running.put(
                    node,
                    CHECKOUT.isEmpty()
                            ? ServerProcess.launchAt(ports[node], ENVIRONMENT, List.of(), data(node), options(node))
                            : ServerProcess.launchFrom(Path.of(CHECKOUT), ports[node], data(node), options(node)));
        }
        for (int node : nodes) {
            ServerProcess process = running.get(node);
            assertThat(process.awaitReady())
                    .as("n%s starts: %s", node, process.output())
                    .isTrue();
        }
    }

    private String[] options(int node) {
        List<String> options = new ArrayList<>(List.of((SETTINGS + " --node-port " + nodePorts[node]).split(" ")));
        options.addAll(List.of("--keyspace", SoakKey.SIBLINGS + " conflict siblings"));
        options.addAll(List.of("--keyspace", SoakKey.UNREPLICATED + " replication-factor 1"));
        if (node != SPARE && members.size() > 1) {
            options.add("--join");
            options.add(members.stream()
                    .filter(other -> other != node)
                    .map(other -> "127.0.0.1:" + nodePorts[other])
                    .collect(Collectors.joining(",")));
        }
        return options.toArray(String[]::new);
    }

    void stop(int node) throws IOException {
        journal.note("n" + node + " stops");
        assertThat(running.get(node).terminate())
                .as("the exit code of n" + node)
                .isZero();
        ended(node);
    }

    void kill(int node) throws IOException {
        journal.note("n" + node + " is killed");
        assertSound();
        running.get(node).kill();
        ended(node);
    }

    private void ended(int node) throws IOException {
        absent.add(node);
        try (ServerProcess process = running.remove(node)) {
            keepLog(node, process);
            assertCleanLog(node, process);
        }
    }

    private void keepLog(int node, ServerProcess process) throws IOException {
        Path log = directory.resolve("node-" + node + ".log");
        Files.write(log, process.output(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Fails if a node has ended by itself, or has logged a broken assertion. */
    void assertSound() {
        running.forEach((node, process) -> {
            assertCleanLog(node, process);
            assertThat(process.isAlive()).as("n" + node + " runs").isTrue();
        });
    }

    private static void assertCleanLog(int node, ServerProcess process) {
        assertThat(process.output().stream()
                        .dropWhile(line -> !line.contains("AssertionError"))
                        .limit(20))
                .as("broken assertions of n" + node)
                .isEmpty();
    }

    // ---- members

    /** Starts empty machines, and returns them while partitions may still move. */
    List<Integer> join(int count) throws IOException {
        List<Integer> added = IntStream.range(0, MACHINES)
                .filter(node -> !members.contains(node))
                .limit(count)
                .boxed()
                .toList();
        members.addAll(added);
        absent.addAll(added);
        start(added);
        added.stream().filter(formerMembers::contains).forEach(_ -> journal.reach(SoakState.MACHINE_RETURNED));
        return added;
    }

    void beginLeave(List<Integer> nodes) {
        for (int node : nodes) {
            journal.note("n" + node + " leaves");
            absent.add(node);
            await("n" + node + " agrees to leave", () -> {
                try (SoakConnection connection = connect(node)) {
                    return Replies.text(connection.ask("RT.LEAVE")).equals("OK");
                }
            });
        }
    }

    void endLeave(List<Integer> nodes) throws IOException {
        members.removeAll(nodes);
        formerMembers.addAll(nodes);
        awaitCalm();
        for (int node : nodes) {
            stop(node);
            SoakDirectories.delete(data(node));
        }
        if (members.size() == 1 && !nodes.isEmpty()) {
            journal.reach(SoakState.SHRUNK_TO_ONE);
        }
    }

    // ---- waits

    /** Waits until all members are ready and know each other, and no partition moves. */
    void awaitCalm() {
        for (int node : members) {
            await("n" + node + " is calm", () -> isCalm(node));
        }
        absent.clear();
    }

    private boolean isCalm(int node) throws IOException {
        try (SoakConnection connection = connect(node)) {
            return connection.text("RT.READY").equals("READY")
                    && Replies.list(connection.ask("RT.NODES")).size() == members.size()
                    && connection.text("RT.TRANSFERS").contains("settled")
                    && connection
                            .text("INFO cluster")
                            .lines()
                            .noneMatch(line ->
                                    line.matches("cluster_(members_down|partitions_(leaderless|catching_up)):[1-9].*"));
        }
    }

    /** Waits until these nodes may purge what has ended by a time. A single node only goes by its clock. */
    void awaitSettled(List<Integer> nodes, long endMillis) {
        long throughMillis = endMillis + DRIFT_MILLIS;
        awaitTime(throughMillis + 2 * WRITE_TIMEOUT_MILLIS);
        for (int node : nodes) {
            await(
                    "deletions settle at n" + node,
                    () -> members.size() == 1
                            || 1000 * figure(node, "cluster", "deletions_settled_time") > throughMillis);
        }
    }

    void awaitTime(long millis) {
        for (long left; (left = millis - System.currentTimeMillis()) > 0; ) {
            LockSupport.parkNanos(Duration.ofMillis(left).toNanos());
        }
    }

    /** A node that does not serve yet is asked again. Any other failure ends the wait. */
    void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(Patience.LIMIT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .until(() -> {
                    assertSound();
                    try {
                        return condition.call();
                    } catch (SoakConnection.NotServed e) {
                        journal.note("waiting until " + what + ": " + e.getMessage());
                        return false;
                    }
                });
    }

    @Override
    public void close() throws IOException {
        running.values().forEach(ServerProcess::close);
        for (Map.Entry<Integer, ServerProcess> each : running.entrySet()) {
            keepLog(each.getKey(), each.getValue());
        }
    }
}
