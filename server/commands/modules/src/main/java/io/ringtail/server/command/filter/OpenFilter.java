package io.ringtail.server.command.filter;

import static io.ringtail.server.command.filter.FilterRule.ADDED;
import static io.ringtail.server.command.filter.FilterRule.CAPACITY;
import static io.ringtail.server.command.filter.FilterRule.DETAIL;
import static io.ringtail.server.command.filter.FilterRule.EXPANSION;
import static io.ringtail.server.command.filter.FilterRule.IS_MIXED;
import static io.ringtail.server.command.filter.FilterRule.LAYER_COUNT;
import static io.ringtail.server.command.filter.FilterRule.REMOVED;
import static io.ringtail.server.command.filter.FilterRule.SHARED;
import static io.ringtail.server.command.filter.FilterRule.SHARES;
import static io.ringtail.server.command.filter.FilterRule.SHARE_SIZE;
import static io.ringtail.server.command.filter.FilterRule.SUMMARY_SIZE;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.server.collection.ModuleTree;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.module.ModuleType;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * A filter that answers whether it may have an item. It consists of {@linkplain Layer layers}, and gets another one
 * when those are full. In each layer the hash of an item selects one small <i>block</i>, which is an entry of the tree.
 * So a lookup reads one entry of each layer, and an addition writes one entry. A block that no item has come to is not
 * stored. The bytes are in {@code docs/formats/trees.md}.
 *
 * <p>Reused for every command of a thread; confined to it.
 */
public abstract class OpenFilter extends ModuleTree {
    /** Of the items of one layer. */
    public static final long CAPACITY_MAX = 1L << 32;

    public static final int EXPANSION_MAX = 32_768;

    public static final CommandException NOT_FOUND = new CommandException("ERR not found");
    static final int KEY_SIZE = 2 * Integer.BYTES;

    /** Far beyond any true count, and far from an overflow. */
    private static final long COUNT_MAX = 1L << 56;

    /** Of a mixed filter that a client gives. */
    private static final int STORED_LAYERS_MAX = 4 * Layer.COUNT_MAX;

    /** So many lookups of a block count as one entry when a command judges whether it takes long. */
    private static final int LOOKUPS_OF_ENTRY = 8;

    private final EntryBytes key = new EntryBytes();
    private final EntryBytes share = new EntryBytes();

    /** The parameters and the number of layers that {@link #ownLayers} was computed for. */
    private final long[] shape = new long[LAYER_COUNT + 1];

    private int[] ownLayers = {};
    private int[] layers = {};
    private long capacity;

    protected OpenFilter(DataView data, CollectionView elements, CollectionType type, FilterRule rule) {
        super(data, elements, type, rule);
    }

    /** @param capacity how many items the layer is made for */
    protected abstract int layerOf(int index, long capacity);

    /** Whether the parameters and the number of layers are such as the type's commands can make. */
    protected abstract boolean hasValidShape();

    protected abstract boolean isBlock(byte[] value);

