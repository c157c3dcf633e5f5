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
import java.util.function.Predicate;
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
     * A run in which a checker finds a planted flaw. A change of the code may change what a seed does. Other seeds are
     * searched then, which takes longer and prints one that can take the place of {@code knownSeed}.
     */
    public static SimulationResult finding(String checker, long knownSeed, LongFunction<SimulationResult> run) {
        Predicate<SimulationResult> finds =
                result -> result.violations().stream().map(Violation::checker).anyMatch(checker::equals);
        SimulationResult known = run.apply(knownSeed);
        SimulationResult bad = finds.test(known) ? known : first(1, FLAWED_SEEDS_MAX, run, finds);
        if (bad == null) {
            throw new AssertionError(checker + " does not find the flaw in " + FLAWED_SEEDS_MAX + " runs");
        }
        System.out.println("the known seed is " + knownSeed + "; the flaw is found with seed " + bad.seed());
        return bad;
    }

    public static SimulationResult finding(String checker, long knownSeed, SimulationOptions options) {
        return finding(checker, knownSeed, seed -> new Simulation(seed, options, new RunningNodeFactory()).run());
    }

    /** Fails unless a checker finds a planted flaw in some strict run. */
    public static void assertFindsInStrictRun(String checker, long knownSeed, SimulationOptions options) {
        SimulationResult ignored =
                finding(checker, knownSeed, seed -> Simulation.runStrict(seed, options, new RunningNodeFactory()));
    }

    /** 0, 1 or 2, as {@code ringtail.seed} chooses. */
    public static int third() {
        return Math.floorMod(Long.getLong("ringtail.seed", System.nanoTime()), 3);
    }

    /** Fails unless the runs of a {@link #third} of the seeds from 1 on are good. */
    public static void assertThirdIsGood(int seeds, LongFunction<SimulationResult> run) {
        assertThirdIsGood(seeds, run, _ -> {});
    }

    /** @param each told of every result, by several threads */
    public static void assertThirdIsGood(
            int seeds, LongFunction<SimulationResult> run, Consumer<SimulationResult> each) {
        int third = third();
        SimulationResult bad = firstBad(third * seeds / 3 + 1, (third + 1) * seeds / 3, run, each);
        if (bad != null) {
            throw new AssertionError(bad.report());
        }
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
        return first(from, through, run, result -> {
            each.accept(result);
            return !result.isGood();
        });
    }

    private static @Nullable SimulationResult first(
            long from, long through, LongFunction<SimulationResult> run, Predicate<SimulationResult> isBad) {
        AtomicLong next = new AtomicLong(from);
        AtomicReference<@Nullable SimulationResult> bad = new AtomicReference<>();
        Runnable work = () -> {
            for (long seed = next.getAndIncrement(); seed <= through && bad.get() == null; seed = next.getAndIncrement()) {
                SimulationResult result = run.apply(seed);
                if (isBad.test(result)) {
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
