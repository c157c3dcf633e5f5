package io.ringtail.engine.memtable;

import static io.ringtail.engine.memtable.NodeIndex.BRANCH_BITS;
import static io.ringtail.engine.memtable.NodeIndex.CHAIN_LIMIT;
import static io.ringtail.engine.memtable.NodeIndex.LINKS;
import static io.ringtail.engine.memtable.NodeIndex.MARK;
import static io.ringtail.engine.memtable.NodeIndex.MAX_HEIGHT;
import static io.ringtail.engine.memtable.NodeIndex.NEST;
import static io.ringtail.engine.memtable.NodeIndex.NEXT;
import static io.ringtail.engine.memtable.NodeIndex.PLACE;
import static io.ringtail.engine.memtable.NodeIndex.SHAPE;
import static io.ringtail.engine.memtable.NodeIndex.SIZE_SHIFT;
import static io.ringtail.engine.memtable.NodeIndex.branchSlot;
import static io.ringtail.engine.memtable.NodeIndex.bytes;
import static io.ringtail.engine.memtable.NodeIndex.linkAt;
import static io.ringtail.engine.memtable.NodeIndex.units;

import io.ringtail.engine.io.Region;

/** Puts nodes into a {@link NodeIndex}, and takes room in its region. Confined as its {@link MemtableWriter} is. */
final class NodeWriter {

    /** A writer beside others takes this much at a time, so that they share no cache line and seldom a counter. */
    private static final int CHUNK_BYTES = 16 << 10;

    private static final int DEEP_BITS = 14;

    private final Region region;
    private final NodeIndex index;
    private final boolean isAlone;
    private final long[] predecessors = new long[MAX_HEIGHT];
    private long random = 0x9E3779B97F4A7C15L;

    // Where the last search ended.
    private long slot;
    private int slotBits;
    private int chainLength;
    private int heightToMake;

    // What is left of the last chunk.
    private long chunkAt;
    private long chunkEnd;

    NodeWriter(Region region, NodeIndex index, boolean isAlone) {
        this.region = region;
        this.index = index;
        this.isAlone = isAlone;
    }

    long allocate(int size) {
        long aligned = (size + 7L) & ~7L;
        if (isAlone || aligned > CHUNK_BYTES / 8) {
            return index.take(aligned, isAlone);
        }
        if (chunkAt + aligned > chunkEnd) {
            chunkAt = index.take(CHUNK_BYTES, false);
            chunkEnd = chunkAt + CHUNK_BYTES;
        }
        chunkAt += aligned;
        return chunkAt - aligned;
    }

    /**
     * The node of a name below a slot, or 0: then {@link #make} and {@link #link} put one there, as the next that is
     * done.
     */
    long find(long root, int rootBits, long place, byte[] bytes, int offset, int size) {
        slot = root;
        slotBits = rootBits;
        int head = region.getInt(root);
        while (head < 0 && slotBits > 0) {
            slotBits = Math.max(slotBits - BRANCH_BITS, 0);
            slot = branchSlot(head, place, slotBits);
            head = region.getInt(slot);
        }
        return head < 0
                ? findInTower(bytes(head & ~MARK), place, bytes, offset, size)
                : findInChain(head, place, bytes, offset, size);
    }

    /** Leaves in {@code predecessors[0]} the place of the link where the name would be inserted. */
    private long findInChain(int head, long place, byte[] bytes, int offset, int size) {
        long link = slot;
        int next = head;
        int length = 0;
        while (next != 0) {
            long node = bytes(next);
            int order = index.compare(node, place, bytes, offset, size);
            if (order == 0) {
                return node;
            }
            if (order > 0) {
                break;
            }
            link = node + NEXT;
            next = region.getInt(link);
            length++;
        }
        predecessors[0] = link;
        while (next != 0 && length < CHAIN_LIMIT && index.isBelow(bytes(next), place, slotBits)) {
            next = region.getInt(bytes(next) + NEXT);
            length++;
        }
        chainLength = length;
        heightToMake = 1;
        return 0;
    }

