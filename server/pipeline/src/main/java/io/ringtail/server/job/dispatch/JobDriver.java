package io.ringtail.server.job.dispatch;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;

/** Takes an admitted job as far as it gets without waiting: on a single node, or in a cluster. Confined to its thread. */
interface JobDriver {
    JobState run(Job job, ReplyWriter reply);

    /** See {@link io.ringtail.server.job.JobExecutor#queueAt}. */
    JobState queueAt(Job job, int slot);
}
