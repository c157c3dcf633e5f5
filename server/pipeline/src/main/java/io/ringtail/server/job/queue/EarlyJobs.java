package io.ringtail.server.job.queue;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.server.job.pipeline.JobBatch;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Holds forwarded jobs back while this node starts. A job without a leader comes to a key's first replica as soon as
 * its sender's link is up, and the sender gives every error to its client. This node may not know the time yet, or lack
 * its own links. All jobs together wait for at most one {@code write-timeout}. Confined to its event loop.
 */
final class EarlyJobs {
    private static final int LOOK_MILLIS = 10;

    private final DataLoop links;
    private final LoopQueue queues;
    private final Queue<JobBatch> held = new ArrayDeque<>();
    private int looksLeft;

    EarlyJobs(DataLoop links, LoopQueue queues) {
        this.links = links;
        this.queues = queues;
        looksLeft = links.node().options().quorums().writeTimeoutMillis() / LOOK_MILLIS;
    }

    void add(long senderId, JobBatch batch) {
        if (looksLeft == 0 && held.isEmpty()) {
            queues.add(batch);
            return;
        }
        held.add(batch);
        if (held.size() == 1) {
            maybeRelease(senderId);
        }
    }

    private void maybeRelease(long senderId) {
        if (looksLeft > 0 && isStarting(senderId)) {
            looksLeft--;
            links.loop().schedule(() -> maybeRelease(senderId), LOOK_MILLIS);
            return;
        }
        looksLeft = 0;
        while (held.poll() instanceof JobBatch batch) {
            queues.add(batch);
        }
    }

    /** A version is 0 until the first link. A quorum that is lost after all first links holds no job back. */
    private boolean isStarting(long senderId) {
        ClusterNode node = links.node();
        boolean mayLackLinks = node.ring().topology().members().stream()
                .anyMatch(member ->
                        member.id() != node.selfId() && links.calls().version(member.id()) < ProtocolVersion.LEADERS);
        return node.refusal() != null
                || node.clock().refusal() != null
                || (mayLackLinks && (links.calls().version(senderId) == 0 || !links.canServeAll()));
    }
}
