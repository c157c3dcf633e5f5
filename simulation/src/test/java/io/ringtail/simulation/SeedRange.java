package io.ringtail.simulation;

import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.node.RunningNodeFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one simulation for each seed of a range, on two threads: a simulation is confined to one and shares nothing, so
 * the order in which they end is all that differs. Confined to the calling thread, which waits.
 */
public final class SeedRange {
    private static final int THREADS = 2;

    private static final int FLAWED_SEEDS_MAX = 600;

    private SeedRange() {}

    /**
     * A run that finds a planted flaw. A change of the production code may change what a seed does. Other seeds are
     * searched then, which takes longer and prints one that can take the place of {@code knownSeed}.
     */
    public static SimulationResult finding(long knownSeed, LongFunction<SimulationResult> run) {
        SimulationResult known = run.apply(knownSeed);
        SimulationResult bad = known.isGood() ? firstBad(1, FLAWED_SEEDS_MAX, run, _ -> {}) : known;
        if (bad == null) {
            throw new AssertionError("the flaw is not found in " + FLAWED_SEEDS_MAX + " runs");
        }
        System.out.println("the known seed is " + knownSeed + "; the flaw is found with seed " + bad.seed());
        return bad;
    }

    public static SimulationResult finding(long knownSeed, SimulationOptions options) {
        return finding(knownSeed, seed -> new Simulation(seed, options, new RunningNodeFactory()).run());
    }

    /** The names of the checkers that find a planted flaw in a strict run. */
    public static List<String> findersInStrictRun(long knownSeed, SimulationOptions options) {
        return finding(knownSeed, seed -> Simulation.runStrict(seed, options, new RunningNodeFactory()))
                .violations().stream().map(Violation::checker).toList();
    }

    /**
     * The first bad run that is found, after which no more are begun; null when all are good.
     *
     * @param through inclusive
     * @param each told of every result, by several threads
     */
    public static @Nullable SimulationResult firstBad(
            long from,
            long through,
            SimulationOptions options,
            Supplier<NodeFactory> nodes,
            Consumer<SimulationResult> each) {
        return firstBad(from, through, seed -> new Simulation(seed, options, nodes.get()).run(), each);
    }

    public static @Nullable SimulationResult firstBad(
            long from, long through, LongFunction<SimulationResult> run, Consumer<SimulationResult> each) {
        AtomicLong next = new AtomicLong(from);
        AtomicReference<@Nullable SimulationResult> bad = new AtomicReference<>();
        Runnable work = () -> {
            for (long seed = next.getAndIncrement(); seed <= through && bad.get() == null; seed = next.getAndIncrement()) {
                SimulationResult result = run.apply(seed);
                each.accept(result);
                if (!result.isGood()) {
                    System.out.println("seed " + seed + " breaks " + result.violations().getFirst().checker());
                    bad.compareAndSet(null, result);
                }
            }
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            List<Future<?>> ends = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                ends.add(threads.submit(work));
            }
            for (Future<?> end : ends) {
                end.get();
            }
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
        return bad.get();
    }
}
