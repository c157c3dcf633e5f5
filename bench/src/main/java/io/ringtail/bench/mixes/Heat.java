package io.ringtail.bench.mixes;

import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One mix on all contestants. Each is started and warmed up, and then they take turns at every measurement, because a
 * shared machine changes its speed within seconds. The others are stopped meanwhile, so that no system works in the
 * background of another. One that fails leaves the heat. Confined to the driver's thread.
 */
final class Heat {
    /** One after the long stop while the others were started, and one after a stop of the usual length. */
    private static final int REHEARSALS = 2;

    private interface Step {
        void take(Runner runner) throws IOException;
    }

    private record Runner(
            Contestant contestant,
            SystemUnderTest system,
            Trial trial,
            ErrorTally errors,
            Map<Integer, Series> series,
            Map<Integer, Map<Figure, Double>> rows) {}

    private final Trial.Plan plan;
    private final Mix mix;
    private final Report report;
    private final Consumer<String> progress;
    private final List<Runner> runners = new ArrayList<>();
    private final Map<Contestant, Map<Integer, Map<Figure, Double>>> results = new HashMap<>();

    /** The only one that is not stopped. */
    private @Nullable Runner awake;

    Heat(Trial.Plan plan, Mix mix, Report report, Consumer<String> progress) {
        this.plan = plan;
        this.mix = mix;
        this.report = report;
        this.progress = progress;
    }

    /** @param kills whether a node of each Ringtail cluster is killed in the end */
    void run(List<Contestant> contestants, int repeats, boolean kills) throws IOException {
        List<Integer> pipelines = mix.pipelinesOf(plan.pipelines());
        try {
            for (Contestant contestant : contestants) {
                start(contestant);
            }
            for (int i = 0; i < REHEARSALS && runners.size() > 1; i++) {
                each(runner -> runner.trial.rehearse());
            }
            for (int pipeline : pipelines) {
                measure(pipeline, repeats);
            }
            each(runner -> {
                runner.trial.countBytes(runner.rows);
                if (kills) {
                    runner.trial.killNode(runner.rows, repeats);
                }
            });
        } finally {
            List.copyOf(runners).forEach(this::end);
        }
        for (Contestant contestant : contestants) {
            Map<Integer, Map<Figure, Double>> rows = results.getOrDefault(contestant, Map.of());
            for (int pipeline : pipelines) {
                // A contestant that has failed gets its row too, without figures.
                Map<Figure, Double> figures = rows.getOrDefault(pipeline, Map.of());
                report.add(new Report.Row(mix.name(), pipeline), contestant, figures);
                String rate = TextTable.number(figures.getOrDefault(Figure.RATE, Double.NaN));
                progress.accept(title(contestant) + ", pipeline " + pipeline + ": " + rate + " ops/s");
            }
        }
    }

    private void start(Contestant contestant) throws IOException {
        stopAwake();
        SystemUnderTest system;
        try {
            system = contestant.starter().start(mix);
        } catch (IOException e) {
            fail(contestant, String.valueOf(e.getMessage()));
            return;
        }
        ErrorTally errors = new ErrorTally();
        Trial trial = new Trial(plan, mix, system, errors);
        Runner runner = new Runner(contestant, system, trial, errors, new HashMap<>(), new HashMap<>());
        runners.add(runner);
        results.put(contestant, runner.rows);
        awake = runner;
        take(runner, _ -> {
            report.versions.put(
                    contestant.name(), Info.of(system.servers().getFirst()).version());
            trial.prepare();
        });
    }

    private void measure(int pipeline, int repeats) throws IOException {
        for (int i = 1; i <= repeats; i++) {
            boolean isLast = i == repeats;
            each(runner -> {
                Series begun = runner.series.get(pipeline);
                Series series = begun == null ? new Series(pipeline, runner.system) : begun;
                runner.series.put(pipeline, series);
                runner.trial.measure(series);
                if (isLast) {
                    runner.rows.put(pipeline, series.end());
                }
            });
        }
    }

    private void each(Step step) throws IOException {
        for (Runner runner : List.copyOf(runners)) {
            take(runner, step);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a runner is an identity
    private void take(Runner runner, Step step) throws IOException {
        try {
            if (awake != runner) {
                stopAwake();
                awake = runner;
                runner.system.resume();
            }
            step.take(runner);
        } catch (IOException e) {
            progress.accept("The last output of " + runner.contestant.name() + ":" + runner.system.lastOutput());
            fail(runner.contestant, String.valueOf(e.getMessage()));
            runner.rows.clear();
            awake = null;
            end(runner);
        }
    }

    private void stopAwake() throws IOException {
        if (awake != null) {
            awake.trial.pause();
            awake = null;
        }
    }

    private void end(Runner runner) {
        runners.remove(runner);
        if (runner.errors.count() > 0) {
            fail(runner.contestant, runner.errors.summary());
        }
        try {
            runner.system.close();
        } catch (IOException e) {
            fail(runner.contestant, String.valueOf(e.getMessage()));
        }
    }

    private void fail(Contestant contestant, String reason) {
        report.failures.add(title(contestant) + ": " + reason);
        progress.accept(report.failures.getLast());
    }

    private String title(Contestant contestant) {
        return mix.name() + ", " + contestant.name();
    }
}
