package io.ringtail.server.command.data;

import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import org.jspecify.annotations.Nullable;

/**
 * A walk over the keys of some stretches of the ring, as far as they lie between two tokens: one walk after the other.
 * Confined to one thread.
 */
final class RangesWalk implements PausingCursor {
    /** Begins a walk over a stretch; both ends belong to it. */
    interface Begin {
        PausingCursor walk(long fromToken, long throughToken);
    }

    private final TokenRanges ranges;
    private final long fromToken;
    private final long throughToken;
    private final Begin begin;
    private int next;
    /** 0 for never. */
    private int pauseRecords;
    private @Nullable PausingCursor current;

    /** @param fromToken unsigned, as is {@code throughToken}; both inclusive */
    RangesWalk(TokenRanges ranges, long fromToken, long throughToken, Begin begin) {
        this.ranges = ranges;
        this.fromToken = fromToken;
        this.throughToken = throughToken;
        this.begin = begin;
        this.next = ranges.from(fromToken);
    }

    @Override
    public boolean next() {
        while (true) {
            PausingCursor walked = current;
            if (walked != null && walked.next()) {
                return true;
            }
            if (isPaused()) {
                return false;
            }
            close();
            if (next == ranges.count() || Long.compareUnsigned(ranges.first(next), throughToken) > 0) {
                next = ranges.count();
                return false;
            }
            PausingCursor begun = begin.walk(max(ranges.first(next), fromToken), min(ranges.last(next), throughToken));
            if (pauseRecords > 0) {
                // Anew in each stretch: there are few.
                begun.pauseAfter(pauseRecords);
            }
            current = begun;
            next++;
        }
    }

    @Override
    public void pauseAfter(int records) {
        pauseRecords = records;
        PausingCursor walked = current;
        if (walked != null) {
            walked.pauseAfter(records);
        }
    }

    @Override
    public boolean isPaused() {
        PausingCursor walked = current;
        return walked != null && walked.isPaused();
    }

    @Override
    public long pausedAt() {
        return current().pausedAt();
    }

    private static long max(long a, long b) {
        return Long.compareUnsigned(a, b) > 0 ? a : b;
    }

    private static long min(long a, long b) {
        return Long.compareUnsigned(a, b) < 0 ? a : b;
    }

    private PausingCursor current() {
        PausingCursor walked = current;
        if (walked == null) {
            throw new IllegalStateException("the walk stands at no key");
        }
        return walked;
    }

    @Override
    public Key key() {
        return current().key();
    }

    @Override
    public Record record() {
        return current().record();
    }

    @Override
    public void close() {
        PausingCursor walked = current;
        current = null;
        if (walked != null) {
            walked.close();
        }
    }
}
