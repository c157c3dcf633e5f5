package io.ringtail.server.job.run;

import io.ringtail.cluster.execution.Execution;

/**
 * Lets the jobs that an event loop runs one after the other share the exclusive section, while their keys lie in
 * its stripes. That is a group on a node alone: each job commits by itself, and a tree that several jobs change is
 * saved once, when the section is left. Confined to its thread.
 */
public final class SharedSection {

    /** Other threads get the section after so many jobs. */
    private static final int JOBS_MAX = 256;

    private final Execution execution;
    private int openScopes;
    private boolean isHeld;
    private int jobCount;

    public SharedSection(Execution execution) {
        this.execution = execution;
    }

    /** Until the matching {@link #close}, the section may be kept from one job to the next. */
    public void open() {
        openScopes++;
    }

    public void close() {
        if (--openScopes == 0) {
            leave();
        }
    }

    public void beginJob(long stripes) {
        if (isHeld && !execution.section().suits(stripes)) {
            leave();
        }
        isHeld = isHeld || execution.enter(stripes);
    }

    /** Drops what the job has not committed. Returns whether it has committed anything. */
    public boolean endJob() {
        if (!isHeld) {
            return false;
        }
        if (openScopes > 0 && ++jobCount < JOBS_MAX && execution.mayGoOn()) {
            return execution.next();
        }
        return exit();
    }

    /** A quick read may look at a tree that is open. Any other read lets other threads go on. */
    public void beginRead(boolean isQuick, long stripes) {
        if (!isHeld
                || !isQuick
                || !execution.overlay.hasDeferred()
                || !execution.section().suits(stripes)) {
            leave();
            execution.awaitExclusive(stripes);
        }
    }

    /** Between two jobs: the store gets all that the jobs have changed, and its listeners hear of it. */
    public void leave() {
        if (isHeld) {
            boolean ignored = exit();
        }
    }

    private boolean exit() {
        isHeld = false;
        jobCount = 0;
        return execution.exit();
    }
}
