package io.ringtail.server.job.queue;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Taking;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.waiting.BlockedClients;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * The blocked clients that a group serves. As in Redis, those who wait for elements are served before the next command.
 * They are in no queue. Reused with its {@link GroupCommit}; confined to its event loop.
 */
final class GroupWaiters {
    /** What they need of their event loop. */
    record Context(
            Dispatcher dispatcher,
            GroupWriter out,
            BlockedClients blockedClients,
            BiConsumer<GroupWaiters, Runnable> whileServing) {}

    private final Context context;
    private final ClientState client;
    private final Group group;
    private final BiPredicate<Job, JobBatch> follow;
    private final List<JobBatch> served = new ArrayList<>(0);

    /** @param follow runs a job on the changes of the group; false if it cannot join */
    GroupWaiters(Context context, ClientState client, Group group, BiPredicate<Job, JobBatch> follow) {
        this.context = context;
        this.client = client;
        this.group = group;
        this.follow = follow;
    }

    /** A job of the line of a slot has joined the group. */
    void serveAfter(Job job, int slot) {
        if (job.isRead() || slot == JobBatch.NO_SLOT) {
            return;
        }
        boolean hasOnlyThatSlot = !client.locks.areTied() && client.locks.slot() == slot;
        if (hasOnlyThatSlot ? context.blockedClients().hasLines(slot) : mayBeAwaited(job)) {
            List<Key> keys = context.dispatcher().keysOf(job);
            context.whileServing().accept(this, () -> context.blockedClients().serveAtOnce(keys));
        }
    }

    private boolean mayBeAwaited(Job job) {
        List<Key> keys = context.dispatcher().keysOf(job);
        for (int i = 0; i < keys.size(); i++) {
            if (context.blockedClients().hasLines(keys.get(i).slot())) {
                return true;
            }
        }
        return false;
    }

    /** Runs the job of a waiting client now. Returns false, and the batch never ends, unless it finds something. */
    boolean serve(JobBatch waiting) {
        ReplyWriter writer = context.out().writer;
        int mark = writer.mark();
        Job job = waiting.next();
        if (!follow.test(job, waiting)) {
            return false;
        }
        if (Taking.isNothing(writer.mark() - mark) || writer.isErrorAt(mark)) {
            writer.rollback(mark);
            return false;
        }
        group.add(job, waiting, writer);
        served.add(waiting);
        return true;
    }

    /** The group has had no effect. */
    void sendBack() {
        for (int i = 0; i < served.size(); i++) {
            served.get(i).handBack(JobBatch.Rest.MOVED);
        }
        served.clear();
    }

    /** The group has answered them. */
    void forget() {
        served.clear();
    }
}
