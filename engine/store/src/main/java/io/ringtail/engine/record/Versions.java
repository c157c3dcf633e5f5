package io.ringtail.engine.record;

/**
 * The order of versions. Pure.
 */
final class Versions {
    private Versions() {}

    /** Orders by hybrid logical time, then by actor, both unsigned. */
    static int compare(long hlcA, long actorA, long hlcB, long actorB) {
        int order = Long.compareUnsigned(hlcA, hlcB);
        return order != 0 ? order : Long.compareUnsigned(actorA, actorB);
    }

    /** Whether a record of one hybrid time can have settled by another. That takes more than a second. */
    static boolean isLongBefore(long hlc, long laterHlc) {
        return Long.compareUnsigned(hlc, laterHlc) < 0 && laterHlc - hlc >= 1000L << 16;
    }
}
