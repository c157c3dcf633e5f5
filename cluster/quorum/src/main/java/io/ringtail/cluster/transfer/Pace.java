package io.ringtail.cluster.transfer;

import java.util.concurrent.TimeUnit;

/**
 * How long a hand-over rests after each page, so that clients of both nodes go first.
 *
 * <p>If a page took longer than the fastest one to the same member, somebody was busy, and the rest is a multiple of
 * the difference. If nobody is busy, or only the distance is long, rests are short and the configured rate is the
 * limit.
 *
 * <p>At first the rests are longer still, because the JVMs of both nodes have to compile this code while clients wait
 * for the same processors.
 *
 * <p>The longest rest shrinks meanwhile. On a machine that stays busy every page is slow, whatever the hand-over does,
 * and it still has to end. That rest is for a full page. A page of small records gets its share, so the lowest rate in
 * bytes is the same for all data.
 *
 * <p>One for everything that a node hands over to a member. Confined to the control loop.
 */
final class Pace {
    /** Rests are so many times as long as what a page took beyond the fastest, or beyond seven eighths of itself. */
    static final int REST = 16;
    /** And so many times at first, half as many after each {@value #SETTLING_MILLIS} ms. */
    static final int FIRST_REST = 256;

    static final long SETTLING_MILLIS = 4_000;
    /** After so long without a hand-over, this one begins slowly again and forgets how fast it was. */
    static final long IDLE_MILLIS = 60_000;

    /** The longest rest is halved likewise, from the first of these to the second. */
    private static final long FIRST_REST_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long REST_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SMALL_REST_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Smaller pages are cheap even for a node whose code is not compiled. */
    private static final int SMALL_BYTES = TransferPage.MAX_BYTES / 4;

    private boolean hasBegun;
    private long begunNanos;
    private long lastNanos;
    private long fastestNanos;

    /**
     * How long to rest now.
     *
     * @param pageBytes of keys and records
     * @param tookNanos from the reading here to the acknowledgement there
     */
    long restNanos(long pageBytes, long tookNanos, long nowNanos) {
        if (pageBytes < SMALL_BYTES) {
            return Math.min(SMALL_REST_MAX_NANOS, 3 * tookNanos);
        }
        if (!hasBegun || nowNanos - lastNanos > TimeUnit.MILLISECONDS.toNanos(IDLE_MILLIS)) {
            hasBegun = true;
            begunNanos = nowNanos;
            fastestNanos = tookNanos;
        }
        lastNanos = nowNanos;
        fastestNanos = Math.min(fastestNanos, tookNanos);
        long halvings = TimeUnit.NANOSECONDS.toMillis(nowNanos - begunNanos) / SETTLING_MILLIS;
        int times = Math.max(REST, halvings >= Integer.SIZE ? 0 : FIRST_REST >> halvings);
        long burden = Math.max(tookNanos - fastestNanos, tookNanos / 8);
        long longest = Math.max(REST_MAX_NANOS, halvings >= Long.SIZE ? 0 : FIRST_REST_MAX_NANOS >> halvings);
        longest = longest * Math.min(pageBytes, TransferPage.MAX_BYTES) / TransferPage.MAX_BYTES;
        return burden >= longest / times ? longest : times * burden;
    }
}
