package io.ringtail.server.command.bloom;

import io.ringtail.server.command.filter.Layer;

/**
 * How large a layer has to be for an error rate. A rate is given as its <i>precision</i>: −log₂ of it, in 256ths.
 *
 * <p>Some blocks get more items than others, so a blocked filter needs more bits than a plain one: 5 % more at a rate
 * of 0.01, 20 % at 10⁻⁶. The two polynomials are fitted to stay just below the rate, for blocks of {@link #BLOCK_BITS}.
 * They are a part of the stored format, because the ids of layers follow from them. Pure.
 */
final class BloomSizing {
    static final int BLOCK_BITS = 1024;

    /** The precision that halves a rate. */
    static final int HALVING = 256;

    /** A rate of 0.25. */
    static final int PRECISION_MIN = 2 * HALVING;

    /** A rate of about 10⁻¹². Beyond it, the hashes of a large filter's items collide more often than that. */
    static final int PRECISION_MAX = 40 * HALVING;

    private BloomSizing() {}

    /** @param rate between 0 and 1, both exclusive */
    static long precisionOf(double rate) {
        long precision = (long) Math.ceil(-StrictMath.log(rate) / StrictMath.log(2) * HALVING);
        return Math.clamp(precision, PRECISION_MIN, PRECISION_MAX);
    }

    static int layerOf(int index, long capacity, long precision) {
        double e = (double) Math.min(precision, PRECISION_MAX) / HALVING;
        double bitsForEachItem = 1.5 * e + e * e / 150 + e * e * e * e / 75_000;
        long blockCount = (long) Math.ceil(bitsForEachItem * capacity / BLOCK_BITS);
        return Layer.of(blockCount, index, (int) Math.round(e - e * e / 160));
    }
}
