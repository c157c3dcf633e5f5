package io.ringtail.bench.mixes;

import io.ringtail.bench.mixes.Family.Use;
import io.ringtail.bench.mixes.Mix.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Draws a mix of three to five operations of the sweep, on one or two sets of {@link SweptKeys}, so that they meet
 * at their keys. It has a read and a write at least. Pure.
 */
final class RandomMix {
    private static final int OPERATIONS_MIN = 3;
    private static final int OPERATIONS_MAX = 5;
    private static final int WEIGHT_MAX = 4;

    private record Pick(SweptKeys dataset, Use use) {}

    private RandomMix() {}

    static Mix of(long seed, List<Family> families, int keysMax) {
        SplittableRandom random = new SplittableRandom(seed);
        List<SweptKeys> datasets = Stream.generate(() -> dataset(random, families, keysMax))
                .limit(1 + random.nextInt(2))
                .distinct()
                .toList();
        List<Pick> picks = picks(random, datasets);
        List<Operation> fills = new ArrayList<>();
        for (SweptKeys dataset : datasets) {
            List<Use> uses = picks.stream()
                    .filter(pick -> pick.dataset.equals(dataset))
                    .map(Pick::use)
                    .toList();
            fills.addAll(uses.isEmpty() ? List.of() : dataset.fills(uses));
        }
        List<Operation> operations = picks.stream()
                .map(pick -> pick.dataset.operation(pick.use, 1 + random.nextInt(WEIGHT_MAX)))
                .toList();
        int pipelineMax = picks.stream()
                .mapToInt(pick -> pick.dataset.pipelineMax(pick.use))
                .min()
                .orElseThrow();
        return new Mix("random-" + seed, 1, pipelineMax, Mix.Conditions.USUAL, List.copyOf(fills), operations);
    }

    /** A family is as likely as it has operations. */
    private static SweptKeys dataset(SplittableRandom random, List<Family> families, int keysMax) {
        List<Family> lots = families.stream()
                .flatMap(family -> mixedUses(family).map(_ -> family))
                .toList();
        return SweptKeys.of(
                oneOf(random, lots),
                oneOf(random, SweptKeys.SIZES),
                oneOf(random, List.of(SweptKeys.Variant.values())),
                keysMax);
    }

    private static List<Pick> picks(SplittableRandom random, List<SweptKeys> datasets) {
        List<Pick> all = new ArrayList<>();
        datasets.forEach(dataset -> mixedUses(dataset.family()).forEach(use -> all.add(new Pick(dataset, use))));
        int count = random.nextInt(OPERATIONS_MIN, OPERATIONS_MAX + 1);
        while (true) {
            Collections.shuffle(all, random);
            List<Pick> picks = all.subList(0, count);
            if (picks.stream().map(pick -> pick.use.writes()).distinct().count() == 2) {
                return picks;
            }
        }
    }

    private static Stream<Use> mixedUses(Family family) {
        return family.uses().stream().filter(Use::isMixed);
    }

    private static <T> T oneOf(SplittableRandom random, List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
