package io.ringtail.server.job.wiring;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.server.waiting.BlockedClients;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the line of a stream an offer when something happens that writes nothing, so that the wait queues do not hear
 * of it: the stream expires, or a pending entry has been idle long enough for {@code CLAIM}. Confined to the client's
 * event loop.
 */
final class StreamAlarm {
    /** Most waits on a busy stream are shorter, and need not ask for the time. */
    private static final int ASKS_AFTER_MILLIS = 50;

    private final ScheduledExecutorService loop;
    private final BlockedClients.Place place;
    private final Consumer<Consumer<byte[]>> ask;
    private @Nullable Future<?> question;
    private @Nullable Future<?> alarm;
    private boolean isCancelled;

    /** @param ask runs {@code PTTL} or a command that answers alike, and hands over the reply */
    StreamAlarm(ScheduledExecutorService loop, BlockedClients.Place place, Consumer<Consumer<byte[]>> ask) {
        this.loop = loop;
        this.place = place;
        this.ask = ask;
    }

    /** The stream has changed, so the time may be another. */
    void reset() {
        if (!isCancelled && (question == null || question.isDone())) {
            question = loop.schedule(() -> ask.accept(this::answered), ASKS_AFTER_MILLIS, TimeUnit.MILLISECONDS);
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
