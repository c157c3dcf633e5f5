package io.ringtail.engine.memtable;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.record.Record;
import java.lang.invoke.VarHandle;

/**
 * The cells that values have left, until other values take them. Without them, each key that lives for a moment would
 * take new memory, and bring the next flush nearer. Confined to one {@link MemtableWriter}.
 *
 * <p>There is a list for each class of capacities. A free cell has the next one of its list in place of its record. Its
 * sequence is odd, so that a reader who has come to it by a node looks at that node again.
 */
final class FreeCells {
    /** Each doubling of the capacity has two to the power of this classes. */
    private static final int STEP_BITS = 3;

    // Where a free cell of each form has its link, and behind that its dead bytes.
    private static final int SMALL_LINK = Memtable.CELL_BYTES;
    private static final int LARGE_LINK = Memtable.LARGE_BODY;

    /** A record leaves a cell of this capacity or more when it fills only a small share of it. */
    private static final int LEFT_CAPACITY_MIN = 256;

    private static final int LEFT_SHARE = 8;

    private final Memtable memtable;
    private final Region region;
    private final int[] firsts = new int[(Integer.SIZE << STEP_BITS) + 1];

    /** The part of {@link Memtable#deadBytes} that is in these cells. Other threads read it through a fence. */
    long deadBytes;

    FreeCells(Memtable memtable) {
        this.memtable = memtable;
        this.region = memtable.region;
    }

    /** Whether a cell is far too large for its next record, such as a tombstone. A header may soon fill it again. */
    static boolean isWorthFreeing(int capacity, Record next) {
        return capacity >= LEFT_CAPACITY_MIN
                && next.size() <= capacity / LEFT_SHARE
                && !next.isPart()
                && !next.isCollection();
    }

    private static int classOf(int capacity) {
        int doublings = Integer.SIZE - 1 - Integer.numberOfLeadingZeros(capacity | 1 << STEP_BITS);
        return (doublings << STEP_BITS) | ((capacity >>> (doublings - STEP_BITS)) & ((1 << STEP_BITS) - 1));
    }

    private long linkOf(long cell) {
        return cell + (memtable.isLarge(cell) ? LARGE_LINK : SMALL_LINK);
    }

    /** No node leads to the cell any more. So many of its bytes count as dead until it is taken. */
    void add(long cell, int dead) {
        int own = classOf(memtable.capacity(cell));
        region.putIntRelease(cell, region.getInt(cell) | 1);
        VarHandle.storeStoreFence();
        region.putInt(linkOf(cell), firsts[own]);
        region.putInt(linkOf(cell) + Integer.BYTES, dead);
        firsts[own] = NodeIndex.units(cell);
        deadBytes += dead;
    }

    /** A cell of the same form with at least a capacity, and at most a quarter more; 0 if there is none. */
    long take(int capacity) {
        int own = classOf(capacity);
        for (int each = own; each <= own + 1; each++) {
            long cell = NodeIndex.bytes(firsts[each]);
            int found = cell == 0 ? 0 : memtable.capacity(cell);
            if (found >= capacity && (found < Memtable.LARGE_CAPACITY || capacity >= Memtable.LARGE_CAPACITY)) {
                firsts[each] = region.getInt(linkOf(cell));
                deadBytes -= region.getInt(linkOf(cell) + Integer.BYTES);
                return cell;
            }
        }
        return 0;
    }
}
