package io.ringtail.server.metrics;

import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A turn of an event loop that has kept its clients waiting. Safe for concurrent use.
 *
 * @param processorNanos about what the loop's thread has had meanwhile
 * @param collectorNanos for which the garbage collector has stopped all threads meanwhile
 * @param sample null if the watching thread has not run during the turn
 */
public record LongTurn(
        Instant end,
        String loop,
        long nanos,
        long processorNanos,
        long collectorNanos,
        @Nullable ThreadSample sample) {

    /** What has taken the largest part of a turn. */
    public enum Cause {
        WORK("the loop was at work"),
        GC("the garbage collector stopped all threads"),
        LOCK("the loop waited for a lock"),
        DISK("the loop waited for the disk, or for the kernel's memory"),
        CPU("the loop waited for a core");

        private final String explanation;

        Cause(String explanation) {
            this.explanation = explanation;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Cause cause() {
        long waitedNanos = nanos - processorNanos - collectorNanos;
        if (waitedNanos > Math.max(processorNanos, collectorNanos)) {
            return sample == null ? Cause.CPU : sample.awaited();
        }
        return collectorNanos > processorNanos ? Cause.GC : Cause.WORK;
    }

    public long millis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    /** Some lines for an operator. */
    public String describe() {
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT,
                "%s %s took %d ms: %s (own work %d ms, collector %d ms).\n",
                end,
                loop,
                millis(),
                cause().explanation,
                TimeUnit.NANOSECONDS.toMillis(Math.min(nanos, processorNanos)),
                TimeUnit.NANOSECONDS.toMillis(collectorNanos)));
        if (sample != null) {
            sample.lines().forEach(line -> text.append("    ").append(line).append('\n'));
        }
        return text.toString();
    }
}
