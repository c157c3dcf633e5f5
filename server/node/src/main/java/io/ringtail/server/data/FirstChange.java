package io.ringtail.server.data;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.Transport;
import java.util.concurrent.TimeUnit;

/**
 * Waits for the first change of the cluster after this node is warm: a new epoch, or a member that is lost or comes
 * back. At that moment all nodes compile code that they have not used before. A request goes through several of them
 * and would wait for a compiler at each, so from then on the {@linkplain CompilerThreads compiler threads} give way.
 *
 * <p>Confined to the control loop.
 */
final class FirstChange {
    private static final long WARM_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long LOOK_MILLIS = 250;
    /**
     * So many in a row have to find more or fewer members in reach: one may have met a full queue, or a moment's
     * silence.
     */
    private static final int LOOKS = 2;

    private final Runnable changed;
    private boolean isAwaited;
    private int reached;
    private int looks;

    /** @param changed run once, on the loop */
    FirstChange(Runnable changed) {
        this.changed = changed;
    }

    /**
     * Begins to look when the node has been running for a minute.
     *
     * @param links to the other members, on the same loop
     */
    void await(Loop loop, ClusterNode node, Transport links) {
        loop.schedule(
                () -> {
                    isAwaited = true;
                    reached = countReached(node, links);
                    look(loop, node, links);
                },
                WARM_MILLIS);
    }

    /**
     * To be told as soon as it does: what requests meet first is the new epoch. Those of a node alone meet nobody
     * else's.
     */
    void epochBegan(Topology topology) {
        if (isAwaited && topology.members().size() > 1) {
            isAwaited = false;
            changed.run();
        }
    }

    private void look(Loop loop, ClusterNode node, Transport links) {
        if (!isAwaited) {
            return;
        }
        looks = countReached(node, links) == reached ? 0 : looks + 1;
        if (looks < LOOKS) {
            loop.schedule(() -> look(loop, node, links), LOOK_MILLIS);
        } else {
            isAwaited = false;
            changed.run();
        }
    }

    private static int countReached(ClusterNode node, Transport links) {
        int count = 0;
        for (Member member : node.ring().topology().members()) {
            count += member.id() != node.selfId() && links.isResponsive(member.id()) ? 1 : 0;
        }
        return count;
    }
}
