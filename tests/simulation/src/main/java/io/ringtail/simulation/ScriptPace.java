package io.ringtail.simulation;

/**
 * How much simulated time the steps of a script take. Clients and nodes share this rule, so a client can ask for a
 * script that runs for seconds, and the processor spends next to nothing on it. Pure.
 */
public final class ScriptPace {
    /** The interpreter comes to a yield point after so many steps, and before each command. */
    static final int STEPS_PER_POINT = 4096;

    /** More steps than a script may take on an event loop. */
    private static final int LONG_POINTS = 26;

    private static final int FREE_POINTS = 40;
    private static final int MILLIS_PER_POINT = 500;

    private ScriptPace() {}

    /** The yield points of a long script that takes about so long. */
    static long pointsFor(long millis) {
        return millis == 0 ? LONG_POINTS : FREE_POINTS + millis / MILLIS_PER_POINT;
    }

    /** @param point the number of a script's yield point, from 0 */
    public static long millisAt(int point) {
        return point < FREE_POINTS ? 0 : MILLIS_PER_POINT;
    }
}
