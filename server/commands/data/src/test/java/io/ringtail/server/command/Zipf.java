package io.ringtail.server.command;

import java.util.Arrays;
import java.util.Random;

/** Draws numbers from 0 on, the number n with a probability proportional to 1 / (n + 1). */
public final class Zipf {
    private final double[] sums;
    private final Random random;

    public Zipf(int count, long seed) {
        System.out.println("seed " + seed);
        random = new Random(seed);
        sums = new double[count];
        Arrays.setAll(sums, i -> (i == 0 ? 0 : sums[i - 1]) + 1.0 / (i + 1));
    }

    public int next() {
        int found = Arrays.binarySearch(sums, random.nextDouble() * sums[sums.length - 1]);
        return found < 0 ? ~found : found;
    }
}
