package io.ringtail.server.command.cuckoo;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.server.command.filter.FilterRule;
import io.ringtail.server.command.filter.Layer;
import io.ringtail.server.command.filter.OpenFilter;

/**
 * What clients know as a Cuckoo filter: a multiset of fingerprints, from which items can be removed. A block is a
 * sorted list of 16-bit fingerprints. It has {@value #SLOTS_IN_BLOCK} of them on average when its layer is full, so a
 * full layer has an error rate of 0.1 %.
 *
 * <p>A true Cuckoo filter (Fan and others, 2014) moves fingerprints between buckets, because its buckets cannot grow.
 * An entry of a tree can grow. So nothing is moved here: an addition writes one block, and two versions of a block
 * merge without a loss. The size of buckets and the number of iterations are only kept to be told.
 *
 * <p>The numbers of blocks are powers of two. Items that collide in a layer thus collide in all smaller layers, and a
 * removal from the largest layer that matches leaves a match for each other item.
 *
 * <p>Reused for every command of a thread; confined to it.
 */
final class OpenCuckoo extends OpenFilter {
    static final int BUCKET_SIZE_MAX = 255;
    static final int ITERATIONS_MAX = 65_535;
    static final FilterRule RULE = new FilterRule(OpenCuckoo::union);

    /** Each layer adds to the error rate. */
    private static final int LAYER_COUNT_MAX = 32;

    private static final int SLOTS_IN_BLOCK = 64;
    private static final int FINGERPRINT_SIZE = 2;

    /** A block of this size takes no addition. Only many copies of one item make it so large. */
    private static final int FULL_BLOCK_SIZE = 3 * SLOTS_IN_BLOCK * FINGERPRINT_SIZE;

    /** A merge can make a block larger than an addition can. */
    private static final int BLOCK_SIZE_MAX = 64 << 10;

    private static final int BUCKET_SIZE_SHIFT = 16;

    private final EntryBytes block = new EntryBytes();

    OpenCuckoo(DataView data, CollectionView elements) {
        super(data, elements, CollectionType.CUCKOO, RULE);
    }

    /** The union has each fingerprint as often as the version that has it more often. */
    private static byte[] union(byte[] one, byte[] other) {
        EntryBytes both = new EntryBytes();
        int i = 0;
        int j = 0;
        while (i < one.length && j < other.length) {
            int order = fingerprintAt(one, i) - fingerprintAt(other, j);
            both.add(order <= 0 ? one : other, order <= 0 ? i : j, FINGERPRINT_SIZE);
            i += order <= 0 ? FINGERPRINT_SIZE : 0;
            j += order >= 0 ? FINGERPRINT_SIZE : 0;
        }
        return both.add(one, i, one.length - i).add(other, j, other.length - j).copy();
    }

    private static int fingerprintAt(byte[] array, int offset) {
        return (array[offset] & 0xFF) << Byte.SIZE | array[offset + 1] & 0xFF;
    }

    private static int fingerprintOf(long hash) {
        return (int) hash & 0xFFFF;
    }

    /**
     * The number of buckets and the expansion are rounded up to powers of two.
     *
     * @param capacity at least {@code bucketSize}, and at most half of {@link #CAPACITY_MAX}
     */
    void reserve(long capacity, long bucketSize, long iterations, long expansion) {
        create(
                powerOfTwoFrom(capacity / bucketSize) * bucketSize,
                bucketSize << BUCKET_SIZE_SHIFT | iterations,
                expansion == 0 ? 0 : powerOfTwoFrom(expansion));
    }

    private static long powerOfTwoFrom(long least) {
        return Long.highestOneBit(2 * least - 1);
    }

    long bucketSize() {
        return detail() >> BUCKET_SIZE_SHIFT;
    }

    long iterations() {
        return detail() & ITERATIONS_MAX;
    }

    /** Of the first layer. */
    long bucketCount() {
        return firstCapacity() / bucketSize();
    }

    /** Two nodes may have removed the same item at the same time. */
    long itemCount() {
        return Math.max(0, addedCount() - removedCount());
    }

