package io.ringtail.server.job.wiring;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.view.Pause;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.protocol.ReplyScanner;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.pipeline.HeldTurn;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.pipeline.JobLoop;
import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.job.pipeline.PipelineClient;
import io.ringtail.server.job.pipeline.ReplyMemory;
import io.ringtail.server.job.pipeline.Showings;
import io.ringtail.server.job.pipeline.TurnMember;
import io.ringtail.server.job.queue.ReplyKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the reads that nodes without the key have forwarded, like those of this node's own clients: in pipelines,
 * without locks, and confirmed by stamps. The reads of a turn share a pipeline until one of them has to wait. One for
 * each event loop; confined to it.
 */
final class ProxiedReads {
    private static final Logger LOG = LoggerFactory.getLogger(ProxiedReads.class);

    /** Further reads are handed back. */
    private static final int RUNS_MAX = 4096;

    private static final int SPARES_MAX = 16;

    // A read that is repeated holds up the others of its run. So a run takes no further batch beyond these.
    private static final int RUN_JOBS_MAX = 64;
    private static final int RUN_BYTES_MAX = 32 << 10;

    private final JobLoop loop;
    private final Dispatcher dispatcher;
    private final ClientMemory memory;
    private final ReadWaves<Run> waves;
    private final ArrayDeque<Run> spares = new ArrayDeque<>();
    private @Nullable Run open;
    private int runCount;

    /** A job, and how large the replies of its batch may be together. */
    private record Read(Job job, JobBatch batch, int replyBytesMax) {}

    ProxiedReads(JobLoop loop, Dispatcher dispatcher, ClientMemory memory) {
        this.loop = loop;
        this.dispatcher = dispatcher;
        this.memory = memory;
        waves = new ReadWaves<>(loop.turns()::execute, loop.turns()::schedule);
    }

    void run(JobBatch batch, int replyBytesMax) {
        waves.begin(() -> begin(batch, replyBytesMax));
    }

    private void begin(JobBatch batch, int replyBytesMax) {
        loop.turns().beginTurn();
        if (open == null || !open.takes(batch)) {
            if (runCount == RUNS_MAX) {
                batch.handBack(JobBatch.Rest.MOVED);
                return;
            }
            runCount++;
            open = spares.isEmpty() ? new Run() : spares.pop();
        }
        open.add(batch, replyBytesMax);
    }

    /** One pipeline, and the reads that it has not answered. A worker may call it as a {@link BufferMemory}. */
    private final class Run implements PipelineClient, TurnMember, BufferMemory {

        private final Pipeline pipeline =
                new Pipeline(loop, this, null, new ClientState(), new ReplyMemory(this, MemoryBudget.UNLIMITED));
        private final List<Read> reads = new ArrayList<>();
        private int begunCount;
        private int answeredCount;
        private boolean isAtTurnEnd;
        private long writerBytes;
        private long heldBytes;

        Run() {
            pipeline.replies().showsReads(Showings.ALL);
        }

        boolean takes(JobBatch batch) {
            return pipeline.isFree()
                    && reads.size() < RUN_JOBS_MAX
                    && pipeline.turnBytes() < RUN_BYTES_MAX
                    && batch.next().caller() == reads.getLast().job.caller()
                    && Objects.equals(
                            batch.client.readLevel(), pipeline.client().readLevel());
        }

        void add(JobBatch batch, int replyBytesMax) {
            if (reads.isEmpty()) {
                pipeline.client().readLevel(batch.client.readLevel());
            }
            for (int i = 0; i < batch.jobs.size(); i++) {
                batch.jobs.get(i).findings().note(Finding.PROXIED);
                reads.add(new Read(batch.jobs.get(i), batch, replyBytesMax));
            }
            dispatcher.startClock();
            try {
                goOn();
            } catch (RuntimeException | OutOfMemoryError e) {
                failed(e);
            }
        }

        @Override
        public void goOn() {
            if (!isAtTurnEnd) {
                isAtTurnEnd = true;
                loop.turns().atTurnEnd(this);
            }
            while (pipeline.isFree() && begunCount < reads.size()) {
                Read next = reads.get(begunCount);
                // The jobs behind a cancelled one go back with it.
                if (next.batch.isOver()
                        || (next.job != next.batch.next()
                                && reads.get(begunCount - 1).job.isCancelled())) {
                    next.job.cancelIf(() -> true);
                }
                begunCount++;
                pipeline.run(next.job);
                if (next.job.isCancelled()) {
                    pipeline.retry();
                }
            }
            if (pipeline.isFree()) {
                // A record that was fetched before a read has arrived may be too old for that read.
                pipeline.forgetFetched();
            }
        }

