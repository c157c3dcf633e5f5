package io.ringtail.server.job.wiring;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets forwarded reads begin in waves, as writes commit in groups. They come from many nodes, a few in each turn. Those
 * that arrive while a wave waits for its confirmation form the next wave, and share one message to the follower. A read
 * that finds no wave under way begins at once. Confined to one event loop.
 *
 * @param <W> what runs a wave
 */
final class ReadWaves<W> {
    /** The most that a wave holds up other reads while it waits for a disk, a lock or a far replica. */
    private static final int WAIT_MILLIS_MAX = 4;

    /** With so many, a message costs little beside the reads. */
    static final int WAITING_MAX = 32;

    private final Executor loop;
    private final ObjLongConsumer<Runnable> timer;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private @Nullable W awaited;
    private boolean isTimed;

    /** @param timer runs a step on the loop after so many milliseconds */
    ReadWaves(Executor loop, ObjLongConsumer<Runnable> timer) {
        this.loop = loop;
        this.timer = timer;
    }

    void begin(Runnable read) {
        waiting.add(read);
        if (awaited == null || waiting.size() >= WAITING_MAX) {
            release();
        } else if (!isTimed) {
            isTimed = true;
            timer.accept(this::timeIsUp, WAIT_MILLIS_MAX);
        }
    }

    /** The turn in which some reads have begun is over, and they are not answered. */
    void underWay(W wave) {
        awaited = wave;
    }

    void ended(W wave) {
        if (wave.equals(awaited)) {
            awaited = null;
            if (!waiting.isEmpty()) {
                loop.execute(this::release);
            }
        }
    }

    private void timeIsUp() {
        isTimed = false;
        release();
    }

    private void release() {
        while (!waiting.isEmpty()) {
            awaited = null;
            waiting.remove().run();
        }
    }
}
