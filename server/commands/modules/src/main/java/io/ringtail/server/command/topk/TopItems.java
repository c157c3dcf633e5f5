package io.ringtail.server.command.topk;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The items that a top-k sketch lists, as a binary min-heap in its tree. An addition changes at most one path of it.
 *
 * <pre>
 *   1 · place in the heap (4)     count (8) · hash of the item (8)
 *   2 · hash of the item (8)      count (8) · number of the addition that reached the count (8) · place (4) · item
 * </pre>
 *
 * <ol>
 *   <li>The heap has k places. An empty place has no entry and counts as 0, so the empty places are at the top.
 *   <li>The second kind of entry says all about an item. After a merge the heap is made anew from these entries.
 * </ol>
 *
 * <p>An item sinks below others of the same count. That decides which of them is expelled, and the tests of client
 * libraries expect this choice. Reused; confined to one thread.
 */
final class TopItems {
    static final int BY_PLACE = 1;
    private static final int BY_HASH = 2;
    private static final int PLACE_KEY_SIZE = 5;
    private static final int HASH_KEY_SIZE = 9;
    private static final int PLACE_VALUE_SIZE = 16;
    private static final int PLACE_OFFSET = 16;
    private static final int ITEM_OFFSET = 20;

    /** An item without its bytes. The order is that of {@code TOPK.LIST}. */
    record Listed(long hash, long count, long addition) {
        static final Comparator<Listed> ORDER =
                Comparator.comparingLong(Listed::count).reversed().thenComparingLong(Listed::addition);
    }

    private final EntryBytes key = new EntryBytes();
    private final EntryBytes value = new EntryBytes();
    private long writtenBytes;

    private EntryBytes placeKey(int place) {
        return key.clear().addByte(BY_PLACE).addInt(place);
    }

    private EntryBytes hashKey(long hash) {
        return key.clear().addByte(BY_HASH).addLong(hash);
    }

    private long firstRank(Tree tree, int kind) {
        return tree.rank(key.clear().addByte(kind));
    }

    private static long number(Tree tree, int offset) {
        return EntryBytes.longAt(tree.valueArray(), tree.valueOffset() + offset);
    }

    private static int currentPlace(Tree tree) {
        return EntryBytes.intAt(tree.valueArray(), tree.valueOffset() + PLACE_OFFSET);
    }

    // ---- reading

    /** The count of an item; 0 if it is not listed. */
    long count(Tree tree, long hash) {
        return tree.find(hashKey(hash)) ? number(tree, 0) : 0;
    }

    private long countAt(Tree tree, int place) {
        return tree.find(placeKey(place)) ? number(tree, 0) : 0;
    }

    /** The bytes of a listed item. */
    byte[] item(Tree tree, long hash) {
        moveTo(tree, hash);
        int offset = tree.valueOffset();
        return Arrays.copyOfRange(tree.valueArray(), offset + ITEM_OFFSET, offset + tree.valueSize());
    }

    private void moveTo(Tree tree, long hash) {
        if (!tree.find(hashKey(hash))) {
            throw new IllegalStateException("the heap of a top-k sketch names an item that it lacks: " + hash);
        }
    }

    long size(Tree tree) {
        return tree.count() - firstRank(tree, BY_HASH);
    }

    /** All items, in the order of their hashes. */
    List<Listed> all(Tree tree) {
        List<Listed> items = new ArrayList<>();
        for (long rank = firstRank(tree, BY_HASH); rank < tree.count(); rank++) {
            long hash = EntryBytes.longAt(tree.seek(rank).keyArray(), tree.keyOffset() + 1);
            items.add(new Listed(hash, number(tree, 0), number(tree, Long.BYTES)));
        }
        return items;
    }

    // ---- changing

    /** Lists an item with a new count, if that count is high enough. Returns the item that it expels. */
    byte @Nullable [] offer(Tree tree, int k, Listed offered, byte[] item, int offset, int size) {
        byte[] expelled = null;
        int place = 0;
        if (tree.find(hashKey(offered.hash))) {
            if (offered.count <= number(tree, 0)) {
                return null;
            }
            place = currentPlace(tree);
        } else {
            long least = countAt(tree, 0);
            if (offered.count < Math.max(least, 1)) {
                return null;
            }
            if (least > 0) {
                expelled = item(tree, number(tree, Long.BYTES));
                tree.remove();
            }
        }
        put(tree, sink(tree, k, place, offered.count), offered, item, offset, size);
        return expelled;
    }

