package io.ringtail.server.data;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.topology.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a restarted member wait until every event loop can reach a quorum for every key. Otherwise its first clients
 * would get {@code NOREPLICAS} for the tenth of a second that connecting takes. The wait is bounded: if too few other
 * members are up, clients should learn that.
 *
 * <p>A node alone waits for nobody. A node that is not a member yet waits a moment to be let in, and after that answers
 * {@code CLUSTERDOWN} until it is. So whoever starts nodes and then writes finds an empty cluster whole. A node that is
 * let in after the first write would get its partitions by a hand-over, during which every write takes two rounds.
 */
final class FirstLinks {
    private static final Logger LOG = LoggerFactory.getLogger(FirstLinks.class);
    private static final long WAIT_MILLIS_MAX = 5_000;
    private static final long JOIN_MILLIS_MAX = 2_000;
    /** How much longer the last of them may take. */
    private static final long LAST_MILLIS_MAX = 500;
    private static final long LOOK_MILLIS = 10;
    /** For one look that is not to wait, but for loops that are busy. */
    private static final long LOOK_MILLIS_MAX = 200;
    private static final int CONNECTIONS_MAX = 3;
    private static final int CONNECT_MILLIS_MAX = 200;

    private FirstLinks() {}

    /**
     * Returns when clients can be served, or the time is up. Blocks; not on a loop.
     *
     * @return whether every other member is reached, and clients are served by them
     */
    static boolean await(ClusterNode node) {
        if (!node.isMember()) {
            boolean ignored = await(node, _ -> node.isMember(), JOIN_MILLIS_MAX);
            return false;
        }
        if (node.isAlone()) {
            return false;
        }
        LOG.info("clients wait until enough of the other {} members are reached, at most {} s", node.ring().topology().members().size() - 1,
                WAIT_MILLIS_MAX / 1000);
        long began = System.nanoTime();
        if (!await(node, DataLoop::canServeAll, WAIT_MILLIS_MAX)) {
            LOG.warn("too few of the other members are reached; clients are served all the same, as far as that goes");
            return false;
        }
        LOG.info("reached after {} ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
        return await(node, DataLoop::reachesAll, LAST_MILLIS_MAX) && doOthersServe(node);
    }

    /** Whether every event loop can serve every key now. Blocks for a moment; not on a loop. */
    static boolean serveAll(ClusterNode node) {
        return await(node, DataLoop::canServeAll, LOOK_MILLIS_MAX);
    }

    /**
     * Where all members are started at once each would find all others there, and none serving. One that can be
     * connected to is enough.
     */
    private static boolean doOthersServe(ClusterNode node) {
        return node.ring().topology().members().stream()
                .filter(member -> member.id() != node.selfId())
                .limit(CONNECTIONS_MAX)
                .anyMatch(FirstLinks::serves);
    }

    /**
     * Whether a cluster can do without a node for a while, by the few others that are asked: each of them serves
     * clients. Blocks for as long as connecting takes.
     */
    static boolean isNotNeeded(List<Member> others) {
        return !others.isEmpty() && others.stream().limit(CONNECTIONS_MAX).allMatch(FirstLinks::serves);
    }

    private static boolean serves(Member member) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(member.host(), member.clientPort()), CONNECT_MILLIS_MAX);
            return true;
        } catch (IOException e) {
            LOG.debug("{}:{} serves no clients yet: {}", member.host(), member.clientPort(), e.toString());
            return false;
        }
    }

    /** Whether something came to be true of every event loop in time. */
    private static boolean await(ClusterNode node, Predicate<DataLoop> isSo, long millis) {
        List<DataLoop> loops = node.dataLoops();
        CountDownLatch waiting = new CountDownLatch(loops.size());
        AtomicBoolean over = new AtomicBoolean();
        for (DataLoop loop : loops) {
            loop.loop().execute(() -> look(loop, isSo, waiting, over));
        }
        try {
            return waiting.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            over.set(true);
        }
    }

    private static void look(DataLoop loop, Predicate<DataLoop> isSo, CountDownLatch waiting, AtomicBoolean over) {
        if (isSo.test(loop)) {
            waiting.countDown();
        } else if (!over.get()) {
            loop.loop().schedule(() -> look(loop, isSo, waiting, over), LOOK_MILLIS);
        }
    }
}
