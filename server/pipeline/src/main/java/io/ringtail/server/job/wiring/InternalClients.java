package io.ringtail.server.job.wiring;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState.Stage;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.pipeline.ClientReplies;
import io.ringtail.server.job.pipeline.HeldTurn;
import io.ringtail.server.job.pipeline.JobLoop;
import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.job.pipeline.PipelineClient;
import io.ringtail.server.job.pipeline.Showings;
import io.ringtail.server.job.pipeline.TurnMember;
import io.ringtail.server.session.Caller;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes and runs the jobs of one event loop that have no connection. Confined to the loop. */
final class InternalClients {
    private static final Logger LOG = LoggerFactory.getLogger(InternalClient.class);
    static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    final Services services;
    final JobLoop loop;
    final Dispatcher dispatcher;
    private final ClientMemory memory;

    InternalClients(Services services, JobLoop loop, Dispatcher dispatcher, ClientMemory memory) {
        this.services = services;
        this.loop = loop;
        this.dispatcher = dispatcher;
        this.memory = memory;
    }

    Job job(Origin origin, Caller caller, Request request) {
        return Job.of(origin, caller, services.table().require(request), request, null);
    }

    /**
     * Runs a job in a pipeline of its own.
     *
     * @param replied is given the reply by a task of its own, and never from within a turn's end
     * @return the size of the reply if the job has run at once; otherwise -1
     */
    int run(Job job, ClientState client, Consumer<byte[]> replied) {
        return new InternalClient(List.of(job), client, replied).begin();
    }

    /** The same for several jobs, in a later task. See {@link ClientReplies#showsReads} for {@code showings}. */
    void runSoon(List<Job> jobs, ClientState client, Showings showings, Consumer<byte[]> replied) {
        InternalClient made = new InternalClient(jobs, client, replied);
        made.pipeline.replies().showsReads(showings);
        loop.turns().execute(made::begin);
    }

    /**
     * Takes the place of a connection for jobs that have none: parts, repeated reads, the tries of a waiting client,
     * and what the server runs by itself. It hands over all replies when a client would have got them.
     */
    private final class InternalClient implements PipelineClient, TurnMember {
        private final Pipeline pipeline;
        private final List<Job> jobs;
        private final Consumer<byte[]> replied;
        private byte[] replies = {};
        private int begun;
        private boolean isAtTurnEnd;
        private boolean isOver;

        InternalClient(List<Job> jobs, ClientState client, Consumer<byte[]> replied) {
            this.jobs = jobs;
            this.replied = replied;
            pipeline = new Pipeline(loop, this, null, client, memory.forPipeline(null));
        }

        /** Returns the size of the replies if all jobs have run at once; otherwise -1. */
        int begin() {
            loop.turns().beginTurn();
            loop.executor().startClock();
            try {
                goOn();
            } catch (RuntimeException | OutOfMemoryError e) {
                failed(e);
            }
            return hasRunAll() && pipeline.holdsNothing() && !isOver ? pipeline.turnBytes() : -1;
        }

        private boolean hasRunAll() {
            return begun == jobs.size() && pipeline.isFree();
        }

        @Override
        public void goOn() {
            if (!isAtTurnEnd) {
                isAtTurnEnd = true;
                loop.turns().atTurnEnd(this);
            }
            while (pipeline.isFree() && begun < jobs.size()) {
                pipeline.run(jobs.get(begun++));
            }
        }

        @Override
        public void fetchAhead(Job job, IntPredicate isWritten) {
            dispatcher.ahead().fetchWith(job, jobs.subList(begun, jobs.size()), isWritten);
        }

        @Override
        public void refuse(String error) {
            pipeline.refuseTurn(error);
        }

        @Override
        public void endTurn(@Nullable HeldTurn turn) {
            isAtTurnEnd = false;
            if (!isOver && pipeline.state() != Stage.ON_WORKER) {
                add(pipeline.endTurn(turn, HEAP));
                sendReady();
            }
        }

        @Override
        public void repliesChanged() {
            loop.turns().atTurnEndSendReady(this);
        }

        @Override
        public void sendReady() {
            for (ByteBuf ready = pipeline.takeReady(HEAP); ready != null; ready = pipeline.takeReady(HEAP)) {
                add(ready);
            }
            if (!isAtTurnEnd && hasRunAll() && pipeline.holdsNothing()) {
                end(replies);
            }
        }

        private void add(@Nullable ByteBuf more) {
            if (more == null) {
                return;
            }
            try {
                if (replies.length == 0) {
                    replies = ByteBufUtil.getBytes(more);
                } else {
                    int before = replies.length;
                    replies = Arrays.copyOf(replies, before + more.readableBytes());
                    more.readBytes(replies, before, more.readableBytes());
                }
            } finally {
                more.release();
            }
        }

        @Override
        public void failed(Throwable cause) {
            // Only the client of these jobs is concerned.
            LOG.error("a command of {} failed", jobs.getFirst().caller().peer(), cause);
            String error = cause instanceof OutOfMemoryError
                    ? "-OOM there is no memory for the reply; the command may have been carried out\r\n"
                    : "-ERR internal error\r\n";
            end(error.repeat(jobs.size()).getBytes(StandardCharsets.US_ASCII));
        }

        private void end(byte[] all) {
            if (!isOver) {
                isOver = true;
                pipeline.close();
                loop.turns().execute(() -> replied.accept(all));
            }
        }
    }
}
