package io.ringtail.server.job.transaction;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.Job;

/** Runs the commands of a transaction that follow its commit, each as a job. Confined to its thread. */
public interface StepRunner {
    /** Returns false, with no reply written, if the step would have to wait. */
    boolean runStep(Job step, ReplyWriter reply);
}
