package io.ringtail.simulation;

import io.netty.util.ResourceLeakDetector;
import io.ringtail.cluster.flaw.Flaw;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code ringtail simulate}: one simulated run after another, each from the next seed, until one fails or there have
 * been enough. Confined to the main thread.
 */
@Command(
        name = "simulate",
        mixinStandardHelpOptions = true,
        description = {
            "Runs simulated clusters under faults and checks that all promises were kept.",
            "A run that fails prints what went wrong and the command that repeats it, and ends with code 1.",
        })
public final class SimulationCommand implements Callable<Integer> {
    private static final int SEEDS_A_LINE = 1000;

    @Option(names = "--seed", paramLabel = "SEED", defaultValue = "1", description = "the first (default: ${DEFAULT-VALUE})")
    private long seed;

    @Option(
            names = "--minutes",
            paramLabel = "MINUTES",
            defaultValue = "1",
            description = "to go on for, if --seeds does not end it before (default: ${DEFAULT-VALUE})")
    private double minutes;

    @Option(
            names = "--seeds",
            paramLabel = "COUNT",
            defaultValue = "0",
            description = "runs; without --minutes as long as they take (default: as many as there is time for)")
    private long seeds;

    @Option(
            names = "--nodes",
            paramLabel = "COUNT",
            defaultValue = "0",
            converter = NodeRange.Parser.class,
            description = "that each cluster begins with, or a range such as 3-12, in which larger clusters are rarer"
                    + " (default: 3 to 6, with --strict also 1, with --old 1 to 12, as the seed says)")
    private NodeRange nodes = new NodeRange(0, 0);

    @Option(names = "--strict", description = "check that counters, locks, queues and transfers are linearizable")
    private boolean strict;

    @Option(names = "--old", description = "let clusters live for months, and compare all keys with a model")
    private boolean old;

    @Option(names = "--planned", description = "add, remove and restart nodes under load, and let no command fail")
    private boolean planned;

    @Option(
            names = "--workload",
            paramLabel = "WORKLOAD",
            description = "of each run with --strict: ${COMPLETION-CANDIDATES} (default: as the seed says)")
    private StrictWorkload.@Nullable Kind workload;

    @Option(names = "--fault-seconds", paramLabel = "SECONDS", description = "of each run (default: ${DEFAULT-VALUE})")
    private int faultSeconds = SimulationOptions.DEFAULT.faultSeconds();

    @Option(names = "--reference", hidden = true, description = "had a model of a node simulated; without effect")
    private boolean reference;

    @Option(
            names = "--flaw",
            paramLabel = "FLAW",
            description = "plant a mistake in every node, to see what finds it: ${COMPLETION-CANDIDATES}")
    private @Nullable Flaw flaw;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli's
    private CommandSpec spec;

    private final Supplier<NodeFactory> factories;
    private final RunSeries oldRuns;
    private final RunSeries plannedRuns;

    /**
     * @param factories makes what makes the nodes of one run
     * @param oldRuns those of {@code --old}
     * @param plannedRuns those of {@code --planned}
     */
    public SimulationCommand(Supplier<NodeFactory> factories, RunSeries oldRuns, RunSeries plannedRuns) {
        this.plannedRuns = plannedRuns;
        this.factories = factories;
        this.oldRuns = oldRuns;
    }

    private RunSeries series() {
        if (planned) {
            if (old || strict) {
                throw new ParameterException(spec.commandLine(), "--planned excludes --old and --strict");
            }
            return plannedRuns;
        }
        if (!old) {
            return (next, options) -> strict
                    ? Simulation.runStrict(next, options, factories.get())
                    : new Simulation(next, options, factories.get()).run();
        }
        if (strict) {
            throw new ParameterException(spec.commandLine(), "--old excludes --strict");
        }
        return oldRuns;
    }

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        boolean timed = seeds == 0 || spec.commandLine().getParseResult().hasMatchedOption("--minutes");
        if (workload != null && !strict) {
            throw new ParameterException(spec.commandLine(), "--workload needs --strict");
        }
        if (reference) {
            out.println("--reference has no effect: there is no model of a node any more");
        }
        long startNanos = System.nanoTime();
        long limitNanos = timed ? (long) (minutes * TimeUnit.MINUTES.toNanos(1)) : Long.MAX_VALUE;
        SimulationOptions options = SimulationOptions.DEFAULT.withFaultSeconds(faultSeconds)
                .withFlaws(flaw == null ? Set.of() : Set.of(flaw))
                .withWorkloads(workload == null ? SimulationOptions.DEFAULT.workloads() : Set.of(workload));
        boolean hasUsualLength = faultSeconds == SimulationOptions.DEFAULT.faultSeconds();
        // A node that crashes gives no buffer back.
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        RunSeries series = series();
        long run = 0;
        long operations = 0;
        long faults = 0;
        while ((seeds == 0 || run < seeds) && (run == 0 || System.nanoTime() - startNanos < limitNanos)) {
            int nodeCount = nodes.countFor(seed + run);
            SimulationResult result = series.run(seed + run, options.withNodes(nodeCount));
            run++;
            operations += result.operations();
            faults += result.faults().size();
            if (!result.isGood()) {
                out.print(result.report());
                out.println("to repeat it: ./ringtail simulate --seed " + result.seed() + " --seeds 1"
                        + (strict ? " --strict" : "")
                        + (old ? " --old" : "")
                        + (planned ? " --planned" : "")
                        + (workload == null ? "" : " --workload " + workload)
                        + (nodeCount == 0 ? "" : " --nodes " + nodeCount)
                        + (hasUsualLength ? "" : " --fault-seconds " + faultSeconds)
                        + (flaw == null ? "" : " --flaw " + flaw));
                out.flush();
                return 1;
            }
            if (run % SEEDS_A_LINE == 0) {
                progress(out, run, operations, faults, System.nanoTime() - startNanos);
            }
        }
        if (run % SEEDS_A_LINE != 0) {
            progress(out, run, operations, faults, System.nanoTime() - startNanos);
        }
        return series.reportCoverage(out) ? 0 : 1;
    }

    private static void progress(PrintWriter out, long run, long operations, long faults, long nanos) {
        out.println(String.format(
                Locale.ROOT,
                "%,d seeds, %,d operations, %,d faults, %.1f seeds/s: all promises kept",
                run, operations, faults, run / (nanos / 1e9)));
        out.flush();
    }
}
