package io.ringtail.server.job.queue;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.pipeline.Turns;
import io.ringtail.server.waiting.BlockedClients;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that wait for their slots on one event loop. At the end of a turn they run in as few
 * {@linkplain GroupCommit groups} as they can, mostly in one. A slot whose group is under way keeps later jobs in its
 * {@link SlotLine}. Confined to the loop.
 */
public final class LoopQueue {

    private static final int SPARES_MAX = 1024;

    private final Turns turns;
    private final Execution execution;
    private final GroupCommit.Context context;
    private final ArrayDeque<SlotLine> due = new ArrayDeque<>();
    private final ArrayDeque<SlotLine> spareLines = new ArrayDeque<>();
    private final ArrayDeque<GroupCommit> spareGroups = new ArrayDeque<>();
    private final Runnable runDue = this::runDue;

    /** Empty on a node that has always been alone. */
    private @Nullable SlotLine[] bySlot = {};

    private @Nullable GroupWaiters serving;
    private boolean runsInTurn;

    /** About how many of the first lines that are due have had their records prefetched. */
    private int prefetchedCount;

    /** The clock at the first arrival of the turn, and again when its jobs begin to run. */
    private long nowNanos;

    public LoopQueue(
            Turns turns,
            Dispatcher dispatcher,
            Execution execution,
            BufferMemory replyMemory,
            BlockedClients blockedClients) {
        this.turns = turns;
        this.execution = execution;
        context = new GroupCommit.Context(
                turns, dispatcher, execution, new GroupWriter(replyMemory), blockedClients, new Lines());
    }

    public void add(JobBatch batch) {
        if (bySlot.length == 0) {
            bySlot = new SlotLine[HashSlot.COUNT];
        }
        runSoon();
        batch.arrived(nowNanos);
        // A job without keys may come to need any slot, so no other job waits behind it.
        SlotLine line = batch.slot == JobBatch.NO_SLOT ? null : bySlot[batch.slot];
        if (line == null) {
            line = spareLines.isEmpty() ? new SlotLine() : spareLines.pop();
            line.begin(batch.slot);
            if (batch.slot != JobBatch.NO_SLOT) {
                bySlot[batch.slot] = line;
            }
            due.add(line);
        }
        line.add(batch);
        if (line.holder() instanceof SlotLine.Holder group) {
            group.batchAdded();
        }
    }

    private void runSoon() {
        if (!runsInTurn) {
            runsInTurn = true;
            nowNanos = turns.nanoTime();
            turns.beforeTurnEnds(runDue);
        }
    }

    private void runDue() {
        nowNanos = turns.nanoTime();
        prefetchedCount = 0;
        try {
            for (SlotLine line = due.poll(); line != null; line = due.poll()) {
                if (line.hasJobs(nowNanos, patienceNanos())) {
                    line.maybePutUpkeepFirst();
                    (spareGroups.isEmpty() ? new GroupCommit(context) : spareGroups.pop()).begin(line);
                } else {
                    drop(line);
                }
            }
        } finally {
            runsInTurn = false;
            if (!due.isEmpty()) {
                runSoon();
            }
        }
    }

    private long patienceNanos() {
        return TimeUnit.MILLISECONDS.toNanos(execution.owners().patienceMillis());
    }

    private void drop(SlotLine line) {
        line.end();
        if (line.slot() != JobBatch.NO_SLOT) {
            bySlot[line.slot()] = null;
        }
        if (spareLines.size() < SPARES_MAX) {
            spareLines.push(line);
        }
    }

    /** See {@link GroupWaiters#serve}. False as well unless a group has just changed a key that clients wait for. */
    public boolean serveInGroup(JobBatch waiting) {
        return serving != null && serving.serve(waiting);
    }

    /** A job of each line. The jobs of a batch mostly have the same keys. */
    private record SampleJobs(Iterator<SlotLine> lines) implements Iterator<Job> {
        @Override
        public boolean hasNext() {
            return lines.hasNext();
        }

        @Override
        public Job next() {
            return lines.next().batches.element().jobs.getLast();
        }
    }

    private final class Lines implements GroupCommit.Lines {
        @Override
        public @Nullable SlotLine nextToJoin() {
            SlotLine line = due.peek();
            if (line == null || line.batches.element().overdue(nowNanos, patienceNanos()) != JobBatch.Rest.NONE) {
                return null;
            }
            line.maybePutUpkeepFirst();
            if (--prefetchedCount <= 0 && due.size() > 1) {
                prefetchedCount = context.dispatcher().ahead().prefetch(new SampleJobs(due.iterator()));
            }
            return due.remove();
        }

        @Override
        public void giveBack(SlotLine line) {
            line.release();
            while (!line.batches.isEmpty() && line.batches.element().isOver()) {
                line.batches.remove();
            }
            if (line.batches.isEmpty()) {
                drop(line);
            } else {
                due.add(line);
                runSoon();
            }
        }

        @Override
        public void putFirst(SlotLine line) {
            line.release();
            due.addFirst(line);
            runSoon();
        }

        @Override
        public void whileServing(GroupWaiters waiters, Runnable step) {
            serving = waiters;
            try {
                step.run();
            } finally {
                serving = null;
            }
        }

        @Override
        public void ended(GroupCommit group) {
            if (spareGroups.size() < SPARES_MAX) {
                spareGroups.push(group);
            }
        }
    }
}