    /** Leaves in {@code predecessors[level]} the place of each level's link before the name. */
    private long findInTower(long tower, long place, byte[] bytes, int offset, int size) {
        long before = 0;
        for (int level = MAX_HEIGHT - 1; level >= 0; level--) {
            long link = before == 0 ? tower + 4L * level : linkAt(before, level);
            int next = region.getInt(link);
            while (next != 0) {
                long node = bytes(next);
                int order = index.compare(node, place, bytes, offset, size);
                if (order == 0) {
                    return node;
                }
                if (order > 0) {
                    break;
                }
                before = node;
                link = linkAt(node, level);
                next = region.getInt(link);
            }
            predecessors[level] = link;
        }
        chainLength = 0;
        heightToMake = 0;
        return 0;
    }

    /**
     * Creates a node for the name that was not found. The caller sets its record, or the slot of its nest, before it
     * links the node.
     */
    long make(long place, byte[] bytes, int offset, int size, boolean isNest) {
        while (chainLength >= CHAIN_LIMIT) {
            if (slotBits > 0) {
                branch();
            } else {
                raiseTower();
            }
            long none = find(slot, slotBits, place, bytes, offset, size);
            assert none == 0 : none;
        }
        int height = heightToMake == 0 ? randomHeight() : heightToMake;
        heightToMake = height;
        long node = allocate(LINKS + 4 * (height - 1) + Math.max(size, 0));
        region.putLong(node + PLACE, place);
        assert size << SIZE_SHIFT >> SIZE_SHIFT == size;
        region.putInt(node + SHAPE, size << SIZE_SHIFT | (isNest ? NEST : 0) | height);
        if (size > 0) {
            region.write(node + LINKS + 4L * (height - 1), bytes, offset, size);
        }
        return node;
    }

    /** Whether the last search in a nest has passed so many branches that it has missed the caches several times. */
    boolean wasDeep() {
        return NodeIndex.NEST_BITS - slotBits >= DEEP_BITS;
    }

    /** Publishes the node that was made last. */
    void link(long node) {
        index.willFill(predecessors[0]);
        for (int level = 0; level < heightToMake; level++) {
            region.putInt(linkAt(node, level), region.getInt(predecessors[level]));
        }
        for (int level = 0; level < heightToMake; level++) {
            region.putIntRelease(predecessors[level], units(node));
        }
    }

    private void branch() {
        int bits = Math.max(slotBits - BRANCH_BITS, 0);
        long branch = allocate(4 << BRANCH_BITS);
        for (int i = 0; i < 1 << BRANCH_BITS; i++) {
            region.putInt(branch + 4L * i, 0);
        }
        int head = region.getInt(slot);
        long first = index.place(bytes(head));
        for (int next = head;
                next != 0 && index.isBelow(bytes(next), first, slotBits);
                next = region.getInt(bytes(next) + NEXT)) {
            long below = branchSlot(units(branch), index.place(bytes(next)), bits);
            if (region.getInt(below) == 0) {
                region.putInt(below, next);
            }
        }
        region.putIntRelease(slot, units(branch) | MARK);
    }

    private void raiseTower() {
        long tower = allocate(4 * MAX_HEIGHT);
        region.putInt(tower, region.getInt(slot));
        for (int level = 1; level < MAX_HEIGHT; level++) {
            region.putInt(tower + 4L * level, 0);
        }
        region.putIntRelease(slot, units(tower) | MARK);
    }

    private int randomHeight() {
        random ^= random << 13;
        random ^= random >>> 7;
        random ^= random << 17;
        int height = 1 + Long.numberOfTrailingZeros(random | (1L << 2 * (MAX_HEIGHT - 1))) / 2;
        return Math.min(height, MAX_HEIGHT);
    }
}