        /** Cancels a read that finds no memory, or whose reply is sure to be too large. A writer grows by doubling. */
        @Override
        public @Nullable String refusal(long bytes) {
            Read running = reads.get(begunCount - 1);
            boolean isTooLarge = writerBytes + bytes > 4L * (RUN_BYTES_MAX + running.replyBytesMax);
            if (!running.job.isCancelled() && (isTooLarge || !memory.budget().hasRoomFor(bytes))) {
                running.job.cancelIf(() -> true);
                throw Pause.BUSY.restart();
            }
            return null;
        }

        @Override
        public void add(long bytes) {
            writerBytes += bytes;
            memory.budget().add(bytes);
        }

        @Override
        public void fetchAhead(Job job, IntPredicate isWritten) {
            dispatcher
                    .ahead()
                    .fetchWith(
                            job, reads.stream().skip(begunCount).map(Read::job).toList(), isWritten);
        }

        @Override
        public boolean acknowledgesWrites() {
            return false;
        }

        @Override
        public void refuse(String error) {
            pipeline.refuseTurn(error);
        }

        @Override
        public void endTurn(@Nullable HeldTurn turn) {
            isAtTurnEnd = false;
            if (open == this) {
                open = null;
                waves.underWay(this);
            }
            if (!reads.isEmpty() && pipeline.state() != JobState.Stage.ON_WORKER) {
                answer(pipeline.endTurn(turn, InternalClients.HEAP));
                sendReady();
            }
        }

        @Override
        public void repliesChanged() {
            loop.turns().atTurnEndSendReady(this);
        }

        @Override
        public void sendReady() {
            for (ByteBuf ready = pipeline.takeReady(InternalClients.HEAP);
                    ready != null;
                    ready = pipeline.takeReady(InternalClients.HEAP)) {
                answer(ready);
            }
            countHeld();
            if (isAtTurnEnd || reads.isEmpty() || answeredCount < reads.size()) {
                return;
            }
            end();
            if (spares.size() < SPARES_MAX) {
                spares.push(this);
            } else {
                pipeline.close();
            }
        }

        private void countHeld() {
            long bytes = pipeline.replies().heldBytes();
            memory.budget().add(bytes - heldBytes);
            heldBytes = bytes;
        }

        private void answer(@Nullable ByteBuf buffer) {
            if (buffer == null) {
                return;
            }
            byte[] replies;
            try {
                replies = ByteBufUtil.getBytes(buffer);
            } finally {
                buffer.release();
            }
            for (int start = 0; start < replies.length; answeredCount++) {
                int end = answeredCount == reads.size() - 1 ? replies.length : ReplyScanner.end(replies, start);
                answer(reads.get(answeredCount), replies, start, end);
                start = end;
            }
        }

        private void answer(Read read, byte[] replies, int start, int end) {
            JobBatch batch = read.batch;
            if (batch.isOver()) {
                return;
            }
            if (read.job.isCancelled() || batch.replyBytes() + end - start > read.replyBytesMax) {
                batch.handBack(batch.answeredCount() == 0 ? JobBatch.Rest.TOO_LONG : JobBatch.Rest.FULL);
            } else if (replies[start] == '-'
                    && ReplyKind.of(Arrays.copyOfRange(replies, start, end)) == ReplyKind.REFUSED_FOR_NOW) {
                // The sender may reach replicas that this node does not.
                batch.handBack(JobBatch.Rest.MOVED);
            } else {
                read.job.answer(replies, start, end - start);
                batch.answered(false);
            }
        }

        @Override
        public void failed(Throwable cause) {
            LOG.error("reads of other nodes failed, and are handed back", cause);
            open = open == this ? null : open;
            pipeline.close();
            countHeld();
            for (Read read : reads) {
                if (!read.batch.isOver()) {
                    read.batch.handBack(JobBatch.Rest.MOVED);
                }
            }
            end();
        }

        private void end() {
            waves.ended(this);
            runCount -= reads.isEmpty() ? 0 : 1;
            reads.clear();
            begunCount = 0;
            answeredCount = 0;
        }
    }
}
