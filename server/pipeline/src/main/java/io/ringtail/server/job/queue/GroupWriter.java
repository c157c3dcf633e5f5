package io.ringtail.server.job.queue;

import io.ringtail.cluster.view.Pause;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.Job;
import org.jspecify.annotations.Nullable;

/**
 * Takes the replies of the group that is running. It gives up a read that is in the group only to follow other jobs,
 * when the read turns out to be long: it would hold up the slot and the leader's event loop. One for each event loop;
 * confined to it.
 */
final class GroupWriter implements BufferMemory {

    private static final int BRIEF_BYTES_MAX = 1 << 20;

    final ReplyWriter writer = new ReplyWriter(this);

    private final BufferMemory shared;
    private boolean isBrief;

    GroupWriter(BufferMemory shared) {
        this.shared = shared;
    }

    ReplyWriter writerFor(Job job) {
        isBrief = job.isBriefRead();
        writer.protocolVersion(job.caller().protocolVersion());
        return writer;
    }

    @Override
    public @Nullable String refusal(long bytes) {
        if (isBrief && writer.size() + bytes > BRIEF_BYTES_MAX) {
            throw Pause.WORKER.restart();
        }
        return shared.refusal(bytes);
    }

    @Override
    public void add(long bytes) {
        shared.add(bytes);
    }
}