    /** False if the item was never added. */
    public final boolean mayContain(long hash) {
        for (int i = layers.length - 1; i >= 0; i--) {
            if (findBlock(layers[i], hash) && isInBlock(layers[i], hash)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the block that the tree stands at may have an item. */
    protected abstract boolean isInBlock(int layer, long hash);

    /** Opens the filter at the key that argument 1 names. Returns false if there is none. */
    public final boolean open(Call call, OpenTree.Purpose purpose) {
        boolean isThere = call.open(this, 1, purpose);
        if (isThere) {
            findLayers();
        }
        return isThere;
    }

    /**
     * Answers of each argument from 2 on whether the filter at argument 1 may have it. As in Redis, a key of another
     * type has no item.
     */
    public final void answerWhichExist(Call call) {
        boolean isThere = open(call.key(1), Purpose.READ) == OpenCollection.Found.COLLECTION;
        if (isThere) {
            findLayers();
            maybeTakeLongToRead(entriesOf(call.count() - 2));
        }
        for (int i = 2; i < call.count(); i++) {
            call.reply().bool(isThere && mayContain(ModuleType.hash(call, i)));
        }
    }

    /** Sends a command that adds so many items to the background if it takes long. The filter may grow meanwhile. */
    public final void expectAdditions(int count) {
        maybeTakeLong(entriesOf(count));
    }

    private long entriesOf(int itemCount) {
        return (long) itemCount * layers.length / LOOKUPS_OF_ENTRY;
    }

    // ---- parameters and layers

    /** Makes a filter of the empty tree that was opened. */
    protected final void create(long firstCapacity, long detail, long expansion) {
        tree.summary(CAPACITY, firstCapacity);
        tree.summary(DETAIL, detail);
        tree.summary(EXPANSION, expansion);
        addLayer();
    }

    protected final long firstCapacity() {
        return tree.summary(CAPACITY);
    }

    /** The parameter that only the type understands. */
    protected final long detail() {
        return tree.summary(DETAIL);
    }

    /** How many times as large as the last layer the next one is. 0 if the filter does not grow. */
    public final long expansion() {
        return tree.summary(EXPANSION);
    }

    public final int layerCount() {
        return (int) tree.summary(LAYER_COUNT);
    }

    /** How many items all layers are made for. */
    public final long capacity() {
        return capacity;
    }

    /** The layers that take additions, the oldest first. */
    public final int[] ownLayers() {
        return ownLayers;
    }

    /** The layers that may have items, the smallest first. */
    protected final int[] layers() {
        return layers;
    }

    protected final void addLayer() {
        tree.summary(LAYER_COUNT, layerCount() + 1L);
        findLayers();
    }

    private void findLayers() {
        boolean isKnown = true;
        for (int i = 0; i < shape.length; i++) {
            isKnown &= shape[i] == tree.summary(i);
        }
        if (!isKnown) {
            computeOwnLayers();
            Arrays.setAll(shape, tree::summary);
        }
        layers = isMixed()
                ? IntStream.concat(Arrays.stream(ownLayers), storedLayers())
                        .sorted()
                        .distinct()
                        .toArray()
                : ownLayers;
    }

    private void computeOwnLayers() {
        ownLayers = new int[layerCount()];
        capacity = 0;
        long ofLayer = firstCapacity();
        for (int i = 0; i < ownLayers.length; i++) {
            ownLayers[i] = layerOf(i, ofLayer);
            capacity += ofLayer;
            ofLayer = Math.min(CAPACITY_MAX, ofLayer * Math.max(1, expansion()));
        }
    }

    private boolean isMixed() {
        return tree.summary(IS_MIXED) != 0;
    }

    private IntStream storedLayers() {
        IntStream.Builder found = IntStream.builder();
        for (long rank = 0; rank < tree.count(); ) {
            int layer = EntryBytes.intAt(tree.seek(rank).keyArray(), tree.keyOffset());
            if (layer == SHARES) {
                break;
            }
            found.add(layer);
            rank = tree.rank(key.clear().addInt(layer + 1));
        }
        return found.build();
    }

    // ---- blocks

    /**
     * Moves the tree to the block of an item; false if that block is not stored. The upper bits of the hash select it.
     * Items that share a block also share one in a layer of half the size.
     */
    protected final boolean findBlock(int layer, long hash) {
        return tree.find(
                key.clear().addInt(layer).addInt((int) Math.unsignedMultiplyHigh(hash, Layer.blockCount(layer))));
    }

    /** Writes the block that was looked for last. */
    protected final void storeBlock(boolean wasFound, byte[] block, int size) {
        if (wasFound) {
            tree.replace(block, 0, size);
        } else {
            tree.add(key, block, 0, size);
        }
    }

    // ---- counts

    public final long addedCount() {
        return tree.summary(ADDED);
    }

    public final long removedCount() {
        return tree.summary(REMOVED);
    }

    protected final void countAdded() {
        count(ADDED);
    }

    protected final void countRemoved() {
        count(REMOVED);
    }

    private void count(int which) {
        tree.summary(which, tree.summary(which) + 1);
        if (isChangedAlone()) {
            return;
        }
        tree.summary(which + SHARED, tree.summary(which + SHARED) + 1);
        boolean hasShare = tree.find(key.clear().addInt(SHARES).addInt(tree.writer()));
        share.clear();
        for (int count = ADDED; count <= REMOVED; count++) {
            int offset = (count - ADDED) * Long.BYTES;
            long before = hasShare ? EntryBytes.longAt(tree.valueArray(), tree.valueOffset() + offset) : 0;
            share.addLong(count == which ? before + 1 : before);
        }
        tree.put(key, share);
    }

    // ---- data that a client gives

    @Override
    protected final boolean isWellFormed() {
        if (!hasValidSummary()) {
            return false;
        }
        computeOwnLayers();
        Arrays.setAll(shape, tree::summary);
        for (long rank = 0; rank < tree.count(); rank++) {
            if (!isEntry(tree.seek(rank).key(), tree.value())) {
                return false;
            }
        }
        return hasFewLayers();
    }

    private boolean hasValidSummary() {
        return isIn(CAPACITY, 1, CAPACITY_MAX)
                && isIn(EXPANSION, 0, EXPANSION_MAX)
                && isIn(LAYER_COUNT, 1, Layer.COUNT_MAX)
                && isIn(IS_MIXED, 0, 1)
                && isIn(ADDED, 0, COUNT_MAX)
                && isIn(REMOVED, 0, COUNT_MAX)
                && isIn(ADDED + SHARED, 0, addedCount())
                && isIn(REMOVED + SHARED, 0, removedCount())
                && hasValidShape();
    }

    private boolean isIn(int which, long least, long most) {
        return tree.summary(which) >= least && tree.summary(which) <= most;
    }

    private boolean isEntry(byte[] entryKey, byte[] value) {
        if (entryKey.length != KEY_SIZE) {
            return false;
        }
        int layer = EntryBytes.intAt(entryKey, 0);
        if (layer == SHARES) {
            return value.length == SHARE_SIZE
                    && Long.compareUnsigned(EntryBytes.longAt(value, 0), addedCount()) <= 0
                    && Long.compareUnsigned(EntryBytes.longAt(value, Long.BYTES), removedCount()) <= 0;
        }
        return (isMixed() ? layer >= 0 : Arrays.binarySearch(ownLayers, layer) >= 0)
                && Integer.toUnsignedLong(EntryBytes.intAt(entryKey, Integer.BYTES)) < Layer.blockCount(layer)
                && isBlock(value);
    }

    final boolean hasFewLayers() {
        return !isMixed() || storedLayers().count() <= STORED_LAYERS_MAX;
    }

    /** Gives the empty tree that was opened a summary. Returns false if that is the summary of no filter. */
    final boolean loadSummary(long[] summary) {
        for (int i = 0; i < SUMMARY_SIZE; i++) {
            tree.summary(i, summary[i]);
        }
        return hasValidSummary();
    }

    /** Returns false if the entry is none of this filter. */
    final boolean loadEntry(byte[] entryKey, byte[] value) {
        if (!isEntry(entryKey, value)) {
            return false;
        }
        storeBlock(tree.find(key.clear().add(entryKey)), value, value.length);
        return true;
    }
}
