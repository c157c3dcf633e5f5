package io.ringtail.engine.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PrefixSortTest {
    @Test
    void sortsAsAStableSortByTheWholeKeysDoes() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        System.out.println("PrefixSortTest: -Dringtail.seed=" + seed);
        Random random = new Random(seed);
        for (int count = 0; count < 300; count++) {
            List<byte[]> keys = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                byte[] key = new byte[random.nextInt(11)];
                for (int at = random.nextInt(9); at < key.length; at++) {
                    key[at] = (byte) (random.nextInt(3) - 1);
                }
                keys.add(key);
            }
            List<byte[]> expected =
                    keys.stream().sorted(Arrays::compareUnsigned).toList();
            PrefixSort.sort(keys, PrefixSort::prefixOf, Arrays::compareUnsigned);
            // Lists compare arrays by identity, so equal keys have to be in their first order.
            assertThat(keys).isEqualTo(expected);
        }
    }
}
