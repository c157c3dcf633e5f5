package io.ringtail.cluster.clock;

/** The time of day, handed in so that a simulation can skew it. Safe for concurrent use. */
@FunctionalInterface
public interface WallClock {
    /** The machine's own clock. */
    WallClock SYSTEM = System::currentTimeMillis;

    /** Milliseconds since 1970. */
    long millis();

    /** False while a restarted node has yet to learn the time from the others. */
    default boolean isKnown() {
        return true;
    }

    /** How much later it may be, while the members dispute the time. New lifetimes are so much longer. */
    default long doubtMillis() {
        return 0;
    }
}
