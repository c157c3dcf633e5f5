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

    private record Question(long askedNanos, CompletableFuture<Long> offset) {}

    private final ArrayDeque<Mark> unacknowledged = new ArrayDeque<>();
    private final List<Question> questions = new ArrayList<>();
    private long sentOffset;
    private long acknowledgedOffset = -1;
    private long acknowledgedNanos;

    FollowerLag(long nowNanos) {
        acknowledgedNanos = nowNanos;
    }

    /** @param offset behind the last command that changes anything */
    synchronized void sent(long offset, long coveredNanos) {
        sentOffset = offset;
        if (!unacknowledged.isEmpty() && unacknowledged.getLast().offset == offset) {
            unacknowledged.removeLast();
        } else if (unacknowledged.size() == MARKS_MAX) {
            unacknowledged.removeFirst();
        }
        unacknowledged.add(new Mark(offset, coveredNanos));
        passMarks();
        questions.removeIf(question -> question.offset.isDone()
                || (coveredNanos - question.askedNanos > 0 && question.offset.complete(offset)));
    }

    synchronized void acknowledged(long offset) {
        acknowledgedOffset = Math.max(0, offset);
        passMarks();
    }

    private void passMarks() {
        while (!unacknowledged.isEmpty() && unacknowledged.getFirst().offset <= acknowledgedOffset) {
            acknowledgedNanos = unacknowledged.removeFirst().coveredNanos;
        }
    }

    /** Completes with an offset behind all writes that were acknowledged by now. The caller may complete it too. */
    synchronized CompletableFuture<Long> offsetCovering(long nowNanos) {
        questions.removeIf(question -> question.offset.isDone());
        Question question = new Question(nowNanos, new CompletableFuture<>());
        questions.add(question);
        return question.offset;
    }

    /** Negative until the follower has loaded its snapshot, and says so. */
    synchronized long acknowledgedOffset() {
        return acknowledgedOffset;
    }

    synchronized boolean hasAcknowledgedAll() {
        return acknowledgedOffset >= sentOffset;
    }

    /** At least 1, because a write may just have come. */
    synchronized long behindMillis(long nowNanos) {
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(nowNanos - acknowledgedNanos));
    }
}
