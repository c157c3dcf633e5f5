package io.ringtail.server.job.queue;

import io.netty.util.collection.IntObjectHashMap;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.pipeline.Turns;
import io.ringtail.server.waiting.BlockedClients;
import java.util.ArrayDeque;

/** The {@link SlotQueue}s of one event loop: one for each slot that has jobs here. Confined to the loop. */
public final class SlotQueues {

    private static final int SPARE_MAX = 1024;

    private final SlotQueue.Context context;
    private final IntObjectHashMap<SlotQueue> bySlot = new IntObjectHashMap<>();
    private final ArrayDeque<SlotQueue> spare = new ArrayDeque<>();

    public SlotQueues(
            Turns turns,
            Dispatcher dispatcher,
            Execution execution,
            BufferMemory replyMemory,
            BlockedClients blockedClients) {
        context = new SlotQueue.Context(
                turns, dispatcher, execution, new GroupWriter(replyMemory), blockedClients, this::emptied);
    }

    public void add(JobBatch batch) {
        SlotQueue queue = bySlot.get(batch.slot);
        if (queue == null) {
            queue = spare.isEmpty() ? new SlotQueue(context) : spare.pop();
            // A job without keys may come to need any slot, so no other job waits behind it.
            if (batch.slot != JobBatch.NO_SLOT) {
                bySlot.put(batch.slot, queue);
            }
        }
        queue.add(batch);
    }

    private void emptied(SlotQueue queue) {
        bySlot.remove(queue.slot());
        if (spare.size() < SPARE_MAX) {
            spare.push(queue);
        }
    }

    /** See {@link SlotQueue#serve}. False as well unless the group of the job's slot is running. */
    public boolean serveInGroup(JobBatch waiting) {
        SlotQueue queue = bySlot.get(waiting.slot);
        return queue != null && queue.isStaging() && queue.serve(waiting);
    }
}
