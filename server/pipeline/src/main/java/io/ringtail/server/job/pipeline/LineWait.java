package io.ringtail.server.job.pipeline;

import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;

/** One wait of a job that is {@linkplain JobState.Wait#IN_LINE in line}. Confined to the job's event loop. */
public final class LineWait {
    /** Nothing announces that a job is cancelled, as when the timeout of a blocked client has passed. */
    private static final int CANCEL_LOOK_MILLIS = 50;

    private final Turns turns;
    private final Job job;
    private final Runnable goOn;
    private boolean isOver;

    private LineWait(Turns turns, Job job, Runnable goOn) {
        this.turns = turns;
        this.job = job;
        this.goOn = goOn;
    }

    /** Calls {@code goOn} once, in a later task of the loop: when the job may run, is cancelled, or is abandoned. */
    public static void begin(Turns turns, Job job, Runnable goOn) {
        LineWait wait = new LineWait(turns, job, goOn);
        job.findings().awaitObstacle(() -> turns.execute(wait::end));
        if (job.session() == null) {
            turns.schedule(wait::look, CANCEL_LOOK_MILLIS);
        }
    }

    private void look() {
        if (isOver || job.isCancelled()) {
            end();
        } else {
            turns.schedule(this::look, CANCEL_LOOK_MILLIS);
        }
    }

    private void end() {
        if (!isOver) {
            isOver = true;
            goOn.run();
        }
    }
}
