package io.ringtail.server.job.queue;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.server.job.pipeline.JobBatch;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Holds forwarded jobs back while this node starts. A member without leaders forwards to a key's first replica as soon
 * as its own link is up, and gives every error to its client. This node may not know the time yet, or lack its own
 * links. All jobs together wait for at most one {@code write-timeout}. Confined to its event loop.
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
        if (!held.isEmpty()) {
            held.add(batch);
        } else if (links.calls().version(senderId) < ProtocolVersion.LEADERS) {
            // The version is 0 until this node has a link to the sender.
            held.add(batch);
            maybeRelease();
        } else {
            queues.add(batch);
        }
    }

    private void maybeRelease() {
        if (looksLeft > 0 && !links.canServeAll()) {
            looksLeft--;
            links.loop().schedule(this::maybeRelease, LOOK_MILLIS);
            return;
        }
        looksLeft = 0;
        while (held.poll() instanceof JobBatch batch) {
            queues.add(batch);
        }
    }
}
