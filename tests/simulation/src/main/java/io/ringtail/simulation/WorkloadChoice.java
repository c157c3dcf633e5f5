package io.ringtail.simulation;

import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Chooses the workload of a strict run. Pure.
 */
final class WorkloadChoice {
    /** Families are drawn twice as often: they have the most kinds of commands. */
    private static final List<StrictWorkload.Kind> WORKLOADS = List.of(
            StrictWorkload.Kind.FAMILIES,
            StrictWorkload.Kind.FAMILIES,
            StrictWorkload.Kind.HOT_KEYS,
            StrictWorkload.Kind.QUEUES,
            StrictWorkload.Kind.LONG_COMMANDS);

    /** Tests know many of the seeds below this one. From here on, every tenth strict run has search. */
    private static final long FIRST_SEARCH_SEED = 1_007;

    /** The same for feeds. */
    private static final long FIRST_FEED_SEED = 10_003;

    /** The same for followers and quotas, which take turns. */
    private static final long FIRST_FOLLOWER_SEED = 20_005;

    private WorkloadChoice() {}

    static StrictWorkload.Kind of(long seed, Set<StrictWorkload.Kind> allowed, RandomGenerator choices) {
        List<StrictWorkload.Kind> others =
                WORKLOADS.stream().filter(allowed::contains).toList();
        List<StrictWorkload.Kind> late = Stream.of(StrictWorkload.Kind.FOLLOWER, StrictWorkload.Kind.QUOTA)
                .filter(allowed::contains)
                .toList();
        boolean isLateSeed = seed >= FIRST_FOLLOWER_SEED && (seed - FIRST_FOLLOWER_SEED) % 10 == 0;
        if (!late.isEmpty() && (isLateSeed || late.size() == allowed.size())) {
            return late.get(Math.floorMod(seed / 10, late.size()));
        }
        boolean isSearchSeed = seed >= FIRST_SEARCH_SEED && (seed - FIRST_SEARCH_SEED) % 10 == 0;
        boolean isFeedSeed = seed >= FIRST_FEED_SEED && (seed - FIRST_FEED_SEED) % 10 == 0;
        boolean maySearch = allowed.contains(StrictWorkload.Kind.SEARCH);
        if (allowed.contains(StrictWorkload.Kind.FEED) && (isFeedSeed || (others.isEmpty() && !maySearch))) {
            return StrictWorkload.Kind.FEED;
        }
        return maySearch && (isSearchSeed || others.isEmpty())
                ? StrictWorkload.Kind.SEARCH
                : others.get(choices.nextInt(others.size()));
    }
}
