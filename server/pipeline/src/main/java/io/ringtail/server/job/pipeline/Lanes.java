package io.ringtail.server.job.pipeline;

import io.netty.util.collection.IntObjectHashMap;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.EarlierOperations;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.cluster.route.Places;
import io.ringtail.protocol.ReplyScanner;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Destination.Way;
import io.ringtail.server.job.Footprint;
import io.ringtail.server.job.Job;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs that have left one pipeline and are not answered, and the pipeline's rule of order: a job waits for earlier
 * jobs only where they may touch the same slot, and it rather queues behind them in their <i>lane</i>.
 *
 * <p>Invariant: all jobs that name a slot are in one lane. Confined to the event loop.
 */
final class Lanes {

    /** Of one pipeline. Later jobs wait until all of these are answered. */
    private static final int JOBS_MAX = 1024;

    private static final int BYTES_MAX = 1 << 20;

    private static final int BATCH_BYTES_MAX = 256 << 10;
    /** So that the last of them may still have a reply of 8 KiB. */
    private static final int READ_LANES_MAX = 128;

    /** Jobs of a lane that go to the queue of one of its other slots. Each may cost a round trip of its own. */
    private static final int DETOURS_MAX = 3;

    private static final long RETRY_MILLIS = 5;
    private static final Logger LOG = LoggerFactory.getLogger(Lane.class);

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

