package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.antientropy.RepairJobs.Job;
import io.ringtail.cluster.ring.Ring;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * A number of jobs, one after another, with a pause in between, each with whichever member it is with. What cannot be
 * done is passed over and counted. Confined to the loop.
 */
final class RepairRound {
    private final RangeRepair.Surroundings around;
    private final Ring ring;
    private final Deque<Job> jobs;
    private final long pauseMillis;
    private final Consumer<RepairReport> listener;
    private EqualSlots equalSlots = EqualSlots.NONE;
    private RepairReport report = RepairReport.NONE;

    /**
     * @param ring that the jobs are of
     * @param pauseMillis between two jobs
     */
    RepairRound(
            RangeRepair.Surroundings around, Ring ring, List<Job> jobs, long pauseMillis,
            Consumer<RepairReport> listener) {
        this.around = around;
        this.ring = ring;
        this.jobs = new ArrayDeque<>(jobs);
        this.pauseMillis = pauseMillis;
        this.listener = listener;
    }

    /** Leaves out what is known to be equal. */
    RepairRound skipping(EqualSlots known) {
        equalSlots = known;
        return this;
    }

    /** Goes on with the next job. */
    void next() {
        if (around.isStopped().getAsBoolean()) {
            return;
        }
        if (around.here().ringView().ring().epoch() != ring.epoch()) {
            jobs.forEach(job -> fail(job, "the topology has changed"));
            jobs.clear();
        }
        Job job = jobs.poll();
        while (job != null && !around.isReachable().test(job.memberId())) {
            fail(job, "a replica cannot be reached");
            job = jobs.poll();
        }
        if (job == null) {
            listener.accept(report);
            return;
        }
        Job whole = job;
        BitSet slots = job.allSlots(ring);
        equalSlots.find(job.memberId(), slots, equal -> {
            slots.andNot(equal);
            Job left = equal.isEmpty() ? whole : whole.only(slots);
            new RangeRepair(around, left.memberId(), left.nodes(ring), left.share(), null, this::compared).start();
        });
    }

    private void compared(RepairReport ofJob) {
        report = report.plus(ofJob);
        if (jobs.isEmpty()) {
            next();
        } else {
            around.loop().schedule(this::next, pauseMillis);
        }
    }

    private void fail(Job job, String why) {
        int count = job.partitions().size();
        around.counters().rangesFailed.add(count);
        report = report.plus(new RepairReport(count, count, 0, 0, 0, 0, why));
    }
}
