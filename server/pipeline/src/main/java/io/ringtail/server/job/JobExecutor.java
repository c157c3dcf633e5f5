package io.ringtail.server.job;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.session.Session;
import org.jspecify.annotations.Nullable;

/**
 * Runs the jobs of one thread, each as far as it gets without waiting. It is an interface so that pipelines know no
 * store and no nodes. Confined to its thread.
 *
 * <p>Invariant: a method that returns {@link JobState#ANSWERED} has written exactly one reply, and otherwise none.
 */
public interface JobExecutor {

    /** Looks the command up and checks it. Returns {@link JobState#READY} if {@link #run} is to follow. */
    JobState admit(Job job, ReplyWriter reply);

    /** Of a job that has been admitted. Valid until the next call. */
    Footprint footprint(Job job);

    JobState run(Job job, ReplyWriter reply);

    /**
     * In place of {@link #run}: routes a job to the queue of a slot, even if it could run elsewhere. Returns false,
     * with nothing done, if it cannot go there now.
     */
    JobState queueAt(Job job, int slot);

    /** Whether no later job of its pipeline may begin before a job that leaves is answered. */
    boolean holdsUpPipeline(Job job);

    /** Routes a job that has left its pipeline anew. Returns null if no queue is right for it any more. */
    @Nullable
    Destination route(Job job, ClientState client);

    /** A client's job has got a reply that was made elsewhere. Counts its errors, and ends what its commands began. */
    void delivered(Job job, Session session);

    /** Lets go of the records and locks of a job that will not run again. */
    void abandon(ClientState client);

    /** The jobs that follow begin now. */
    void startClock();

    /** Where {@linkplain JobState.Wait#THROTTLED throttled} jobs wait. */
    WriteGate writeGate();
}
