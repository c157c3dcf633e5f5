package io.ringtail.server.local;

import io.ringtail.protocol.client.BlockingClient;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Makes a node leave its cluster, from outside: tells another member that the node is to go, and waits until the others
 * have taken over its partitions. The node may be up or down. Blocks; confined to one thread.
 *
 * <p>The cluster goes on with it when the caller ends. A later call waits for the same end.
 *
 * @param asked the node that is told and asked, which stays
 */
record Leave(LocalNode node, LocalNode asked, String id) {
    Leave(LocalNode node, LocalNode asked) throws IOException {
        this(node, asked, NodeReport.idOf(node));
    }

    /** One of some nodes that runs and is a member. */
    static LocalNode askable(List<LocalNode> nodes) throws IOException {
        for (LocalNode node : nodes) {
            if (NodeReport.of(node).members() > 0) {
                return node;
            }
        }
        throw new IOException("no other node is up");
    }

    /** @param left how many nodes there will be */
    static void throwIfTooFewWouldBeLeft(LocalNode asked, int left) throws IOException {
        try (BlockingClient client = asked.connect()) {
            List<String> factors = Answer.all(client.call("RT.KEYSPACE"), "replication-factor");
            int most = factors.stream().mapToInt(Leave::replicasOf).max().orElse(1);
            if (left < most) {
                throw new IOException(left + " nodes would be left, fewer than the " + most + " replicas that keys have; --force removes it all the same");
            }
        }
    }

    /** The replicas that keys will have by a factor such as {@code 3}, {@code a:3,b:2} or {@code 3->a:3,b:2}. */
    static int replicasOf(String factor) {
        int change = factor.lastIndexOf("->");
        return Arrays.stream(factor.substring(change < 0 ? 0 : change + 2).split(",", -1))
                .mapToInt(share -> Integer.parseInt(share.substring(share.lastIndexOf(':') + 1)))
                .sum();
    }

    void begin() throws IOException {
        if (isMember()) {
            try (BlockingClient client = asked.connect()) {
                String ignored = client.text("RT.REMOVE", id);
            } catch (IOException e) {
                throw new IOException("node " + node.number() + " cannot be removed: " + e.getMessage(), e);
            }
        }
    }

    /**
     * Returns when the node is no member any more.
     *
     * @throws IOException also when that takes longer; then it goes on all the same
     */
    void await(long timeoutSeconds) throws IOException {
        if (!Polling.await(TimeUnit.SECONDS.toMillis(timeoutSeconds), () -> !isMember())) {
            throw new IOException("node " + node.number() + " has not left within " + timeoutSeconds
                    + " s; what it owns is handed over further, and 'remove " + node.number() + "' waits for it again");
        }
    }

    boolean isMember() throws IOException {
        try (BlockingClient client = asked.connect()) {
            return Answer.all(client.call("RT.NODES"), "id").contains(id);
        }
    }

    /**
     * Returns when all nodes that run say that every partition is where it should be. Asked twice: what has just
     * changed is noticed a moment later.
     *
     * @throws IOException also when that takes longer
     */
    static void awaitSettled(List<LocalNode> nodes, long timeoutMillis) throws IOException {
        long begun = System.nanoTime();
        for (int settled = 0; settled < 2; Polling.pause()) {
            settled = isSettled(nodes) ? settled + 1 : 0;
            if (System.nanoTime() - begun > TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
                throw new IOException("partitions are still handed over after " + timeoutMillis / 1000 + " s; 'settle' waits for them, too");
            }
        }
    }

    private static boolean isSettled(List<LocalNode> nodes) throws IOException {
        boolean asked = false;
        for (LocalNode node : nodes) {
            if (node.state() == NodeProcess.State.RUNNING) {
                try (BlockingClient client = node.connect()) {
                    // A node that is shut out never hears of the end.
                    if (Answer.all(client.call("RT.TOPOLOGY"), "member").contains("0")) {
                        continue;
                    }
                    List<String> states = Answer.all(client.call("RT.TRANSFERS"), "state");
                    if (!states.contains("settled")) {
                        return false;
                    }
                    asked = true;
                }
            }
        }
        if (!asked) {
            throw new IOException("no node is up");
        }
        return true;
    }
}
