package io.ringtail.server.command.filter;

/**
 * The id of a layer, which says all that a lookup in the layer has to know. Ids ascend with the number of blocks. Pure.
 *
 * <pre>
 *   id = 0 (1 bit) · shift (5) · blocks &gt;&gt; shift (10) · index (10) · bits of an item (6)
 * </pre>
 */
public final class Layer {
    public static final int COUNT_MAX = 1 << 10;
    public static final long BLOCKS_MAX = 1 << 30;

    private static final int DIGIT_BITS = 10;
    private static final int DIGITS_OFFSET = 16;
    private static final int SHIFT_OFFSET = DIGITS_OFFSET + DIGIT_BITS;
    private static final int INDEX_OFFSET = 6;

    private Layer() {}

    /**
     * @param blockCount from 1 to {@link #BLOCKS_MAX}; it is rounded up to ten binary digits
     * @param index counted from the oldest layer of the filter
     * @param bitCount that an item sets in a Bloom filter; otherwise 0
     */
    public static int of(long blockCount, int index, int bitCount) {
        int shift = shiftOf(blockCount);
        long rounded = Math.ceilDiv(blockCount, 1L << shift) << shift;
        shift = shiftOf(rounded);
        return shift << SHIFT_OFFSET | (int) (rounded >> shift) << DIGITS_OFFSET | index << INDEX_OFFSET | bitCount;
    }

    private static int shiftOf(long blockCount) {
        return Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(blockCount) - DIGIT_BITS);
    }

    public static long blockCount(int layer) {
        return (long) (layer >>> DIGITS_OFFSET & (1 << DIGIT_BITS) - 1) << (layer >>> SHIFT_OFFSET);
    }

    public static int bitCount(int layer) {
        return layer & (1 << INDEX_OFFSET) - 1;
    }
}
