package io.ringtail.server.psync;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Which offset of one follower's stream has all writes up to which time, and how far the follower has acknowledged. It
 * takes its times as arguments. Safe for concurrent use.
 */
final class FollowerLag {

    /** A follower that acknowledges nothing loses the oldest marks, and only seems to be further behind. */
    private static final int MARKS_MAX = 4096;

    /** The stream has, before an offset, all writes that were acknowledged before a time. */
    private record Mark(long offset, long coveredNanos) {}

    /** Redis reports once a second. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * Asks when the follower has all writes that were acknowledged before a time. An asker that loses patience
     * completes {@code arrival} itself.
     *
     * @param isUrgent whether writers wait for the answer
     * @param offset completes when those writes have been sent
     * @param arrival completes with true when the follower has acknowledged that offset
     */
    record Question(
            long askedNanos, boolean isUrgent, CompletableFuture<Long> offset, CompletableFuture<Boolean> arrival) {}

    private final ArrayDeque<Mark> unacknowledged = new ArrayDeque<>();
    private final List<Question> questions = new ArrayList<>();
    private long sentOffset;
    private long acknowledgedOffset = -1;
    private long acknowledgedNanos;
    private long heardNanos;
    private long writtenNanos;

    FollowerLag(long nowNanos) {
        acknowledgedNanos = nowNanos;
        writtenNanos = nowNanos;
    }

    /**
     * Returns whether somebody has begun to wait for the follower's acknowledgement.
     *
     * @param offset behind the last command that changes anything
     */
    synchronized boolean sent(long offset, long coveredNanos) {
        sentOffset = offset;
        if (!unacknowledged.isEmpty() && unacknowledged.getLast().offset == offset) {
            unacknowledged.removeLast();
        } else if (unacknowledged.size() == MARKS_MAX) {
            unacknowledged.removeFirst();
        }
        unacknowledged.add(new Mark(offset, coveredNanos));
        boolean isAwaited = false;
        for (Question question : questions) {
            isAwaited |= coveredNanos - question.askedNanos > 0
                    && question.offset.complete(offset)
                    && !question.arrival.isDone();
        }
        passMarks();
        return isAwaited && acknowledgedOffset < offset;
    }

    /** The reader has found a change that is no expiry. */
    synchronized void written(long nowNanos) {
        writtenNanos = nowNanos;
    }

    synchronized long writtenNanos() {
        return writtenNanos;
    }

    synchronized void acknowledged(long offset, long nowNanos) {
        heardNanos = nowNanos;
        acknowledgedOffset = Math.max(0, offset);
        passMarks();
    }

    private void passMarks() {
        while (!unacknowledged.isEmpty() && unacknowledged.getFirst().offset <= acknowledgedOffset) {
            acknowledgedNanos = unacknowledged.removeFirst().coveredNanos;
        }
        questions.removeIf(question -> question.arrival.isDone()
                || (question.offset.isDone()
                        && question.offset.join() <= acknowledgedOffset
                        && question.arrival.complete(true)));
    }

    synchronized Question ask(long nowNanos, boolean isUrgent) {
        questions.removeIf(question -> question.arrival.isDone());
        questions.add(new Question(nowNanos, isUrgent, new CompletableFuture<>(), new CompletableFuture<>()));
        return questions.getLast();
    }

    synchronized boolean isUrgent() {
        return questions.stream().anyMatch(question -> question.isUrgent && !question.offset.isDone());
    }

    /** Negative until the follower has loaded its snapshot, and says so. */
    synchronized long acknowledgedOffset() {
        return acknowledgedOffset;
    }

    /**
     * Whether a question is worth its wait: the follower is alive, and has all that was sent or lacks only expiries.
     */
    synchronized boolean mayLackNothing(long nowNanos) {
        return acknowledgedOffset >= 0
                && nowNanos - heardNanos < SILENCE_NANOS
                && (acknowledgedOffset >= sentOffset || nowNanos - writtenNanos > QUIET_NANOS);
    }

    /** At least 1, because a write may just have come. */
    synchronized long behindMillis(long nowNanos) {
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(nowNanos - acknowledgedNanos));
    }
}
