package io.ringtail.engine.memtable;

import io.ringtail.engine.io.Region;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Where a memtable's nodes are found by name, and how they are kept in order: a table of slots in ring order, of which
 * each leads to a short sorted chain, or, where many names crowd, through branches of sixteen slots to shorter ones.
 *
 * <p>Made by the {@link Memtable}, which owns the region and knows what a node stands for. Each stripe has one
 * {@link NodeWriter} at a time, and no chain crosses a stripe. Any number of readers ({@link #lookup}, {@link Walk})
 * take no lock and never wait for the writer.
 *
 * <p>A name is a <i>place</i>, 64 bits, and the bytes behind it. In the table a name is an internal key, and its place
 * the token. The members of a collection are below a node of their own, their <i>nest</i>, by what follows the
 * collection's key and the type in theirs: their places are their hashes. A name of fewer than eight bytes, which no
 * member has, has zeros for what its place lacks, and a negative size. Either sort of place is as good as random, so
 * that a slot holds one or two names, slots are already in order, a lookup is O(1) and a walk is a walk. Where places
 * are not random (a hash tag, names that somebody has chosen), branches go down sixteen times at most; names of one
 * place, beyond {@value #CHAIN_LIMIT}, get a tower of express links, so a lookup stays O(log n).
 *
 * <pre>
 *   slot    0: empty · node, the first of a chain · branch or tower, marked by the top bit: a tower where no bit of the place is left to branch by
 *   branch  slots for the next {@value #BRANCH_BITS} bits of the place (4 each)
 *   tower   next at levels 0 … {@value #MAX_HEIGHT}-1 (4 each)
 *   node    next (4) · record, or slot of a nest (4) · place (8) · shape (4)
 *           · next at levels 1 … height-1 (4 each) · name behind its place
 *   shape   size of the name behind its place (23 bits) · whether a nest (1) · height (8)
 * </pre>
 *
 * References are offsets in units of 8 bytes, so 31 bits reach 16 GiB.
 *
 * <p>Invariants: (1) a node is complete before the link to it is published with release semantics, and its name never
 * changes; (2) along a chain names ascend strictly; (3) a chain has all nodes of its slot, and ends with 0 or with one
 * of a later slot.
 *
 * <p>The last of these is why a slot can branch under readers: its chain stays as it is, whole for whoever is on it,
 * and the new slots lead into its middle. Rejected: a table for each collection that doubles as it grows (a pause of
 * milliseconds each time, or slots to be mended one by one later), and one skip list (25 cache misses deep in a
 * million).
 */
final class NodeIndex {
    /** Nodes in a chain beyond which its slot branches. */
    static final int CHAIN_LIMIT = 4;

    static final int CACHE_LINE_BYTES = 64;
    static final int BRANCH_BITS = 4;
    static final int MAX_HEIGHT = 12;
    /**
     * What one name takes beyond its bytes, at most: its nest's node and its own, each below branches and a tower that
     * are made for it.
     */
    static final int NAME_OVERHEAD = 2 * (24 + 4 * MAX_HEIGHT + 8 + Long.SIZE / BRANCH_BITS * (4 << BRANCH_BITS) + 4 * MAX_HEIGHT);

    /** Where a node has its record, or a nest its slot. */
    static final int RECORD = 4;

    /** Bits of the place that choose among what is below a nest. */
    static final int NEST_BITS = Long.SIZE;

    static final int MARK = 0x80000000;
    static final int NEXT = 0;
    static final int PLACE = 8;
    static final int SHAPE = 16;
    static final int LINKS = 20;
    static final int SIZE_SHIFT = 9;
    private static final int HEIGHT_MASK = 0xFF;
    static final int NEST = 0x100;

    private final Region region;
    private final int tableBits;
    private final FilledLines filledLines;
    private final AtomicLong used = new AtomicLong();

    /** An index with a table of {@code 1 << bits} slots at the region's beginning. */
    NodeIndex(Region region, int bits) {
        this.region = region;
        this.tableBits = Long.SIZE - bits;
        this.filledLines = new FilledLines(1 << bits);
        int size = 4 << bits;
        byte[] zeros = new byte[Math.min(size, 1 << 16)];
        for (long at = 0; at < size; at += zeros.length) {
            region.write(at, zeros, 0, (int) Math.min(zeros.length, size - at));
        }
        // Offset 0 is a slot, so no node is ever there and 0 can mean "none".
        used.set(size);
    }

    /** The slot of the table that leads to a token. */
    long tableSlot(long token) {
        return token >>> tableBits << 2;
    }

    /** Comes before a node is published at a link, which may be a slot of the table. */
    void willFill(long link) {
        if (link <= tableSlot(-1)) {
            filledLines.mark((int) (link >>> 2));
        }
    }

    /** Bits of the token that choose among what is below a slot of the table. */
    int tableBits() {
        return tableBits;
    }

    /** Bytes of the region that are used, or that a writer has taken for its next nodes. */
    long used() {
        return used.getAcquire();
    }

    /** @param isAlone whether no other writer is at work, which spares an atomic instruction */
    long take(long size, boolean isAlone) {
        long at = isAlone ? used.getPlain() : used.getAndAdd(size);
        if (at + size > region.size()) {
            throw new AssertionError("memtable of " + region.size() + " bytes asked for " + (at + size));
        }
        if (isAlone) {
            used.setRelease(at + size);
        }
        return at;
    }

    static long linkAt(long node, int level) {
        return level == 0 ? node + NEXT : node + LINKS + 4L * (level - 1);
    }

    // ---- reading

    /** The node of a name below a slot, or 0. */
    long lookup(long root, int rootBits, long place, byte[] bytes, int offset, int size) {
        int head = region.getIntAcquire(root);
        if (head > 0) {
            return lookupInChain(head, place, bytes, offset, size);
        }
        return head == 0 ? 0 : lookupBelow(head, rootBits, place, bytes, offset, size);
    }

    private long lookupBelow(int branch, int branchBits, long place, byte[] bytes, int offset, int size) {
        int bits = branchBits;
        int head = branch;
        while (head < 0 && bits > 0) {
            bits = Math.max(bits - BRANCH_BITS, 0);
            head = region.getIntAcquire(branchSlot(head, place, bits));
        }
        return head < 0
                ? lookupInTower(bytes(head & ~MARK), place, bytes, offset, size)
                : lookupInChain(head, place, bytes, offset, size);
    }

    private long lookupInChain(int head, long place, byte[] bytes, int offset, int size) {
        for (int next = head; next != 0; ) {
            long node = bytes(next);
            int order = compare(node, place, bytes, offset, size);
            if (order >= 0) {
                return order == 0 ? node : 0;
            }
            next = region.getIntAcquire(node + NEXT);
        }
        return 0;
    }

    private long lookupInTower(long tower, long place, byte[] bytes, int offset, int size) {
        long before = 0;
        for (int level = MAX_HEIGHT - 1; level >= 0; level--) {
            int next = region.getIntAcquire(before == 0 ? tower + 4L * level : linkAt(before, level));
            while (next != 0) {
                long node = bytes(next);
                int order = compare(node, place, bytes, offset, size);
                if (order == 0) {
                    return node;
                }
                if (order > 0) {
                    break;
                }
                before = node;
                next = region.getIntAcquire(linkAt(node, level));
            }
        }
        return 0;
    }

    /**
     * Replaces each slot by the first node of the chain that its place leads to, or by 0; towers apart, whose nodes are
     * warm. For those who bring memory closer: it goes down all branches side by side, so that the misses overlap.
     *
     * @param bits of each place, which choose among what is below its slot; used up
     * @param heads room for what the slots hold
     */
    void firstNear(long[] slots, int[] bits, long[] places, int count, int[] heads) {
        for (boolean descends = true; descends; ) {
            for (int i = 0; i < count; i++) {
                heads[i] = region.getIntAcquire(slots[i]);
            }
            descends = false;
            for (int i = 0; i < count; i++) {
                if (heads[i] < 0 && bits[i] > 0) {
                    bits[i] = Math.max(bits[i] - BRANCH_BITS, 0);
                    slots[i] = branchSlot(heads[i], places[i], bits[i]);
                    descends = true;
                }
            }
        }
        for (int i = 0; i < count; i++) {
            slots[i] = heads[i] < 0 ? 0 : bytes(heads[i]);
        }
    }

    long place(long node) {
        return region.getLong(node + PLACE);
    }

    boolean isNest(long node) {
        return (region.getInt(node + SHAPE) & NEST) != 0;
    }

    /** Bytes of a node's name behind its place; negative where the place is more than the name. */
    int size(long node) {
        return region.getInt(node + SHAPE) >> SIZE_SHIFT;
    }

    /** Copies a node's name behind its place. */
    void read(long node, byte[] target, int offset, int size) {
        region.read(nameAt(node), target, offset, size);
    }

    /** The node that follows in the chain, warm or not, or 0; for those who bring memory closer. */
    long nextNear(long node) {
        return bytes(region.getIntAcquire(node + NEXT));
    }

    /** Reads where a short name ends. The result means nothing. */
    int touchName(long node) {
        return region.getInt(Math.min(region.size() - Integer.BYTES, node + 2 * LINKS));
    }

    /** Reads the cache lines behind a node, where its record most often is. The result means nothing. */
    int touchBehind(long node) {
        long last = region.size() - Integer.BYTES;
        return region.getInt(Math.min(last, node + CACHE_LINE_BYTES))
                + region.getInt(Math.min(last, node + 2 * CACHE_LINE_BYTES))
                + region.getInt(Math.min(last, node + 3 * CACHE_LINE_BYTES));
    }

    private long nameAt(long node) {
        return node + LINKS + 4L * ((region.getInt(node + SHAPE) & HEIGHT_MASK) - 1);
    }

    int compare(long node, long place, byte[] bytes, int offset, int size) {
        long own = place(node);
        if (own != place) {
            return Long.compareUnsigned(own, place);
        }
        int ownSize = size(node);
        int order = region.compare(nameAt(node), Math.max(ownSize, 0), bytes, offset, Math.max(size, 0));
        return order != 0 ? order : ownSize - size;
    }

    /** Whether a node is below the slot that, with so many bits left, a place leads to. */
    boolean isBelow(long node, long place, int bits) {
        return bits == Long.SIZE || (place(node) ^ place) >>> bits == 0;
    }

    /**
     * The slot of a branch for a place of which so many bits are left below it. Where fewer than four were left above,
     * bits that are the same in all of the branch choose with them, and the order is the same.
     */
    static long branchSlot(int branch, long place, int bits) {
        return bytes(branch & ~MARK) + ((place >>> bits & (1 << BRANCH_BITS) - 1) << 2);
    }

    static long bytes(int units) {
        return (long) units << 3;
    }

    static int units(long bytes) {
        return (int) (bytes >>> 3);
    }

    /**
     * A way along the nodes of the table or of a nest in order. Meets all that were there when it began, and perhaps
     * those that come meanwhile. Confined to one thread.
     */
    final class Walk {
        private final WalkPrefetch prefetch = new WalkPrefetch(region, NodeIndex.this, filledLines);

        /** 0 in the table. */
        private long nest;

        /** A place that leads to the slot whose chain this is on. */
        private long position;

        private int bits;
        private int next;
        /** No slot of the table behind that of this token is searched. */
        private long lastToken = -1;

        /**
         * Begins with the slot of the table that a token leads to, or with that of a nest; nodes before the place may
         * be met first.
         */
        void begin(long inNest, long place) {
            begin(inNest);
            int head = enter(place);
            next = head < 0 ? region.getIntAcquire(bytes(head & ~MARK)) : head;
        }

        /** Spares a walk over a few tokens the search through all empty slots behind them. */
        void limitTo(long throughToken) {
            lastToken = throughToken;
        }

        /** Begins behind a name. */
        void beginBehind(long inNest, long place, byte[] bytes, int offset, int size) {
            begin(inNest);
            int head = enter(place);
            next = head < 0 ? behindInTower(bytes(head & ~MARK), place, bytes, offset, size) : behindInChain(head, place, bytes, offset, size);
        }

        private void begin(long inNest) {
            nest = inNest;
            prefetch.restart();
        }

        private int behindInChain(int head, long place, byte[] bytes, int offset, int size) {
            int at = head;
            while (at != 0 && compare(bytes(at), place, bytes, offset, size) <= 0) {
                at = region.getIntAcquire(bytes(at) + NEXT);
            }
            return at;
        }

        private int behindInTower(long tower, long place, byte[] bytes, int offset, int size) {
            long before = 0;
            int found = 0;
            for (int level = MAX_HEIGHT - 1; level >= 0; level--) {
                found = region.getIntAcquire(before == 0 ? tower + 4L * level : linkAt(before, level));
                while (found != 0 && compare(bytes(found), place, bytes, offset, size) <= 0) {
                    before = bytes(found);
                    found = region.getIntAcquire(linkAt(before, level));
                }
            }
            return found;
        }

        /** The next node, or 0 at the end, and from then on. */
        long next() {
            while (true) {
                if (next != 0 && isBelow(bytes(next), position, bits)) {
                    long node = bytes(next);
                    next = region.getIntAcquire(node + NEXT);
                    return node;
                }
                long following = bits == Long.SIZE ? 0 : (position >>> bits) + 1 << bits;
                if (nest == 0 && following != 0 && Long.numberOfTrailingZeros(following) >= tableBits) {
                    following = firstFilled(following >>> tableBits) << tableBits;
                }
                if (following == 0) {
                    end();
                    return 0;
                }
                int head = enter(following);
                next = head < 0 ? region.getIntAcquire(bytes(head & ~MARK)) : head;
            }
        }

        /** The first slot of the table that leads to anything, from one on; how many there are when none does. */
        private long firstFilled(long slot) {
            int end = endSlot();
            // One for all the reads that follow: what was there when the walk began is seen.
            VarHandle.acquireFence();
            for (int at = (int) slot; at < end; at = filledLines.next(at, end)) {
                for (int lineEnd = Math.min(FilledLines.endOfLine(at), end); at < lineEnd; ) {
                    if ((at & 1) == 0 && region.getLong((long) at << 2) == 0) {
                        at += 2;
                    } else if (region.getInt((long) at << 2) == 0) {
                        at++;
                    } else {
                        return at;
                    }
                }
            }
            return slots();
        }

        /** The slot behind the last one that is searched. */
        private int endSlot() {
            return (int) (lastToken >>> tableBits) + 1;
        }

        private long slots() {
            return 1L << Long.SIZE - tableBits;
        }

        void end() {
            bits = Long.SIZE;
            next = 0;
        }

        /** Goes to the slot that a place leads to, or past empty slots of its branch. Returns what is in the slot. */
        private int enter(long place) {
            position = place;
            if (nest == 0) {
                prefetch.atSlot((int) (place >>> tableBits), endSlot());
            }
            bits = nest == 0 ? tableBits : NEST_BITS;
            int head = region.getIntAcquire(nest == 0 ? tableSlot(place) : nest + RECORD);
            while (head < 0 && bits > 0) {
                long branch = bytes(head & ~MARK);
                // A branch that has fewer bits left to choose by uses only some of its slots.
                long lastSlot = bits < BRANCH_BITS ? 0 : branch + (4 << BRANCH_BITS) - 4;
                bits = Math.max(bits - BRANCH_BITS, 0);
                long at = branchSlot(head, position, bits);
                if (at == branch) {
                    prefetch.atBranch(at);
                }
                // The places of deltas are times, so their branches are deep and nearly empty.
                for (head = region.getIntAcquire(at); head == 0 && at < lastSlot; head = region.getIntAcquire(at)) {
                    at += 4;
                    position = (position >>> bits) + 1 << bits;
                }
            }
            return head;
        }
    }
}
