package io.ringtail.simulation.check;

import java.util.Locale;

/**
 * When a command was sent and answered, and its place in a pipeline. Immutable.
 *
 * @param replyNanos {@link #NEVER} if the outcome is unknown: the command may then take effect at any later time
 * @param pipeline the same for all commands that one client has sent in one write
 * @param index of the command in its pipeline
 */
public record Span(long callNanos, long replyNanos, int pipeline, int index) {
    public static final long NEVER = Long.MAX_VALUE;

    public boolean isAnswered() {
        return replyNanos != NEVER;
    }

    /** Whether this command takes effect before another command of the same key, by time or by program order. */
    boolean precedes(Span other) {
        return replyNanos < other.callNanos || (isAnswered() && pipeline == other.pipeline && index < other.index);
    }

    @Override
    public String toString() {
        String end = isAnswered() ? String.format(Locale.ROOT, "%.3f ms", replyNanos / 1e6) : "unknown";
        return String.format(Locale.ROOT, "%10.3f ms to %s, pipeline %d.%d", callNanos / 1e6, end, pipeline, index);
    }
}
