package io.ringtail.server.command.topk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.collection.Grid;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HeavyKeeperTest {
    /** Nodes of one cluster may run different versions, and have to count alike. */
    private static long contestAsReleased(long held, int increment, double decay, long seed) {
        long left = increment;
        for (long count = held; count > 0; count--) {
            double uniform = ((Grid.random(seed, held - count) >>> 11) + 0.5) * 0x1p-53;
            double failures = Math.floor(Math.log(uniform) / Math.log1p(-Math.pow(decay, count)));
            if (!(failures < left)) {
                return -count;
            }
            left -= (long) failures + 1;
        }
        return left + 1;
    }

    @Test
    void aContestEndsAsInTheReleasedVersion() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int i = 0; i < 2000; i++) {
            long held = 1 + random.nextInt(2000);
            int increment = 1 + random.nextInt(4000);
            double decay = 1 - Math.pow(10, -random.nextDouble(0.01, 15));
            assertThat(new HeavyKeeper().contest(held, increment, decay, seed + i, _ -> {}))
                    .as("%d against %d at a decay of %s", increment, held, decay)
                    .isEqualTo(contestAsReleased(held, increment, decay, seed + i));
        }
    }

    @Test
    void aLongContestTellsOfItsStepsAsItGoes() {
        List<Integer> steps = new ArrayList<>();

        long ignored = new HeavyKeeper().contest(100_000, 100_000, 0.9999999999, 1, steps::add);

        assertThat(steps).hasSizeGreaterThan(90).allMatch(count -> count <= 1024);
    }
}
