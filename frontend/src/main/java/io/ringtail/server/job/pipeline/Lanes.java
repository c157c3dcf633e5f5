package io.ringtail.server.job.pipeline;

import io.netty.util.collection.IntObjectHashMap;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Footprint;
import io.ringtail.server.job.Job;

/**
 * The jobs that have left one pipeline and are not answered, and the pipeline's rule of order: a job waits for earlier
 * jobs only where they may touch the same slot, and it rather queues behind them at that slot's owner. Confined to the
 * event loop.
 */
final class Lanes implements Lane.Listener {

    /** Of one pipeline. Later jobs wait until all of these are answered. */
    private static final int JOBS_MAX = 1024;

    private static final int BYTES_MAX = 1 << 20;

    enum Order {
        /** No earlier job concerns the job. */
        RUN,
        /** The job follows earlier jobs in the lane of its first slot. */
        QUEUE,
        /** The earlier jobs have to be answered first. */
        WAIT
    }

    /** The pipeline. */
    interface Listener {
        void answered(Job job);

        /** Some jobs have been answered. */
        void lanesChanged();

        boolean takesReplies();
    }

    private final JobLoop loop;
    private final ClientState client;
    private final Listener listener;
    private final IntObjectHashMap<Lane> bySlot = new IntObjectHashMap<>(2);
    private int jobCount;
    /** Of jobs that may touch other slots than that of their lane. */
    private int wideCount;

    private long bytes;

    Lanes(JobLoop loop, ClientState client, Listener listener) {
        this.loop = loop;
        this.client = client;
        this.listener = listener;
    }

    boolean isEmpty() {
        return jobCount == 0;
    }

    /** Of the requests. */
    long bytes() {
        return bytes;
    }

    boolean mayWrite(int slot) {
        return wideCount > 0 || bySlot.containsKey(slot);
    }

    /** Only while there are jobs. */
    Order order(Footprint job) {
        if (job.reach() == Footprint.Reach.NOTHING) {
            return Order.RUN;
        }
        if (job.slotCount() == 0 || jobCount >= JOBS_MAX || bytes >= BYTES_MAX) {
            return Order.WAIT;
        }
        boolean hasLane = bySlot.containsKey(job.slot(0));
        Order behindLane = hasLane && job.mayQueue() ? Order.QUEUE : Order.WAIT;
        if (job.reach() == Footprint.Reach.EVERYTHING || wideCount > 0) {
            return bySlot.size() == 1 ? behindLane : Order.WAIT;
        }
        for (int i = 1; i < job.slotCount(); i++) {
            if (job.slot(i) != job.slot(0) && bySlot.containsKey(job.slot(i))) {
                return Order.WAIT;
            }
        }
        return hasLane ? behindLane : Order.RUN;
    }

    void add(Job job, Destination to) {
        Lane lane = bySlot.get(to.slot());
        if (lane == null) {
            lane = new Lane(to.slot(), loop, client, this);
            bySlot.put(to.slot(), lane);
            loop.owners().laneOpened(to.slot());
        }
        jobCount++;
        wideCount += to.isWide() ? 1 : 0;
        bytes += job.bytes();
        lane.add(job, to);
    }

    @Override
    public void answered(Job job, boolean isWide) {
        jobCount--;
        wideCount -= isWide ? 1 : 0;
        bytes -= job.bytes();
        listener.answered(job);
    }

    @Override
    public void changed(Lane lane) {
        if (lane.isEmpty()) {
            bySlot.remove(lane.slot);
            loop.owners().laneClosed(lane.slot);
        }
        listener.lanesChanged();
    }

    @Override
    public boolean takesReplies() {
        return listener.takesReplies();
    }
}
