package io.ringtail.server.job.pipeline;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.metrics.ErrorCounts.Access;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Parts;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Does for a pipeline what takes other pipelines or threads. Nobody is told from within the call. Confined to its event
 * loop.
 */
public interface Delegates {

    /** A job while its client waits for elements. */
    interface Blocked {
        /** The job has just found nothing. */
        void awaitElements();

        /** Has the job tried in a pipeline of its own. */
        void tryAside();

        /** Whether its keys are so likely to be empty that {@link #tryAside} begins with a read. */
        boolean seemsToFindNothing();

        /** Returns a try for the caller to run. Its reply goes to {@link #tried}. */
        Job newTry();

        void tried(byte[] reply);

        /** Ends the wait as its timeout would, or with an error. */
        void unblock(boolean withError);

        /** Ends the wait without a reply, unless something has just been taken. The connection is going to end. */
        void dismiss();

        /** Whether it can take nothing before it has passed the check for a pause. */
        boolean isAtRest();

        /** The client is gone. */
        void leave();
    }

    /** Is told on the event loop what a worker has made of a job. */
    interface WorkerListener {
        /** @param position up to which the log has to be durable before the reply may go */
        void workDone(JobState state, long position);

        void workRefused(String error);
    }

    /** Runs jobs without a session in a pipeline of their own, at the levels of {@code client}. */
    void runAside(List<Job> jobs, ClientState client, Consumer<byte[]> replied);

    /** Runs reads again, and hands over their replies one after the other. */
    void repeat(ShownReads shown, Consumer<byte[]> replied);

    /** @param replied is given null if the job is to run again */
    void runParts(Parts parts, Caller caller, ClientState client, Consumer<byte @Nullable []> replied);

    /** The caller says next how the job is tried. */
    Blocked block(Job job, Consumer<byte[]> replied);

    /** The worker has the job and the writer until it tells. Returns false if too many jobs wait for workers. */
    boolean runOnWorker(Job job, ReplyWriter reply, WorkerListener listener);

    /** How long it is until {@code CLIENT PAUSE} ends; not positive if there is none. */
    long pauseMillis();

    /** Counts an error that the pipeline has made itself for its client. */
    void countError(Access access, byte[] reply, int offset);
}
