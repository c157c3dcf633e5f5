package io.ringtail.server.job.pipeline;

import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Flow control for the forwarded reads of one pipeline. Replies leave in order, so those of later jobs pile up behind
 * the oldest one. A read therefore gets a share of {@link JobBatch#REPLY_BYTES_MAX} that falls with its distance from
 * the oldest job, and waits while its reply is likely to exceed that share. The oldest job never waits. Confined to the
 * event loop.
 */
final class ReadWindow {
    /** A read that has come back is sent again when its share has grown by this factor. */
    private static final int GROWTH = 4;

    private record Waiting(int number, int neededBytes, Runnable send) {}

    private final Turns turns;
    private final List<Waiting> waiting = new ArrayList<>();
    /** The oldest job that is not answered, and all later ones. */
    private ArrayDeque<Job> inOrder = new ArrayDeque<>(0);

    private int oldestNumber;
    private int lastReplyBytes;

    ReadWindow(Turns turns) {
        this.turns = turns;
    }

    /** Takes any job that leaves the pipeline, and returns its number. */
    int add(Job job) {
        inOrder.add(job);
        return oldestNumber + inOrder.size() - 1;
    }

    int shareBytes(int number) {
        return JobBatch.REPLY_BYTES_MAX / (1 + number - oldestNumber);
    }

    boolean admits(int number) {
        return admits(number, 0);
    }

    private boolean admits(int number, int neededBytes) {
        return number == oldestNumber || shareBytes(number) >= Math.max(neededBytes, lastReplyBytes);
    }

    /** @param triedBytes the share with which the read has come back; 0 if it has not been sent */
    void await(int number, int triedBytes, Runnable send) {
        waiting.add(new Waiting(number, GROWTH * triedBytes, send));
        wake();
    }

    /** Runs a step at once if the job is the oldest, and else as soon as it is. */
    void whenOldest(int number, Runnable step) {
        if (number == oldestNumber) {
            step.run();
        } else {
            await(number, JobBatch.REPLY_BYTES_MAX, step);
        }
    }

    /** A job that was {@linkplain #add added} has ended. */
    void answered(Job job) {
        lastReplyBytes = job.isRead() ? job.replySize() : lastReplyBytes;
        while (!inOrder.isEmpty() && inOrder.element().state() == JobState.ANSWERED) {
            inOrder.remove();
            oldestNumber++;
        }
        wake();
    }

    private void wake() {
        for (int i = 0; i < waiting.size(); i++) {
            if (admits(waiting.get(i).number, waiting.get(i).neededBytes)) {
                turns.beforeTurnEnds(waiting.remove(i--).send);
            }
        }
    }

    /** Only while there are no jobs. */
    void trim() {
        inOrder = new ArrayDeque<>(0);
    }
}
