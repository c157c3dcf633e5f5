package io.ringtail.bench.changes;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * Clients that send one command after the other at a fixed pace, every other one a SET, the rest GETs whose answers are
 * checked, whatever becomes of the cluster.
 *
 * <p>A command's time counts from when it was due, not from when it was sent: a server that stalls makes all that
 * waited for it late, as it does for users. A client whose connection ends goes to the next node, as client libraries
 * do.
 *
 * <p>Started by one thread, which takes what was measured since the last time ({@link #take}); closed by it too.
 */
final class PacedClients implements AutoCloseable {
    private static final long LATENCY_LIMIT_NANOS = 120_000_000_000L;
    private static final int TIMEOUT_MILLIS = 10_000;

    private final Dataset dataset;
    private final long periodNanos;
    private final List<Integer> ports;
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofPlatform().daemon().name("client-", 0).factory());
    /** Guarded by {@code this}. */
    private Felt felt = new Felt();

    /** What clients felt during some time. */
    static final class Felt {
        /** In nanoseconds, of commands that were answered. */
        final Histogram latencies = new Histogram(LATENCY_LIMIT_NANOS, 3);
        /** Error replies. */
        long refused;
        /** Connections that ended or did not answer for 10 s, with a command unanswered. */
        long lost;
        /** Answers that were not the value of the key. */
        long wrong;
        /** The last error of any kind, empty when there was none. */
        String lastError = "";

        /** Adds what came after it. */
        void add(Felt later) {
            if (!later.lastError.isEmpty() && (refused == 0 || later.refused > 0)) {
                lastError = later.lastError;
            }
            latencies.add(later.latencies);
            refused += later.refused;
            lost += later.lost;
            wrong += later.wrong;
        }
    }

    /**
     * Starts them.
     *
     * @param perSecond commands of all clients together
     * @param ports of the nodes that clients connect to in turns
     */
    PacedClients(Dataset dataset, int count, int perSecond, List<Integer> ports) {
        this.dataset = dataset;
        this.periodNanos = TimeUnit.SECONDS.toNanos(count) / perSecond;
        this.ports = List.copyOf(ports);
        for (int i = 0; i < count; i++) {
            threads.execute(new Client(i));
        }
    }

    /** What has been measured since this was called last. */
    synchronized Felt take() {
        Felt taken = felt;
        felt = new Felt();
        return taken;
    }

    private synchronized void answered(long nanos, boolean right) {
        felt.latencies.recordValue(Math.clamp(nanos, 0, LATENCY_LIMIT_NANOS));
        if (!right) {
            felt.wrong++;
            felt.lastError = "a GET was answered with what was never written there";
        }
    }

    private synchronized void refused(String error) {
        felt.refused++;
        felt.lastError = error;
    }

    private synchronized void lost(String why) {
        felt.lost++;
        // What a server says tells more than that a connection ended.
        felt.lastError = felt.refused > 0 ? felt.lastError : why;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }

    private final class Client implements Runnable {
        private final SplittableRandom random;
        private int node;
        private long dueNanos;
        private boolean writes = true;

        Client(int number) {
            this.node = number;
            this.random = new SplittableRandom(number);
            // Not all at the same moment.
            this.dueNanos = System.nanoTime() - random.nextLong(periodNanos);
        }

        @Override
        public void run() {
            for (; awaitTurn(); node++) {
                try (RemoteServer server = Dataset.connect(ports.get(node % ports.size()), TIMEOUT_MILLIS)) {
                    do {
                        command(server);
                    } while (awaitTurn());
                } catch (IOException e) {
                    lost(String.valueOf(e.getMessage()));
                }
            }
        }

        /** Waits until the next command is due. Returns false when the clients are closed. */
        private boolean awaitTurn() {
            dueNanos += periodNanos;
            while (dueNanos - System.nanoTime() > 0 && !threads.isShutdown()) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            return !threads.isShutdown();
        }

        private void command(RemoteServer server) throws IOException {
            int key = random.nextInt(dataset.keys());
            writes = !writes;
            server.send(dataset.request(key, writes));
            Reply reply = server.receive();
            long nanos = System.nanoTime() - dueNanos;
            if (reply instanceof Reply.Failure error) {
                refused(error.text());
            } else {
                answered(nanos, dataset.isRight(key, writes, reply));
            }
        }
    }
}
