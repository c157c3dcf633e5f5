package io.ringtail.engine.sstable;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.Region;
import org.jspecify.annotations.Nullable;

/**
 * The block that a thread has taken from a table last, for when it goes on to read other keys of it.
 *
 * <p>Whoever looks up many keys in their order, as a replica does that compares versions with another, misses each
 * block as often as it has keys. That is no sign that the block will be wanted again. So it is decompressed once, kept
 * here until the next one is asked for, and not counted as missed by the {@link BlockCache}, which keeps those that
 * clients want.
 *
 * <p>Confined to one thread.
 */
final class BlockRun {
    private @Nullable Region region;
    private long offset;
    private long id;
    private boolean isRun;
    private byte[] raw = new byte[8192];
    private int size;

    /** Whether the block there is the one taken last. Asking counts as another lookup in it. */
    boolean goesOnIn(Region ofTable, long atOffset) {
        boolean isSame = ofTable == region && atOffset == offset;
        isRun |= isSame;
        return isSame;
    }

    /** The block taken last, in {@code [0, size())}. */
    byte[] raw() {
        return raw;
    }

    int size() {
        return size;
    }

    /**
     * Takes the block that a reader has loaded. The ring hears of the block before if a single key was looked up in it.
     */
    void begin(Region ofTable, long blockId, BlockReader reader, BlockRing ring) throws CorruptionException {
        if (region != null && !isRun) {
            ring.missed(id);
        }
        region = null;
        size = reader.rawSize();
        if (raw.length < size) {
            raw = new byte[Math.max(size, 2 * raw.length)];
        }
        reader.copyTo(raw);
        region = ofTable;
        offset = reader.offset();
        id = blockId;
        isRun = false;
    }
}
