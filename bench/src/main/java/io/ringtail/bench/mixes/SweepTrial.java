package io.ringtail.bench.mixes;

import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.mixes.Family.Use;
import io.ringtail.bench.mixes.Mix.Operation;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The operations of the sweep on one system, each by itself. The caller closes the system. Confined to one thread. */
final class SweepTrial {
    /**
     * The first attempt at a row fills caches. It is timed again while the compilers are busy, and the last
     * attempt counts.
     */
    private static final int ATTEMPTS_MAX = 4;

    private static final double CALM_SHARE = 0.15;

    /** What a row came to. */
    sealed interface Outcome {}

    /** @param cpuMicros of all processes for an operation, without the compilers */
    record Timed(double rate, double cpuMicros) implements Outcome {}

    record Failed(String reason) implements Outcome {}

    private final Trial.Plan plan;
    private final SystemUnderTest system;

    SweepTrial(Trial.Plan plan, SystemUnderTest system) {
        this.plan = plan;
        this.system = system;
    }

    /** Replaces the system's data, and returns an outcome for each of the uses. */
    List<Outcome> run(SweptKeys dataset, List<Use> uses, double warmupSeconds) {
        try {
            system.servers().getFirst().request("FLUSHALL");
            double ignored = new Trial(plan, mixOf(dataset.fills(uses), List.of()), system, new ErrorTally()).load();
        } catch (IOException e) {
            return Collections.nCopies(uses.size(), new Failed(String.valueOf(e.getMessage())));
        }
        for (long startNanos = System.nanoTime(); System.nanoTime() - startNanos < warmupSeconds * 1e9; ) {
            uses.forEach(use -> measure(dataset, use, 1));
        }
        return uses.stream().map(use -> measure(dataset, use, ATTEMPTS_MAX)).toList();
    }

    static Mix mixOf(List<Operation> fills, List<Operation> operations) {
        return new Mix("sweep", 1, Integer.MAX_VALUE, Mix.Conditions.USUAL, fills, operations);
    }

    private Outcome measure(SweptKeys dataset, Use use, int attemptsMax) {
        ErrorTally errors = new ErrorTally();
        Trial trial = new Trial(plan, mixOf(List.of(), List.of(dataset.operation(use, 1))), system, errors);
        int pipeline = Math.min(plan.pipelines().getFirst(), dataset.pipelineMax(use));
        try {
            for (int attempt = 1; ; attempt++) {
                Series series = new Series(pipeline, system);
                trial.measure(series);
                errors.requireNone(system.name());
                Map<Figure, Double> figures = series.end();
                if (attempt == attemptsMax
                        || (attempt > 1 && figures.getOrDefault(Figure.COMPILING, 0.0) < CALM_SHARE)) {
                    return new Timed(
                            figures.getOrDefault(Figure.RATE, Double.NaN),
                            figures.getOrDefault(Figure.CPU_WITHOUT_COMPILERS, Double.NaN));
                }
            }
        } catch (IOException e) {
            return new Failed(String.valueOf(e.getMessage()));
        }
    }
}
