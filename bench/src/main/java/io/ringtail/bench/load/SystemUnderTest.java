package io.ringtail.bench.load;

import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.local.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * What a comparison compares: one server, or several that keep replicas of the same data. Its CPU time and its memory
 * are those of all its processes.
 *
 * <p>Started by a comparison, which closes it; {@link #close} closes all servers. Confined to one thread.
 *
 * @param isSpread whether clients connect to all servers, or all to the first
 * @param replicasAwaited that its clients wait for by a command of their own, for a write to be as safe as elsewhere
 * @param readiness whether a server sees all the others that it needs
 */
public record SystemUnderTest(
        String name, List<ServerUnderTest> servers, boolean isSpread, int replicasAwaited, Question<Boolean> readiness)
        implements Closeable {
    private static final long READY_LIMIT_NANOS = 30_000_000_000L;
    private static final long READY_CHECK_NANOS = 20_000_000;

    /** Starts a node with some options beside its own. */
    public interface Starter {
        ServerUnderTest start(List<String> options) throws IOException;
    }

    /** One server on its own, which it owns from now on. */
    public static SystemUnderTest of(String name, ServerUnderTest server) {
        return new SystemUnderTest(name, List.of(server), false, 0, ready -> true);
    }

    /** One node of Ringtail on its own, or a {@link #ringtailCluster} of more. */
    public static SystemUnderTest ringtail(String name, int nodes, boolean isSpread, Starter starter)
            throws IOException {
        return nodes == 1 ? of(name, starter.start(List.of())) : ringtailCluster(name, nodes, isSpread, starter);
    }

    /**
     * A Ringtail cluster whose members all have all keys' replicas, or as many as {@code replication-factor} is.
     *
     * @param nodes how many
     * @param isSpread whether clients connect to all nodes, or all to the first
     */
    public static SystemUnderTest ringtailCluster(String name, int nodes, boolean isSpread, Starter starter)
            throws IOException {
        List<ServerUnderTest> servers = new ArrayList<>();
        try {
            int firstNodePort = FreePorts.one();
            for (int i = 0; i < nodes; i++) {
                List<String> all = new ArrayList<>(List.of(
                        "--node-port", Integer.toString(i == 0 ? firstNodePort : FreePorts.one())));
                if (i > 0) {
                    all.addAll(List.of("--join", "127.0.0.1:" + firstNodePort));
                }
                servers.add(starter.start(all));
            }
            SystemUnderTest cluster = new SystemUnderTest(
                    name + " x" + nodes, servers, isSpread, 0, server -> seesCluster(server, nodes));
            cluster.awaitReady();
            return cluster;
        } catch (IOException e) {
            throw closing(servers, e);
        }
    }

    /** A Redis master with replicas, for one of which each batch of writes waits. */
    public static SystemUnderTest redisWithReplicas(String program, int replicas, int core, List<String> options)
            throws IOException {
        List<ServerUnderTest> servers = new ArrayList<>();
        // Replicas begin at once, and outlive the others' turns, in which they are stopped.
        List<String> shared = new ArrayList<>(List.of("--repl-diskless-sync-delay", "0", "--repl-timeout", "3600"));
        shared.addAll(options);
        try {
            servers.add(ServerUnderTest.redis(program, core, shared));
            for (int i = 0; i < replicas; i++) {
                List<String> all = new ArrayList<>(shared);
                all.addAll(List.of(
                        "--replicaof", "127.0.0.1", Integer.toString(servers.getFirst().port())));
                servers.add(ServerUnderTest.redis(program, core, all));
            }
            SystemUnderTest system = new SystemUnderTest(
                    "Redis x" + (replicas + 1) + " WAIT 1", servers, false, 1, server -> hasReplicas(server, replicas));
            system.awaitReady();
            return system;
        } catch (IOException e) {
            throw closing(servers, e);
        }
    }

    private static IOException closing(List<ServerUnderTest> servers, IOException why) {
        for (ServerUnderTest server : servers) {
            try {
                server.close();
            } catch (IOException e) {
                why.addSuppressed(e);
            }
        }
        return why;
    }

    /** Every member owns a share, and this one can write to all of them now. */
    private static boolean seesCluster(ServerUnderTest server, int nodes) throws IOException {
        try (BlockingClient client = server.connect()) {
            return client.call("CLUSTER", "INFO") instanceof Reply.Bulk info
                    && info.text().contains("cluster_known_nodes:" + nodes + "\r")
                    && info.text().contains("cluster_size:" + nodes + "\r")
                    && !(client.call("RT.CONSISTENCY", "WRITE", "ALL") instanceof Reply.Failure)
                    && !(client.call("SET", "bench:ready", "1") instanceof Reply.Failure);
        }
    }

    private static boolean hasReplicas(ServerUnderTest server, int replicas) throws IOException {
        String info = server.request("INFO", "replication") instanceof Reply.Bulk bulk ? bulk.text() : "";
        return info.contains("role:slave")
                ? info.contains("master_link_status:up")
                : info.split("state=online", -1).length - 1 == replicas;
    }

    /** Waits until each of its servers sees the others, as after a start and a pause. */
    private void awaitReady() throws IOException {
        long startNanos = System.nanoTime();
        for (ServerUnderTest server : servers) {
            while (!readiness.ask(server)) {
                if (System.nanoTime() - startNanos > READY_LIMIT_NANOS) {
                    throw new IOException("the servers of " + name + " do not find each other: " + server.lastOutput());
                }
                LockSupport.parkNanos(READY_CHECK_NANOS);
            }
        }
    }

    /** Where clients connect, in turns. */
    public int[] ports() {
        return servers.stream().limit(isSpread ? servers.size() : 1).mapToInt(ServerUnderTest::port).toArray();
    }

    /** Asks one server something. */
    public interface Question<T> {
        T ask(ServerUnderTest server) throws IOException;
    }

    /** The answers of all its servers, in their order. */
    public <T> List<T> ofEach(Question<T> question) throws IOException {
        List<T> answers = new ArrayList<>();
        for (ServerUnderTest server : servers) {
            answers.add(question.ask(server));
        }
        return answers;
    }

    public double sum(Question<Double> question) throws IOException {
        return ofEach(question).stream().mapToDouble(Double::doubleValue).sum();
    }

    /** The last of what each of its servers has printed, a line for each. */
    public String lastOutput() throws IOException {
        return "\n  " + String.join("\n  ", ofEach(ServerUnderTest::lastOutput));
    }

    public double compilerSeconds() {
        return servers.stream().mapToDouble(ServerUnderTest::compilerSeconds).sum();
    }

    /** Waits until its JVMs' compilers rest. They may give way to requests, and get little of a busy core. */
    public void awaitCompiled() {
        for (double before = 0; compilerSeconds() - before > 0.02; LockSupport.parkNanos(100_000_000)) {
            before = compilerSeconds();
        }
    }

    public void moveCompilersToDriver() throws IOException {
        for (ServerUnderTest server : servers) {
            new Compilers(server.pid()).moveBeside(ProcessHandle.current().pid());
        }
    }

    public void moveCompilersBack() throws IOException {
        for (ServerUnderTest server : servers) {
            new Compilers(server.pid()).moveBeside(server.pid());
        }
    }

    /** Stops all its processes where they are, until {@link #resume}. */
    public void pause() throws IOException {
        for (ServerUnderTest server : servers) {
            server.pause();
        }
    }

    /** Goes on, and waits until its servers have found each other again. */
    public void resume() throws IOException {
        for (ServerUnderTest server : servers) {
            server.resume();
        }
        awaitReady();
    }

    /** Kills all its servers, waits for their ends, deletes their data. */
    @Override
    public void close() throws IOException {
        IOException failure = closing(servers, new IOException("the data of " + name + " cannot be deleted"));
        if (failure.getSuppressed().length > 0) {
            throw failure;
        }
    }
}
