package io.ringtail.server.cli;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The time between a server's first connection and the moment at which it can serve every command: says what it waits
 * for, once that has taken a while, and again when it is something else. Confined to one thread.
 *
 * @param awaited null once the server can serve every command
 */
record ReadyWatch(Supplier<@Nullable String> awaited, LongSupplier nanoTime, Consumer<String> out) {
    /** Nodes that are started together need a moment to find each other, which nobody has to be told of. */
    static final long SILENT_MILLIS = 2_000;

    /** Between two things said: what is wrong with each of several nodes may change at each attempt. */
    static final long PAUSE_MILLIS = 5_000;

    private static final long LOOK_MILLIS = 100;

    /** Waits, and says whether the server is to stop. */
    interface Stop {
        boolean isAskedWithin(long millis) throws InterruptedException;
    }

    /** Returns when the server can serve every command, with true, or is to stop before. */
    boolean await(Stop stop) throws InterruptedException {
        long sayNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(SILENT_MILLIS);
        String said = "";
        while (true) {
            String missing = awaited.get();
            if (missing == null) {
                return true;
            }
            if (!missing.equals(said) && nanoTime.getAsLong() - sayNanos >= 0) {
                out.accept(Background.WAITING + missing);
                said = missing;
                sayNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
            }
            if (stop.isAskedWithin(LOOK_MILLIS)) {
                return false;
            }
        }
    }
}
