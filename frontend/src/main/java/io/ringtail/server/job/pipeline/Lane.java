package io.ringtail.server.job.pipeline;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.cluster.route.Places;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Job;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs of one pipeline for one slot, from when they leave the pipeline until they are answered. Confined to the
 * event loop.
 *
 * <p>Invariant: at most one batch is under way, and it has the first jobs of the lane. So jobs that an owner hands back
 * are sent again before any later job, and no job overtakes another.
 */
final class Lane {

    private static final int BATCH_BYTES_MAX = 256 << 10;
    private static final long RETRY_MILLIS = 5;
    private static final Logger LOG = LoggerFactory.getLogger(Lane.class);

    /** The lane's pipeline. */
    interface Listener {
        void answered(Job job, boolean isWide);

        /** Some jobs have been answered. */
        void changed(Lane lane);

        /** False while the client does not take the replies that it has. */
        boolean takesReplies();
    }

    private static final class Entry {
        final Job job;
        final boolean isWide;
        /** Null if the job's route may be out of date. */
        @Nullable
        Destination routed;

        Entry(Job job, boolean isWide) {
            this.job = job;
            this.isWide = isWide;
        }
    }

    final int slot;

    private final JobLoop loop;
    private final ClientState client;
    private final Listener listener;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>(2);
    private final Runnable send = this::send;
    /** Whether the jobs go at the end of this turn, so that their routes are fresh. */
    private boolean isGathering;
    /** Until when the jobs wait for an owner that takes them; 0 before they have had to. */
    private long dueNanos;

    Lane(int slot, JobLoop loop, ClientState client, Listener listener) {
        this.slot = slot;
        this.loop = loop;
        this.client = client;
        this.listener = listener;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    void add(Job job, Destination to) {
        if (entries.isEmpty()) {
            isGathering = true;
            loop.turns().beforeTurnEnds(send);
        }
        Entry entry = new Entry(job, to.isWide());
        entry.routed = isGathering ? to : null;
        entries.add(entry);
    }

    private void send() {
        isGathering = false;
        try {
            sendFirst();
        } catch (RuntimeException | OutOfMemoryError e) {
            // Nothing has been sent, and nobody else would go on with the lane.
            LOG.error("a command for slot {} could not be sent", slot, e);
            failFirst("ERR internal error");
        }
    }

    private void failFirst(String error) {
        entries.element().job.answerError(error);
        answerFirst();
        goOn();
    }

    private void sendFirst() {
        Job first = entries.element().job;
        if (first.isCancelled()) {
            first.answerNothing();
            answerFirst();
            goOn();
        } else if (!listener.takesReplies()) {
            sendLater();
        } else {
            Destination to = destination(entries.element());
            if (to == null) {
                runAside(first.again());
            } else if (to.memberId() == Places.NOBODY) {
                awaitOwner();
            } else {
                send(to);
            }
        }
    }

    private @Nullable Destination destination(Entry entry) {
        Destination known = entry.routed;
        entry.routed = null;
        return known != null ? known : loop.executor().route(entry.job, client);
    }

    /** Sends the first job, and those behind it that have the same owner. */
    private void send(Destination to) {
        int jobsMax = loop.owners().batchJobsMax(to.memberId());
        List<Job> jobs = new ArrayList<>(Math.min(entries.size(), jobsMax));
        long bytes = 0;
        boolean takesMore = true;
        for (Entry entry : entries) {
            takesMore &= jobs.size() < jobsMax && bytes < BATCH_BYTES_MAX;
            if (takesMore && !jobs.isEmpty()) {
                Destination its = destination(entry);
                takesMore = its != null && its.memberId() == to.memberId() && its.slot() == to.slot();
            }
            entry.routed = null;
            if (takesMore) {
                jobs.add(entry.job);
                bytes += entry.job.bytes();
            }
        }
        JobBatch.Client of =
                new JobBatch.Client(client.readLevel(), client.writeLevel(), client.acceptances(), client.trace());
        loop.owners().send(new JobBatch(to.slot(), of, jobs, this::ended), to, client);
    }

    private void ended(JobBatch batch) {
        for (int i = 0; i < batch.answeredCount(); i++) {
            answerFirst();
            dueNanos = 0;
        }
        switch (batch.rest()) {
            case NONE, FULL -> goOn();
            case MOVED -> awaitOwner();
            case TOO_LONG -> runAside(entries.element().job.again());
            case IN_PARTS -> {
                Job again = entries.element().job.again();
                again.findings().needParts();
                runAside(again);
            }
        }
        if (batch.answeredCount() > 0 && !entries.isEmpty()) {
            listener.changed(this);
        }
    }

    private void awaitOwner() {
        Job first = entries.element().job;
        long nowNanos = loop.turns().nanoTime();
        if (dueNanos == 0) {
            dueNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(loop.owners().patienceMillis());
        }
        if (first.isBriefRead()) {
            // It has gone to the owner only to follow other jobs, and needs no leader.
            runAside(first.again());
        } else if (nowNanos - dueNanos < 0) {
            sendLater();
        } else {
            failFirst(FailureTexts.of(Failure.NO_LEADER));
        }
    }

    private void sendLater() {
        entries.forEach(entry -> entry.routed = null);
        loop.turns().schedule(() -> loop.turns().beforeTurnEnds(send), RETRY_MILLIS);
    }

    /** The first job cannot go to an owner. The others wait until a pipeline of its own has answered it. */
    private void runAside(Job again) {
        entries.forEach(entry -> entry.routed = null);
        loop.delegates().runAside(again, client, reply -> {
            entries.element().job.answer(reply);
            answerFirst();
            goOn();
        });
    }

    private void answerFirst() {
        Entry first = entries.remove();
        if (!first.job.isRead()) {
            loop.owners().written(slot);
        }
        listener.answered(first.job, first.isWide);
    }

    private void goOn() {
        if (!entries.isEmpty()) {
            loop.turns().beforeTurnEnds(send);
        }
        listener.changed(this);
    }
}
