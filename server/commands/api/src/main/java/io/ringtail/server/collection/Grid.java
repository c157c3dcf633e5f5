package io.ringtail.server.collection;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import java.util.List;

/**
 * The rows of cells that a count-min sketch and a top-k sketch consist of. An item has one cell in each row. A few
 * cells make a <i>block</i>, which is an entry with {@link WriterShares}. A block that was never written has no entry.
 *
 * <pre>
 *   summary   HLC of the creation · width · depth · …
 *   key       0 · hash of width and depth (4) · number of the block (4)
 * </pre>
 *
 * <p>Two nodes may create one key with different dimensions. The hash in the keys keeps their blocks apart.
 *
 * <p>Holds one block at a time. Reused; confined to one thread.
 */
public final class Grid {
    public static final long CELLS_MAX = 1 << 30;
    public static final int DEPTH_MAX = 256;

    /** So many visits of cells count as one entry when a command judges whether it takes long. */
    public static final int CELLS_OF_ENTRY = 16;

    /** How many numbers of the summary are the grid's. They come first. */
    public static final int SUMMARY_SIZE = 3;

    private static final int CREATED = 0;
    private static final int WIDTH = 1;
    private static final int DEPTH = 2;
    private static final int KEY_SIZE = 9;
    private static final int BLOCK_OFFSET = 5;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final int numberCount;
    private final WriterShares shares;
    private final EntryBytes key = new EntryBytes();
    private final EntryBytes value = new EntryBytes();
    private boolean isStored;

    /** @param numberCount of one share of a block */
    public Grid(int numberCount) {
        this.numberCount = numberCount;
        this.shares = new WriterShares(numberCount);
    }

    // ---- dimensions

    public static boolean fits(long width, long depth) {
        return width > 0 && depth > 0 && depth <= DEPTH_MAX && width <= CELLS_MAX / depth;
    }

    public static void create(Tree tree, long width, long depth) {
        tree.summary(CREATED, tree.hlc());
        tree.summary(WIDTH, width);
        tree.summary(DEPTH, depth);
    }

    public static long width(Tree tree) {
        return tree.summary(WIDTH);
    }

    public static long depth(Tree tree) {
        return tree.summary(DEPTH);
    }

    /** The cell of an item in a row, counted through all rows. */
    public static int cell(Tree tree, long itemHash, int row) {
        long width = width(tree);
        return (int) (row * width + Math.unsignedMultiplyHigh(random(itemHash, row), width));
    }

    /** One of the pseudorandom numbers of a seed: SplitMix64, by Steele, Lea and Flood. */
    public static long random(long seed, long index) {
        long bits = seed + (index + 1) * GOLDEN_RATIO;
        bits = (bits ^ bits >>> 30) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ bits >>> 27) * 0x94D049BB133111EBL;
        return bits ^ bits >>> 31;
    }

    // ---- blocks

    /** The key of a block, valid until the next call. Block -1 lies behind all others. */
    public EntryBytes key(Tree tree, int block) {
        return key.clear().addByte(0).addInt(dimensionsHash(tree)).addInt(block);
    }

    private static int dimensionsHash(Tree tree) {
        return (int) random(width(tree), depth(tree));
    }

    /** Reads a block. */
    public WriterShares load(Tree tree, int block) {
        isStored = tree.find(key(tree, block));
        return isStored ? current(tree) : shares.clear();
    }

    /** Writes the block that was loaded. The tree must not have been used since. */
    public void store(Tree tree) {
        shares.write(value.clear());
        if (isStored) {
            tree.replace(value.array(), 0, value.size());
        } else {
            tree.add(key, value.array(), 0, value.size());
        }
    }

    /** Reads the block that the tree stands at. */
    public WriterShares current(Tree tree) {
        return read(shares, tree.valueArray(), tree.valueOffset(), tree.valueSize());
    }

    private static WriterShares read(WriterShares into, byte[] array, int offset, int size) {
        if (!into.read(array, offset, size)) {
            throw new IllegalStateException("a block of a sketch is damaged; it has " + size + " bytes");
        }
        return into;
    }

    /** The number of the block that the tree stands at. */
    public static int currentNumber(Tree tree) {
        return EntryBytes.intAt(tree.keyArray(), tree.keyOffset() + BLOCK_OFFSET);
    }

    /** Whether the tree stands at a block of its own dimensions, with a number below {@code blockCount}. */
    public boolean isAtBlock(Tree tree, long blockCount) {
        return tree.keySize() == KEY_SIZE
                && tree.keyArray()[tree.keyOffset()] == 0
                && EntryBytes.intAt(tree.keyArray(), tree.keyOffset() + 1) == dimensionsHash(tree)
                && Integer.toUnsignedLong(currentNumber(tree)) < blockCount
                && shares.read(tree.valueArray(), tree.valueOffset(), tree.valueSize());
    }

    // ---- merging

    /** Merges the values that a block was given at the same time. */
    public void resolve(Tree tree, byte[] blockKey, List<byte[]> values, WriterShares.Join join) {
        WriterShares other = new WriterShares(numberCount);
        shares.clear();
        for (byte[] each : values.reversed()) {
            shares.merge(read(other, each, 0, each.length), join);
        }
        tree.put(key.clear().add(blockKey), shares.write(value.clear()));
    }

    /** Removes the blocks of other dimensions than those in the summary. */
    public void removeForeignBlocks(Tree tree) {
        long end = tree.rank(key.clear().addByte(1));
        tree.removeRanks(tree.rank(key(tree, -1)), end);
        tree.removeRanks(0, tree.rank(key(tree, 0)));
    }
}
