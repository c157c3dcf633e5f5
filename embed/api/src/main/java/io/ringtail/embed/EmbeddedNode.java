package io.ringtail.embed;

import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.io.Threads;
import io.ringtail.engine.record.Key;
import io.ringtail.server.Server;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.DataDirectory;
import io.ringtail.server.config.FileDescriptors;
import io.ringtail.server.config.Settings;
import io.ringtail.server.data.ClusterDataSource;
import io.ringtail.server.data.DeathReport;
import io.ringtail.server.data.HostProcess;
import io.ringtail.server.data.Readiness;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of a node in another program's process. One thread opens the node, waits for a request to stop, and closes
 * the node. The request comes from the program, from a client that sends {@code SHUTDOWN}, or from a failure.
 *
 * <p>Made by {@link RingtailBuilder}. Safe for concurrent use.
 *
 * <p>All other threads of the node are started from this thread, and inherit that they are daemons and which group they
 * are in. So the node keeps no JVM alive, and the group hears when one of them dies.
 */
final class EmbeddedNode implements HostProcess {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);
    private static final AtomicInteger NUMBER = new AtomicInteger();
    /** Reached only by a node that joins a cluster: a node alone waits for nobody. */
    private static final long READY_SECONDS_MAX = 300;
    private static final long LOOK_MILLIS = 5;

    private final Configuration configuration;
    private final DataFolder folder;
    private final Thread thread;
    private final CompletableFuture<Running> started = new CompletableFuture<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile @Nullable Server server;
    private volatile boolean isToStop;
    private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();

    // The first thread that has died, and why. They are two fields because there may be no memory for an object.
    private volatile String deadName = "";
    private volatile @Nullable Throwable deathCause;

    /** A node that serves. */
    record Running(int port, Server server, ClusterView cluster) {
        /** Where other nodes reach it. */
        int nodePort() {
            Topology topology = cluster.node().ring().topology();
            return topology.members().get(topology.indexOf(cluster.node().selfId())).nodePort();
        }
    }

    private EmbeddedNode(Configuration configuration, DataFolder folder) {
        this.configuration = configuration;
        this.folder = folder;
        DeathReport report = new DeathReport(this);
        ThreadGroup group = new ThreadGroup("ringtail-" + NUMBER.incrementAndGet()) {
            @Override
            public void uncaughtException(Thread dead, Throwable cause) {
                report.uncaughtException(dead, cause);
            }
        };
        // The node must not hold on to the inheritable thread locals of the program.
        thread = new Thread(group, this::run, group.getName(), 0, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(EmbeddedNode.class.getClassLoader());
    }

    /**
     * Starts a node, and returns when every command can be served. When that fails, or the caller is interrupted,
     * nothing of the node is left.
     *
     * @throws RingtailException saying why there is no node
     */
    static EmbeddedNode start(Configuration configuration, DataFolder folder) {
        EmbeddedNode node = new EmbeddedNode(configuration, folder);
        node.thread.start();
        try {
            Running ignored = node.started.get();
            return node;
        } catch (ExecutionException e) {
            Threads.join(node.thread);
            Throwable cause = e.getCause();
            throw RingtailException.of(cause == null ? e : cause);
        } catch (InterruptedException e) {
            node.stopAndAwaitEnd();
            Thread.currentThread().interrupt();
            throw new RingtailException("interrupted while the node was starting", e);
        }
    }

    Running running() {
        return started.join();
    }

    /** Its callbacks run on no thread of the node, so they may close it. */
    CompletableFuture<@Nullable Void> stopped() {
        return stopped.whenCompleteAsync((_, _) -> Threads.join(thread));
    }

    /**
     * Stops the node, and returns when its threads, ports, memory and files are free. Again without effect.
     *
     * @throws RingtailException when not all could be written; it is free all the same
     */
    void stop() {
        stopAndAwaitEnd();
        Throwable wrong = failure.getAndSet(null);
        if (wrong != null) {
            throw RingtailException.of(wrong);
        }
    }

    private void stopAndAwaitEnd() {
        requestStop();
        Threads.join(thread);
    }

    private void requestStop() {
        isToStop = true;
        Server asked = server;
        if (asked != null) {
            asked.requestStop();
        }
    }

    private void run() {
        // Deletes the temporary folder of a node that the program has not closed.
        Thread atExit = new Thread(this::stopAndAwaitEnd, thread.getName() + "-exit");
        try {
            if (folder.isTemporary()) {
                Runtime.getRuntime().addShutdownHook(atExit);
            }
            serve();
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            failure.set(e);
        }
        if (deathCause instanceof Throwable cause) {
            failure.set(new IOException(deadName + " died, and the node has closed: " + cause, cause));
        }
        try {
            folder.release();
            boolean ignored = Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IOException e) {
            failure.compareAndSet(null, e);
        } catch (IllegalStateException e) {
            LOG.debug("the JVM ends, and the node with it");
        }
        Throwable wrong = failure.get();
        if (wrong != null && !started.completeExceptionally(wrong)) {
            LOG.error("the node in {} did not stop cleanly", folder.path(), wrong);
        }
        boolean ignored =
                wrong == null ? stopped.complete(null) : stopped.completeExceptionally(RingtailException.of(wrong));
    }

    /**
     * Hashes a key, so that a JVM on which that fails is found out at the start and not by the first client.
     *
     * @throws IOException naming the option of the JVM that is in the way
     */
    private static void checkJvm() throws IOException {
        try {
            Key ignored = new Key().set(0, new byte[Long.BYTES]);
        } catch (UnsupportedOperationException | LinkageError e) {
            throw new IOException("this JVM denies sun.misc.Unsafe, by which keys are hashed: start it with --sun-misc-unsafe-memory-access=allow", e);
        }
    }

    private void serve() throws IOException, InterruptedException {
        checkJvm();
        DataDirectory.check(configuration.text(Settings.DATA_DIR));
        FileDescriptors.reserve(configuration);
        ClusterDataSource data = ClusterDataSource.open(configuration, this);
        try (Server opened = new Server(configuration, data, DataCommands::register)) {
            server = opened;
            Running running = new Running(opened.open(), opened, data.cluster());
            awaitReady(running, 1);
            opened.services().ready().set(true);
            started.complete(running);
            if (!isToStop) {
                opened.awaitStop();
            }
        }
    }

    /**
     * Returns when the node knows of so many members, itself included, and can serve every key.
     *
     * @throws IOException naming what is missing, when that takes too long or the node is stopped meanwhile
     */
    void awaitReady(Running running, int members) throws IOException, InterruptedException {
        Readiness readiness = new Readiness(running.cluster());
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS_MAX);
        while (true) {
            int known = running.cluster().node().ring().topology().members().size();
            String missing = known < members ? (members - known) + " more members" : readiness.awaited();
            if (missing == null) {
                return;
            }
            if (System.nanoTime() - until > 0) {
                throw new IOException("the node still waits for " + missing);
            }
            if (isToStop || running.server().awaitStop(LOOK_MILLIS)) {
                throw new IOException("the node was stopped while it waited for " + missing);
            }
        }
    }

    // ---- what the node does to the process

    @Override
    public void storeDied() {
        requestStop();
    }

    @Override
    public void threadDied(Thread dead, Throwable cause) {
        if (deathCause == null) {
            deadName = dead.getName();
            deathCause = cause;
        }
        requestStop();
    }

    @Override
    public void compilersGiveWay() {
        // The compilers work for the program, too.
    }
}
