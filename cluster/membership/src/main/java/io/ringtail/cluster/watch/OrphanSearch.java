package io.ringtail.cluster.watch;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds {@linkplain Inodes inodes} that look like orphans in this node's store. A {@code SET}, an expiry and a
 * {@code FLUSHDB} end a pointer without reading it, so nobody else can tell. A replica may lack the last writes, so what
 * this finds has to be checked under the slot's lock.
 *
 * <p>Confined to one thread, which may block.
 */
public final class OrphanSearch {
    private static final int NEW_SLOTS_AT_ONCE = 512;

    /** An inode, and the key that its back pointer names. */
    public record Suspect(Key name, Key inode) {}

    private final Store store;
    private final Record record = new Record();

    /** Those before this slot have been searched since the store was opened. */
    private int unsearchedSlot;

    public OrphanSearch(Store store) {
        this.store = store;
    }

    /** Searches the slots that are known to have inodes. */
    public void searchKnown(long nowMillis, Consumer<Suspect> taker) {
        search(store.inodeSlots().take(), nowMillis, taker);
    }

    /** Searches some more of the slots that have not been searched since the store was opened. */
    public void searchMore(long nowMillis, Consumer<Suspect> taker) {
        BitSet slots = new BitSet();
        int end = Math.min(HashSlot.COUNT, unsearchedSlot + NEW_SLOTS_AT_ONCE);
        slots.set(unsearchedSlot, end);
        unsearchedSlot = end;
        search(slots, nowMillis, taker);
    }

    /** A table that cannot be read is thrown as an {@link UncheckedIOException}, after all slots have been tried. */
    private void search(BitSet slots, long nowMillis, Consumer<Suspect> taker) {
        UncheckedIOException failure = null;
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            try {
                suspectsOf(slot, nowMillis).forEach(taker);
            } catch (UncheckedIOException e) {
                failure = e;
                store.inodeSlots().mark(slot);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private List<Suspect> suspectsOf(int slot, long nowMillis) {
        List<Suspect> suspects = new ArrayList<>();
        long token = HashSlot.firstToken(slot);
        try (StoreSession data = store.session();
                RecordCursor all = data.scanDatabase(Key.HIDDEN_DATABASE, new byte[0], token, token, 0)) {
            while (all.next()) {
                all.readWhole();
                if (Inodes.isBackPointer(all.key()) && Inodes.nameOf(all.record()) instanceof Key name) {
                    store.inodeSlots().mark(slot);
                    Key inode = Inodes.key(all.key().userKey());
                    if (!holds(new ExpiryCheck(data, new RecentKeys<>(0)), name, inode, nowMillis)) {
                        suspects.add(new Suspect(name, inode));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return suspects;
    }

    private boolean holds(ExpiryCheck check, Key name, Key inode, long nowMillis) throws IOException {
        return check.read(name, record).isLive(nowMillis)
                && Inodes.pointsTo(record, inode)
                && check.exists(inode, check.read(inode, record), nowMillis);
    }
}