    /** Moves lesser items up into a place that has become free. Returns the place that is left for a count. */
    private int sink(Tree tree, int k, int from, long count) {
        int place = from;
        for (int child = 2 * place + 1; child < k; child = 2 * place + 1) {
            if (child + 1 < k && countAt(tree, child + 1) < countAt(tree, child)) {
                child++;
            }
            long least = countAt(tree, child);
            if (least > count) {
                break;
            }
            if (least > 0) {
                long hash = number(tree, Long.BYTES);
                moveTo(tree, hash);
                move(tree, new Listed(hash, least, number(tree, Long.BYTES)), place);
            }
            place = child;
        }
        return place;
    }

    /** Gives the item that the tree stands at another place. */
    private void move(Tree tree, Listed listed, int place) {
        put(tree, place, listed, tree.valueArray(), tree.valueOffset() + ITEM_OFFSET, tree.valueSize() - ITEM_OFFSET);
    }

    private void put(Tree tree, int place, Listed listed, byte[] item, int offset, int size) {
        value.clear()
                .addLong(listed.count)
                .addLong(listed.addition)
                .addInt(place)
                .add(item, offset, size);
        tree.put(hashKey(listed.hash), value);
        writtenBytes += size;
        tree.put(placeKey(place), value.clear().addLong(listed.count).addLong(listed.hash));
    }

    /** The bytes of the items that were listed or moved since the last call. */
    long takeWrittenBytes() {
        long bytes = writtenBytes;
        writtenBytes = 0;
        return bytes;
    }

    /** After a merge: keeps the k most frequent of the items that any side has listed. */
    void rebuild(Tree tree, int k, LongUnaryOperator estimates) {
        tree.removeRanks(firstRank(tree, BY_PLACE), firstRank(tree, BY_HASH));
        List<Listed> items = all(tree);
        items.replaceAll(
                each -> new Listed(each.hash, Math.max(each.count, estimates.applyAsLong(each.hash)), each.addition));
        items.sort(Listed.ORDER);
        // An array that ascends is a heap.
        for (int i = 0; i < items.size(); i++) {
            moveTo(tree, items.get(i).hash);
            if (i < k) {
                move(tree, items.get(i), k - 1 - i);
            } else {
                tree.remove();
            }
        }
    }

    // ---- checking

    /** Whether the entries from a rank on are a heap of k places, with one item for each place that is in use. */
    boolean isWellFormed(Tree tree, long first, int k, int itemSizeMax) {
        long middle = firstRank(tree, BY_HASH);
        boolean isSound = middle - first == tree.count() - middle;
        for (long rank = first; isSound && rank < tree.count(); rank++) {
            int size = tree.seek(rank).valueSize();
            isSound = rank < middle
                    ? tree.keySize() == PLACE_KEY_SIZE && size == PLACE_VALUE_SIZE
                    : tree.keySize() == HASH_KEY_SIZE
                            && tree.keyArray()[tree.keyOffset()] == BY_HASH
                            && size >= ITEM_OFFSET
                            && size - ITEM_OFFSET <= itemSizeMax;
        }
        for (long rank = middle; isSound && rank < tree.count(); rank++) {
            long hash = EntryBytes.longAt(tree.seek(rank).keyArray(), tree.keyOffset() + 1);
            isSound = isInHeap(tree, k, currentPlace(tree), hash, number(tree, 0));
        }
        return isSound;
    }

    private boolean isInHeap(Tree tree, int k, int place, long hash, long count) {
        if (place < 0 || place >= k || count <= 0 || countAt(tree, place) != count) {
            return false;
        }
        boolean isSound = number(tree, Long.BYTES) == hash;
        for (int child = 2 * place + 1; child <= 2 * place + 2 && child < k; child++) {
            isSound &= countAt(tree, child) >= count;
        }
        return isSound;
    }
}