    @Override
    protected int layerOf(int index, long capacity) {
        return Layer.of(powerOfTwoFrom(Math.ceilDiv(capacity, SLOTS_IN_BLOCK)), index, 0);
    }

    @Override
    protected boolean hasValidShape() {
        return bucketSize() >= 1 && bucketSize() <= BUCKET_SIZE_MAX && layerCount() <= LAYER_COUNT_MAX;
    }

    @Override
    protected boolean isBlock(byte[] value) {
        boolean isBlock = value.length % FINGERPRINT_SIZE == 0 && value.length <= BLOCK_SIZE_MAX;
        for (int at = FINGERPRINT_SIZE; isBlock && at < value.length; at += FINGERPRINT_SIZE) {
            isBlock = fingerprintAt(value, at - FINGERPRINT_SIZE) <= fingerprintAt(value, at);
        }
        return isBlock;
    }

    @Override
    protected boolean isInBlock(int layer, long hash) {
        return countInBlock(hash) > 0;
    }

    /** Never less than the number of times that the item was added and not removed. */
    long count(long hash) {
        long count = 0;
        for (int layer : layers()) {
            count += findBlock(layer, hash) ? countInBlock(hash) : 0;
        }
        return count;
    }

    private int countInBlock(long hash) {
        return (offsetInBlock(fingerprintOf(hash) + 1) - offsetInBlock(fingerprintOf(hash))) / FINGERPRINT_SIZE;
    }

    /** Where the first fingerprint that is not less stands, in the block that the tree stands at. */
    private int offsetInBlock(int fingerprint) {
        byte[] array = tree.valueArray();
        int offset = tree.valueOffset();
        int low = 0;
        for (int high = tree.valueSize() / FINGERPRINT_SIZE; low < high; ) {
            int middle = (low + high) >>> 1;
            if (fingerprintAt(array, offset + middle * FINGERPRINT_SIZE) < fingerprint) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low * FINGERPRINT_SIZE;
    }

    /** Returns false if the filter has no room for the item, and cannot grow. */
    boolean add(long hash) {
        int index = itemCount() < capacity() ? emptiestLayer(hash) : -1;
        if (index < 0) {
            if (expansion() == 0 || layerCount() >= LAYER_COUNT_MAX) {
                return false;
            }
            index = layerCount();
            addLayer();
        }
        boolean isStored = findBlock(ownLayers()[index], hash);
        int fingerprint = fingerprintOf(hash);
        int at = isStored ? offsetInBlock(fingerprint) : 0;
        block.clear();
        if (isStored) {
            block.add(tree.valueArray(), tree.valueOffset(), at);
        }
        block.addByte(fingerprint >> Byte.SIZE).addByte(fingerprint);
        if (isStored) {
            block.add(tree.valueArray(), tree.valueOffset() + at, tree.valueSize() - at);
        }
        storeBlock(isStored, block.array(), block.size());
        countAdded();
        return true;
    }

    /** The index of the layer in which the item's block is shortest; -1 if all its blocks are full. */
    private int emptiestLayer(long hash) {
        int emptiest = -1;
        int leastSize = FULL_BLOCK_SIZE;
        for (int i = layerCount() - 1; i >= 0 && leastSize > 0; i--) {
            int size = findBlock(ownLayers()[i], hash) ? tree.valueSize() : 0;
            if (size < leastSize) {
                leastSize = size;
                emptiest = i;
            }
        }
        return emptiest;
    }

    /** Removes one copy of an item. Returns false if the filter has none. An emptied block stays stored. */
    boolean remove(long hash) {
        if (!mayContain(hash)) {
            return false;
        }
        int at = offsetInBlock(fingerprintOf(hash));
        int behind = at + FINGERPRINT_SIZE;
        block.clear()
                .add(tree.valueArray(), tree.valueOffset(), at)
                .add(tree.valueArray(), tree.valueOffset() + behind, tree.valueSize() - behind);
        storeBlock(true, block.array(), block.size());
        countRemoved();
        return true;
    }
}
