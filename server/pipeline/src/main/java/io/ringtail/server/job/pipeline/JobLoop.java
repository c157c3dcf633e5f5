package io.ringtail.server.job.pipeline;

import io.ringtail.server.job.JobExecutor;

/** What the pipelines of one event loop share. Confined to the loop. */
public record JobLoop(Turns turns, JobExecutor executor, Owners owners, Delegates delegates) {}
