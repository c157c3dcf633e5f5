package io.ringtail.server.job.wiring;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.server.waiting.BlockedClients;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the line of a stream an offer when the stream expires. An expiry writes nothing, so the wait queues do not
 * hear of it, but the readers of a group must be told that their group is gone. Confined to the client's event loop.
 */
final class ExpiryAlarm {
    /** Most waits on a busy stream are shorter, and need not ask for the expiry. */
    private static final int ASKS_AFTER_MILLIS = 50;

    private final ScheduledExecutorService loop;
    private final BlockedClients.Place place;
    private final Consumer<Consumer<byte[]>> pttl;
    private @Nullable Future<?> question;
    private @Nullable Future<?> alarm;
    private boolean isCancelled;

    /** @param pttl runs {@code PTTL} on the stream, and hands over the reply */
    ExpiryAlarm(ScheduledExecutorService loop, BlockedClients.Place place, Consumer<Consumer<byte[]>> pttl) {
        this.loop = loop;
        this.place = place;
        this.pttl = pttl;
    }

    /** The stream may have got another expiry. */
    void reset() {
        if (!isCancelled && (question == null || question.isDone())) {
            question = loop.schedule(() -> pttl.accept(this::answered), ASKS_AFTER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void answered(byte[] reply) {
        if (isCancelled) {
            return;
        }
        if (reply[0] != ':') {
            place.renewSoon();
            return;
        }
        stop(alarm);
        long millis = Long.parseLong(new String(reply, 1, reply.length - 3, US_ASCII));
        if (millis != -1) {
            alarm = loop.schedule(place::renewNow, Math.max(0, millis), TimeUnit.MILLISECONDS);
        }
    }

    void cancel() {
        isCancelled = true;
        stop(question);
        stop(alarm);
    }

    private static void stop(@Nullable Future<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
