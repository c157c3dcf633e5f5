package io.ringtail.server.backup;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the requests of an {@link S3Bucket} within the limits of its server. It spaces the writes of one name, and
 * repeats throttled requests with exponential backoff and jitter. Safe for concurrent use.
 */
final class RequestPacing {
    /** Google's and Cloudflare's stores take one write a second for each name. */
    static final long NAME_PERIOD_NANOS = 1_050_000_000;

    private static final long FIRST_PAUSE_NANOS = 250_000_000;
    private static final long PAUSE_NANOS_MAX = 5_000_000_000L;

    private final long patienceNanos;
    private final LongSupplier clockNanos;
    private final LongConsumer sleep;

    /** When the names that were written in the last period were answered. */
    private final Map<String, Long> writtenNanos = new ConcurrentHashMap<>();

    /**
     * @param patience for how long after its first failure a request is repeated
     * @param sleep takes nanoseconds, and may return early
     */
    RequestPacing(Duration patience, LongSupplier clockNanos, LongConsumer sleep) {
        this.patienceNanos = patience.toNanos();
        this.clockNanos = clockNanos;
        this.sleep = sleep;
    }

    /** Runs one attempt to write a name, no sooner than a period after the last one that succeeded. */
    <T> T write(String name, Supplier<T> request) {
        Long last = writtenNanos.get(name);
        if (last != null) {
            sleepUntil(last + NAME_PERIOD_NANOS);
        }
        T reply = request.get();
        long now = clockNanos.getAsLong();
        writtenNanos.values().removeIf(nanos -> now - nanos > NAME_PERIOD_NANOS);
        writtenNanos.put(name, now);
        return reply;
    }

    /** Throws a failure that does not pass, or the last one when patience is over. */
    <T> T repeat(Supplier<T> request, Predicate<RuntimeException> mayPass) {
        long endNanos = 0;
        for (long pauseNanos = FIRST_PAUSE_NANOS; ; pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX)) {
            try {
                return request.get();
            } catch (RuntimeException failure) {
                long now = clockNanos.getAsLong();
                endNanos = pauseNanos == FIRST_PAUSE_NANOS ? now + patienceNanos : endNanos;
                if (!mayPass.test(failure) || now - endNanos >= 0) {
                    throw failure;
                }
                long jittered = ThreadLocalRandom.current().nextLong(pauseNanos / 2, pauseNanos);
                sleepUntil(now + Math.min(jittered, endNanos - now));
            }
        }
    }

    private void sleepUntil(long nanos) {
        for (long left = nanos - clockNanos.getAsLong(); left > 0; left = nanos - clockNanos.getAsLong()) {
            sleep.accept(left);
        }
    }
}
