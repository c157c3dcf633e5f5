package io.ringtail.simulation;

import java.io.PrintWriter;

/** Runs of one kind, seed after seed. Confined to one thread. */
@FunctionalInterface
public interface RunSeries {
    SimulationResult run(long seed, SimulationOptions options);

    /** Prints what the runs so far have reached. Returns false if they have missed a state that they are to test. */
    default boolean reportCoverage(PrintWriter out) {
        return true;
    }
}