        /** False while the client does not take the replies that it has. */
        boolean takesReplies();
    }

    private final JobLoop loop;
    private final ClientState client;
    private final Listener listener;
    private final ReadWindow window;
    private IntObjectHashMap<Lane> bySlot = new IntObjectHashMap<>(2);

    private int laneCount;
    private int jobCount;
    /** Of lanes that a forwarded read has opened. */
    private int readLaneCount;
    /** Of jobs that may touch any slot. */
    private int wideCount;

    private long bytes;

    Lanes(JobLoop loop, ClientState client, Listener listener) {
        this.loop = loop;
        this.client = client;
        this.listener = listener;
        window = new ReadWindow(loop.turns());
    }

    boolean isEmpty() {
        return jobCount == 0;
    }

    /** Of the requests. */
    long bytes() {
        return bytes;
    }

    /** The map and the queue never shrink by themselves. */
    void trim() {
        if (bySlot.isEmpty()) {
            window.trim();
            bySlot = new IntObjectHashMap<>(2);
        }
    }

    boolean mayWrite(int slot) {
        return wideCount > 0 || bySlot.containsKey(slot);
    }

    /** Only while there are jobs. */
    Order order(Footprint job) {
        if (job.reach() == Footprint.Reach.NOTHING) {
            return Order.RUN;
        }
        if (job.slotCount() == 0 || jobCount >= JOBS_MAX || bytes >= BYTES_MAX || readLaneCount >= READ_LANES_MAX) {
            return Order.WAIT;
        }
        Lane ahead = null;
        for (int i = 0; i < job.slotCount(); i++) {
            Lane its = bySlot.get(job.slot(i));
            if (its != null && ahead != null && its != ahead) {
                return Order.WAIT;
            }
            ahead = its == null ? ahead : its;
        }
        Order behindLane = bySlot.get(job.slot(0)) instanceof Lane first && first.takes(job) ? Order.QUEUE : Order.WAIT;
        if (job.reach() == Footprint.Reach.EVERYTHING || wideCount > 0) {
            return laneCount == 1 ? behindLane : Order.WAIT;
        }
        return ahead == null ? Order.RUN : behindLane;
    }

    void add(Job job, Destination to, EarlierOperations awaited) {
        Lane lane = bySlot.get(to.slot());
        if (lane == null) {
            lane = new Lane(to.slot(), to.way() != Way.IN_GROUP);
            readLaneCount += lane.isOfRead ? 1 : 0;
            bySlot.put(to.slot(), lane);
            laneCount++;
            loop.owners().laneOpened(to.slot());
        }
        jobCount++;
        lane.claim(to.otherSlots());
        wideCount += to.isWide() ? 1 : 0;
        bytes += job.bytes();
        lane.add(job, to, awaited);
    }

    private static final class Entry {
        final Job job;
        final EarlierOperations awaited;
        final boolean isWide;
        final boolean isForeignRead;
        final int number;
        final long bytes;
        /** Null if the job's route may be out of date. */
        @Nullable
        Destination routed;

        Entry(Job job, Destination to, EarlierOperations awaited, int number) {
            this.awaited = awaited;
            this.isForeignRead = to.way() != Way.IN_GROUP;
            this.number = number;
            this.job = job;
            this.bytes = job.bytes();
            this.isWide = to.isWide();
        }
    }

    /**
     * The jobs of one pipeline for one slot, from when they leave the pipeline until they are answered. A job of
     * several slots makes it the lane of them all.
     *
     * <p>Invariant: at most one batch is under way, and it has the first jobs of the lane. So jobs that an owner hands
     * back are sent again before any later job, and no job overtakes another.
     */
    private final class Lane {

        final int slot;
        final boolean isOfRead;
        private final ArrayDeque<Entry> entries = new ArrayDeque<>(2);
        private final Runnable send = this::send;
        private @Nullable List<Integer> otherSlots;
        private int detourCount;

        /** Whether the jobs go at the end of this turn, so that their routes are fresh. */
        private boolean isGathering;
        /** Until when the jobs wait for an owner that takes them; 0 before they have had to. */
        private long dueNanos;

        Lane(int slot, boolean isOfRead) {
            this.isOfRead = isOfRead;
            this.slot = slot;
        }

        boolean takes(Footprint job) {
            return job.mayQueue() && (job.slot(0) == slot || (job.needsQueue() && detourCount < DETOURS_MAX));
        }

        void claim(List<Integer> slots) {
            for (int i = 0; i < slots.size(); i++) {
                if (bySlot.putIfAbsent(slots.get(i), this) == null) {
                    otherSlots = otherSlots == null ? new ArrayList<>(2) : otherSlots;
                    otherSlots.add(slots.get(i));
                    loop.owners().laneOpened(slots.get(i));
                }
            }
        }

        void add(Job job, Destination to, EarlierOperations awaited) {
            if (entries.isEmpty()) {
                isGathering = true;
                loop.turns().beforeTurnEnds(send);
            }
            Entry entry = new Entry(job, to, awaited, window.add(job));
            entry.routed = isGathering ? to : null;
            entries.add(entry);
            detourCount += to.slot() == slot ? 0 : 1;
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
            } else if (!entries.element().awaited.haveEnded()) {
                // As EXPIRE behind a SET: the lane waits, and the pipeline goes on.
                entries.forEach(entry -> entry.routed = null);
                entries.element().awaited.whenOneEnds(() -> loop.turns().beforeTurnEnds(send));
            } else if (!listener.takesReplies()) {
                sendLater();
            } else if (entries.element().isForeignRead && !window.admits(entries.element().number)) {
                entries.forEach(entry -> entry.routed = null);
                window.await(entries.element().number, 0, send);
            } else {
                Destination to = destination(entries.element());
                if (to == null) {
                    runAside(first.again());
                } else if (to.memberId() == Places.NOBODY) {
                    awaitOwner();
                } else if (isSubmitted(first, to)) {
                    submitPlainWrites();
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

        /** If another member were lost with a plain write in its group, the outcome would stay unknown. */
        private static boolean isSubmitted(Job job, Destination to) {
            return job.findings().has(Finding.AWAITS_SUBMISSION) && to.isLed() && to.memberId() != Places.SELF;
        }

        private void submitPlainWrites() {
            runAside(entries.stream()
                    .takeWhile(
                            entry -> entry.job.findings().has(Finding.AWAITS_SUBMISSION) && entry.awaited.haveEnded())
                    .map(entry -> entry.job.again())
                    .toList());
        }

        /** Sends the first job, and those behind it that have the same owner. */
        private void send(Destination to) {
            int jobsMax = loop.owners().batchJobsMax(to.memberId());
            List<Job> jobs = new ArrayList<>(Math.min(entries.size(), jobsMax));
            long batchBytes = 0;
            boolean takesMore = true;
            Way way = to.way();
            for (Entry entry : entries) {
                takesMore &= jobs.size() < jobsMax && batchBytes < BATCH_BYTES_MAX && entry.awaited.haveEnded();
                if (takesMore && !jobs.isEmpty()) {
                    Destination its = entry.job.isCancelled() ? null : destination(entry);
                    Way shared = its == null || isSubmitted(entry.job, its) ? null : its.wayInBatch(to, way);
                    takesMore = shared != null;
                    way = shared == null ? way : shared;
                }
                entry.routed = null;
                if (takesMore) {
                    jobs.add(entry.job);
                    batchBytes += entry.bytes;
                }
            }
            JobBatch.Client of =
                    new JobBatch.Client(client.readLevel(), client.writeLevel(), client.acceptances(), client.trace());
            if (way == Way.IN_GROUP) {
                loop.owners().send(new JobBatch(to.slot(), of, jobs, this::ended), to, client);
                return;
            }
            int shareBytes = window.shareBytes(entries.element().number);
            loop.owners()
                    .sendReads(
                            new JobBatch(to.slot(), of, jobs, reads -> ended(reads, shareBytes)),
                            to,
                            client,
                            shareBytes);
        }

        /** Only the oldest read runs here instead, where nothing bounds its reply. */
        private void ended(JobBatch reads, int shareBytes) {
            if (reads.answeredCount() > 0 || shareBytes == JobBatch.REPLY_BYTES_MAX) {
                ended(reads);
            } else {
                window.await(entries.element().number, shareBytes, send);
            }
        }

        private void ended(JobBatch batch) {
            for (int i = 0; i < batch.answeredCount(); i++) {
                answerFirst();
                dueNanos = 0;
            }
            switch (batch.rest()) {
                case NONE, FULL -> goOn();
                case MOVED -> awaitOwner();
                case TOO_LONG -> window.whenOldest(entries.element().number, this::runLongRead);
                case IN_PARTS -> {
                    Job again = entries.element().job.again();
                    again.findings().note(Finding.NEEDS_PARTS);
                    runAside(again);
                }
            }
            if (batch.answeredCount() > 0 && !entries.isEmpty()) {
                listener.lanesChanged();
            }
        }

        /** Nothing bounds its reply, so a pipeline runs one such read at a time. */
        private void runLongRead() {
            if (listener.takesReplies()) {
                runAside(entries.element().job.again());
            } else {
                sendLater();
            }
        }

        private void awaitOwner() {
            Job first = entries.element().job;
            long nowNanos = loop.turns().nanoTime();
            if (dueNanos == 0) {
                dueNanos =
                        nowNanos + TimeUnit.MILLISECONDS.toNanos(loop.owners().patienceMillis());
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

        private void runAside(Job again) {
            runAside(List.of(again));
        }

        /** The first jobs do not go to an owner. The others wait until a pipeline of their own has answered them. */
        private void runAside(List<Job> again) {
            entries.forEach(entry -> entry.routed = null);
            loop.delegates().runAside(again, client, replies -> {
                for (int i = 0, start = 0; i < again.size(); i++) {
                    int end = i == again.size() - 1 ? replies.length : ReplyScanner.end(replies, start);
                    entries.element().job.answer(replies, start, end - start);
                    answerFirst();
                    start = end;
                }
                goOn();
            });
        }

        private void answerFirst() {
            Entry first = entries.remove();
            if (!first.job.isRead()) {
                loop.owners().written(slot);
            }
            jobCount--;
            wideCount -= first.isWide ? 1 : 0;
            bytes -= first.bytes;
            listener.answered(first.job);
            window.answered(first.job);
        }

        private void goOn() {
            if (entries.isEmpty()) {
                bySlot.remove(slot);
                for (int i = 0; otherSlots != null && i < otherSlots.size(); i++) {
                    bySlot.remove(otherSlots.get(i));
                    loop.owners().laneClosed(otherSlots.get(i));
                }
                laneCount--;
                readLaneCount -= isOfRead ? 1 : 0;
                loop.owners().laneClosed(slot);
            } else {
                loop.turns().beforeTurnEnds(send);
            }
            listener.lanesChanged();
        }
    }
}
