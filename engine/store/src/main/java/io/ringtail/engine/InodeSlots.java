package io.ringtail.engine;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import java.util.BitSet;

/**
 * The hash slots in which a store may hold {@linkplain Inodes back pointers}. Whoever searches for orphans takes a
 * slot's mark, and sets it again if the slot has inodes. Safe for concurrent use.
 */
public final class InodeSlots {
    private final BitSet marked = new BitSet(HashSlot.COUNT);

    InodeSlots() {}

    void changed(Key key) {
        if (Inodes.isBackPointer(key)) {
            mark(key.slot());
        }
    }

    public synchronized void mark(int slot) {
        marked.set(slot);
    }

    /** Takes all marks. Records that the store had when it was opened have set none. */
    public synchronized BitSet take() {
        BitSet taken = (BitSet) marked.clone();
        marked.clear();
        return taken;
    }
}
