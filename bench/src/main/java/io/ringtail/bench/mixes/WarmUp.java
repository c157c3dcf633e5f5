package io.ringtail.bench.mixes;

import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.util.ArrayDeque;

/**
 * Loads a system until its compilers are calm. Meanwhile they run on the driver's core, because three JVMs on one core
 * would take minutes.
 */
final class WarmUp {
    /** A system is warm when its compilers have taken less than this share of the time of some steps in a row. */
    private static final double CALM_SHARE = 0.06;

    private static final int CALM_STEPS = 5;

    /** About a second of load. */
    interface Step {
        void take() throws IOException;
    }

    /** The clock and the compilers' CPU time between two steps. */
    private record Reading(double seconds, double compilerSeconds) {}

    private WarmUp() {}

    static void run(SystemUnderTest system, double secondsMin, double secondsMax, Step step) throws IOException {
        system.moveCompilersToDriver();
        Reading first = read(system);
        ArrayDeque<Reading> recent = new ArrayDeque<>();
        recent.add(first);
        for (double elapsed = 0; elapsed < (isCalm(recent) ? secondsMin : secondsMax) || recent.size() == 1; ) {
            step.take();
            system.awaitCompiled();
            recent.add(read(system));
            if (recent.size() > CALM_STEPS + 1) {
                recent.remove();
            }
            elapsed = recent.getLast().seconds - first.seconds;
        }
        system.moveCompilersBack();
    }

    private static Reading read(SystemUnderTest system) {
        return new Reading(System.nanoTime() / 1e9, system.compilerSeconds());
    }

    private static boolean isCalm(ArrayDeque<Reading> recent) {
        double compilerSeconds = recent.getLast().compilerSeconds - recent.getFirst().compilerSeconds;
        double seconds = recent.getLast().seconds - recent.getFirst().seconds;
        return recent.size() > CALM_STEPS && compilerSeconds < CALM_SHARE * seconds;
    }
}
