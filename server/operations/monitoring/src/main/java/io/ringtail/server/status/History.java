package io.ringtail.server.status;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** The last two minutes of a node by the second, and its last hour by the minute. Guarded by itself. */
final class History {
    private static final int SECONDS_MAX = 120;
    private static final int MINUTES_MAX = 60;
    private static final int SECONDS_PER_MINUTE = 60;

    private final ArrayDeque<Status.Second> seconds = new ArrayDeque<>();
    private final ArrayDeque<Status.Second> minutes = new ArrayDeque<>();
    /** The seconds of the last entry of {@code minutes}. */
    private final List<Status.Second> lastMinute = new ArrayList<>();

    synchronized void add(Status.Second second) {
        seconds.add(second);
        if (seconds.size() > SECONDS_MAX) {
            seconds.remove();
        }
        if (lastMinute.size() == SECONDS_PER_MINUTE) {
            lastMinute.clear();
        }
        if (!lastMinute.isEmpty()) {
            minutes.removeLast();
        }
        lastMinute.add(second);
        // A mean would hide short trouble, so all figures but the rate are those of the worst second.
        minutes.add(new Status.Second(
                Math.round(lastMinute.stream()
                        .mapToLong(Status.Second::commands)
                        .average()
                        .orElse(0)),
                worst(Status.Second::errors),
                worst(Status.Second::p50Micros),
                worst(Status.Second::p99Micros),
                worst(Status.Second::unservedPercent),
                worst(Status.Second::diskBytes)));
        if (minutes.size() > MINUTES_MAX) {
            minutes.remove();
        }
    }

    private long worst(ToLongFunction<Status.Second> figure) {
        return lastMinute.stream().mapToLong(figure).max().orElse(0);
    }

    /** Oldest first. */
    synchronized List<Status.Second> seconds() {
        return List.copyOf(seconds);
    }

    /** Oldest first. The last minute may be unfinished. */
    synchronized List<Status.Second> minutes() {
        return List.copyOf(minutes);
    }
}
