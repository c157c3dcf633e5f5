package io.ringtail.server.job.pipeline;

import io.ringtail.server.job.Desk;

/** What the pipelines of one event loop share. Confined to the loop. */
public record JobLoop(Turns turns, Desk desk, Owners owners, Delegates delegates) {}
