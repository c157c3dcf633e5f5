package io.ringtail.server.metrics;

/** The newest commands that took long, with their microseconds. Asking for the threshold is one volatile read. */
public final class SlowLog extends CommandLog {
    /** Most arguments, and bytes of each, that an entry keeps. */
    public static final int MAX_ARGUMENTS = 32;

    public static final int MAX_ARGUMENT_BYTES = 128;

    private volatile long thresholdNanos = Long.MAX_VALUE;

    /** @param micros commands slower than this are kept; negative: none */
    public void thresholdMicros(long micros) {
        thresholdNanos = micros < 0 ? Long.MAX_VALUE : micros * 1000;
    }

    public boolean wants(long nanos) {
        return nanos >= thresholdNanos;
    }
}
