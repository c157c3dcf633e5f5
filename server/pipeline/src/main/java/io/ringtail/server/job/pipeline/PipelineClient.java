package io.ringtail.server.job.pipeline;

import io.ringtail.protocol.Request;
import io.ringtail.server.job.Job;
import java.util.function.IntPredicate;

/** Gives a {@link Pipeline} its jobs, and takes their replies. Confined to the event loop. */
public interface PipelineClient {

    /** A job that had waited has run again, in a turn. If the pipeline is free now, it takes the next jobs. */
    void goOn();

    /** Held replies have grown, or may be ready. */
    void repliesChanged();

    /** False while the client does not take the replies that it has been sent. */
    default boolean takesReplies() {
        return true;
    }

    /** Returns a request that stays as it is while more bytes arrive. */
    default Request keep(Request request) {
        return request;
    }

    /**
     * A job waits for records. Those of the reads behind it may be fetched with them.
     *
     * @param isWritten tells the slots that earlier jobs may still change
     */
    void fetchAhead(Job job, IntPredicate isWritten);

    /** A job has begun to wait for elements. */
    default void blocked() {}

    default void unblocked() {}

    /** The pipeline is broken. */
    void failed(Throwable cause);

    /** The pipeline is closed, and no worker has one of its jobs. */
    default void released() {}
}
