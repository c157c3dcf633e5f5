package io.ringtail.server.job.pipeline;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.server.job.Destination;

/**
 * Takes jobs to the owners of their slots. It is an interface so that pipelines know no nodes. Confined to its loop.
 */
public interface Owners {

    /** The batch ends later, and not within this call. */
    void send(JobBatch batch, Destination to, ClientState client);

    /** The same for reads of keys that this node lacks. Those whose replies exceed so many bytes are handed back. */
    void sendReads(JobBatch batch, Destination to, ClientState client, int replyBytesMax);

    /** How many jobs a member takes in one batch. */
    int batchJobsMax(long memberId);

    /** How long jobs wait for an election. */
    long patienceMillis();

    /** A pipeline has jobs under way for a slot, until {@link #laneClosed}. */
    void laneOpened(int slot);

    /** A job of such a lane has been answered, and was no read. */
    void written(int slot);

    void laneClosed(int slot);
}
