package io.ringtail.engine.tree;

import io.ringtail.engine.record.Shortcut;
import io.ringtail.engine.record.Witnesses;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Brings the entries of {@linkplain Leaf leaves} to the heap. It copies them one by one until they turn out to be
 * scanned, and then a leaf at a time. Reused; confined to its thread, which holds the tree's lock.
 */
final class LeafReader {
    /** A pop or a look at both neighbors is no scan. */
    private static final int STEPS_OF_SCAN = 3;

    /** A larger leaf has few entries, which are large. */
    private static final int IMAGE_BYTES_MAX = 16 << 10;

    private final EntryBytes bytes = new EntryBytes();

    /** The leaf of which {@link #bytes} is the image; null if they are one entry. */
    private @Nullable Leaf imaged;

    private int changeCount;
    private long lastRank;
    private int stepCount;

    /** A command begins, looks a key up, or changes the tree. */
    void endScan() {
        imaged = null;
        stepCount = 0;
    }

    void movesTo(long rank) {
        long distance = Math.abs(rank - lastRank);
        stepCount = distance > 1 ? 0 : Math.min(STEPS_OF_SCAN, stepCount + (int) distance);
        lastRank = rank;
    }

    /** Returns the offset of the entry in {@link #array}. */
    int read(Leaf leaf, int index) {
        if (leaf != imaged || leaf.changeCount != changeCount) {
            imaged = null;
            if (stepCount < STEPS_OF_SCAN || leaf.capacity() > IMAGE_BYTES_MAX) {
                int ignored = leaf.copy(index, bytes.clear());
                return 0;
            }
            byte[] ignored = leaf.image(bytes);
            imaged = leaf;
            changeCount = leaf.changeCount;
        }
        int offset = EntryBytes.intAt(bytes.array(), Leaf.SLOT_SIZE * index);
        if (Witnesses.ARE_ON) {
            witness(leaf, index, offset);
        }
        return offset;
    }

    private void witness(Leaf leaf, int index, int offset) {
        EntryBytes plain = new EntryBytes();
        int size = leaf.copy(index, plain);
        Shortcut.LEAF_IMAGE.check(
                Arrays.equals(bytes.array(), offset, offset + size, plain.array(), 0, size),
                () -> "entry " + index + " has changed");
    }

    byte[] array() {
        return bytes.array();
    }
}
