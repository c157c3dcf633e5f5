package io.ringtail.server.job.pipeline;

import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;

/** Measures and frees what a connection's pipeline keeps between jobs. Confined to the event loop. */
public record PipelineBuffers(Pipeline pipeline) {
    /** Whether only the client, or an element that it waits for, can bring more work. */
    public boolean isResting() {
        return (pipeline.isFree() || pipeline.state() instanceof JobState.Blocked) && pipeline.holdsNothing();
    }

    /** Of the buffers that are kept for later jobs. */
    public long spareBytes() {
        return pipeline.state() == JobState.Stage.ON_WORKER
                ? 0
                : pipeline.replies().spareBytes() + pipeline.client().fetched.spareBytes();
    }

    /** Lets go of the last job. Only while the pipeline {@linkplain #isResting rests}, as is {@link #trim}. */
    public void forgetAnswered() {
        if (pipeline.isFree() && pipeline.head() instanceof Job answered) {
            answered.forget();
        }
        pipeline.client().forgetSettled();
    }

    /** Frees the buffers that are kept for later jobs. */
    public void trim() {
        pipeline.replies().trim();
        pipeline.lanes.trim();
        pipeline.client().trim();
    }
}
