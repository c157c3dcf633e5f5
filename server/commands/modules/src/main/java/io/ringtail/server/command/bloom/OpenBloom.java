package io.ringtail.server.command.bloom;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.collection.Grid;
import io.ringtail.server.command.filter.FilterRule;
import io.ringtail.server.command.filter.Layer;
import io.ringtail.server.command.filter.OpenFilter;
import java.util.Arrays;

/**
 * A Bloom filter that is blocked (Putze, Sanders and Singler, "Cache-, hash- and space-efficient Bloom filters", 2007)
 * and scalable (Almeida and others, "Scalable Bloom filters", 2007). An item sets some bits of one block of the newest
 * layer. The first layer has half the filter's error rate, and each further one half the rate of the one before, so
 * their sum stays below the filter's rate. Reused for every command of a thread; confined to it.
 */
final class OpenBloom extends OpenFilter {
    static final int BLOCK_SIZE = BloomSizing.BLOCK_BITS / Byte.SIZE;
    static final FilterRule RULE = new FilterRule(OpenBloom::union);

    private static final int POSITION_BITS = Integer.numberOfTrailingZeros(BloomSizing.BLOCK_BITS);
    private static final int POSITIONS_IN_WORD = Long.SIZE / POSITION_BITS;

    enum Addition {
        ADDED,
        /** The item was added before, or is a false positive. */
        KNOWN,
        FULL
    }

    private final byte[] block = new byte[BLOCK_SIZE];

    OpenBloom(DataView data, CollectionView elements) {
        super(data, elements, CollectionType.BLOOM, RULE);
    }

    private static byte[] union(byte[] one, byte[] other) {
        byte[] both = one.clone();
        for (int i = 0; i < both.length; i++) {
            both[i] |= other[i];
        }
        return both;
    }

    /** @param expansion 0 for a filter that does not grow */
    void reserve(long capacity, double errorRate, long expansion) {
        create(capacity, BloomSizing.precisionOf(errorRate), expansion);
    }

    @Override
    protected int layerOf(int index, long capacity) {
        long halvings = expansion() == 0 ? 0 : index + 1;
        return BloomSizing.layerOf(index, capacity, detail() + halvings * BloomSizing.HALVING);
    }

    @Override
    protected boolean hasValidShape() {
        return detail() >= BloomSizing.PRECISION_MIN && detail() <= BloomSizing.PRECISION_MAX;
    }

    @Override
    protected boolean isBlock(byte[] value) {
        return value.length == BLOCK_SIZE;
    }

    Addition add(long hash) {
        // The newest layer is asked last, so that the tree stands at the block that is to be written.
        int newest = ownLayers()[layerCount() - 1];
        for (int layer : layers()) {
            if (layer != newest && findBlock(layer, hash) && isInBlock(layer, hash)) {
                return Addition.KNOWN;
            }
        }
        boolean isStored = findBlock(newest, hash);
        if (isStored && isInBlock(newest, hash)) {
            return Addition.KNOWN;
        }
        if (addedCount() >= capacity()) {
            if (expansion() == 0 || layerCount() == Layer.COUNT_MAX) {
                return Addition.FULL;
            }
            addLayer();
            newest = ownLayers()[layerCount() - 1];
            isStored = findBlock(newest, hash);
        }
        if (isStored) {
            System.arraycopy(tree.valueArray(), tree.valueOffset(), block, 0, BLOCK_SIZE);
        } else {
            Arrays.fill(block, (byte) 0);
        }
        for (int i = 0; i < Layer.bitCount(newest); i++) {
            int position = position(hash, i);
            block[position >>> 3] |= (byte) (1 << (position & 7));
        }
        storeBlock(isStored, block, BLOCK_SIZE);
        countAdded();
        return Addition.ADDED;
    }

    /** The block has to have all bits of the item. */
    @Override
    protected boolean isInBlock(int layer, long hash) {
        byte[] array = tree.valueArray();
        int offset = tree.valueOffset();
        for (int i = 0; i < Layer.bitCount(layer); i++) {
            int position = position(hash, i);
            if ((array[offset + (position >>> 3)] & 1 << (position & 7)) == 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * The positions of an item's bits are cut from the outputs of SplitMix64 (Steele, Lea and Flood, 2014), seeded with
     * its hash. Double hashing would give a block too few patterns for low error rates.
     */
    private static int position(long hash, int index) {
        long word = Grid.random(hash, index / POSITIONS_IN_WORD);
        return (int) (word >>> index % POSITIONS_IN_WORD * POSITION_BITS) & BloomSizing.BLOCK_BITS - 1;
    }

    /** The bytes of all blocks, also of those that are not stored. */
    long blockBytes() {
        return Arrays.stream(ownLayers()).mapToLong(Layer::blockCount).sum() * BLOCK_SIZE;
    }
}
