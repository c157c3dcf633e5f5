package io.ringtail.simulation.old;

import io.ringtail.simulation.RunSeries;
import io.ringtail.simulation.SimulationOptions;
import io.ringtail.simulation.SimulationResult;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** {@code ringtail simulate --old}: counts the runs that reach each {@link Milestone}. Safe for concurrent use. */
public final class OldRuns implements RunSeries {
    /** Fewer runs may miss a milestone by chance. */
    private static final int JUDGED_RUNS_MIN = 100;

    private final Map<Milestone, Integer> counts = new ConcurrentHashMap<>();
    private final AtomicInteger runCount = new AtomicInteger();

    @Override
    public SimulationResult run(long seed, SimulationOptions options) {
        OldRun run = new OldRun(seed, options);
        SimulationResult result = run.run();
        run.reached().forEach(milestone -> counts.merge(milestone, 1, Integer::sum));
        runCount.incrementAndGet();
        return result;
    }

    public List<Milestone> neverReached() {
        return Stream.of(Milestone.values())
                .filter(milestone -> !counts.containsKey(milestone))
                .toList();
    }

    @Override
    public boolean reportCoverage(PrintWriter out) {
        for (Milestone milestone : Milestone.values()) {
            out.println(String.format(Locale.ROOT, "%,8d runs  %s", counts.getOrDefault(milestone, 0), milestone));
        }
        boolean isEnough = runCount.get() < JUDGED_RUNS_MIN || neverReached().isEmpty();
        if (!isEnough) {
            out.println("no run has reached " + neverReached());
        }
        out.flush();
        return isEnough;
    }
}
