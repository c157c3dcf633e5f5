package io.ringtail.cluster.stamp;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.ArrayList;
import java.util.List;

/**
 * The stamps that a proposal gives to the slots that it changes. They travel beside the proposal, and are not logged.
 * Confined to the proposal's loop.
 *
 * <pre>stamps = number (varint) · (position (varint) · base (8) · count (varint) · whole (1))…</pre>
 */
public final class ProposalStamps {

    /** @param isIssuedHere whether this node leads the slot; if not, the stamp came with a borrowed lock */
    private record Item(SlotStamp slot, Stamp stamp, boolean isWhole, boolean isIssuedHere) {}

    private final StampLayout layout;
    private final List<Item> items = new ArrayList<>();
    private boolean isComplete = true;
    private boolean meetsStrays;

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private int prefetched;

    public ProposalStamps(StampLayout layout) {
        this.layout = layout;
    }

    /** The caller holds the slot's stripe. */
    public void take(StampSource source, long proposalId) {
        switch (source) {
            case StampSource.Own(SlotStamp slot, long term, long wholeBase) -> {
                if (slot.issue(term, proposalId) instanceof Stamp stamp) {
                    add(slot, stamp, stamp.base() == wholeBase, true);
                } else if (wholeBase == 0) {
                    needsMerge(slot);
                }
            }
            case StampSource.Borrowed(SlotStamp slot, Stamp stamp, boolean isWhole) -> add(slot, stamp, isWhole, false);
        }
    }

    /** A slot that has its stamp already has further changes. */
    private void needsMerge(SlotStamp slot) {
        for (int i = items.size() - 1; i >= 0; i--) {
            Item item = items.get(i);
            if (item.slot == slot) {
                items.set(i, new Item(slot, item.stamp, false, item.isIssuedHere));
                return;
            }
        }
    }

    private void add(SlotStamp slot, Stamp stamp, boolean isWhole, boolean isIssuedHere) {
        isComplete &= !stamp.isNone();
        if (!stamp.isNone()) {
            items.add(new Item(slot, stamp, isWhole, isIssuedHere));
        }
    }

    /** False if a slot has got no stamp, because its leader has amnesia or is of an older version. */
    public boolean isComplete() {
        return isComplete;
    }

    public void write(MessageWriter out) {
        out.writeVarint(items.size());
        for (int i = 0; i < items.size(); i++) {
            Item item = items.get(i);
            item.stamp.write(out.writeVarint(item.slot.position));
            out.writeBoolean(item.isWhole);
        }
    }

    /**
     * There are none if the message has ended, as that of an older node does.
     *
     * @param epoch of the message; positions mean nothing in another
     */
    public static ProposalStamps read(MessageReader in, long epoch, StampLayout layout) {
        ProposalStamps stamps = new ProposalStamps(layout);
        for (int left = in.remaining() == 0 ? 0 : in.readVarint(in.remaining()); left > 0; left--) {
            int position = in.readVarint(Integer.MAX_VALUE);
            Stamp stamp = Stamp.read(in);
            boolean isWhole = in.readBoolean();
            if (epoch != layout.ring.epoch()) {
                continue;
            }
            if (position >= layout.size() || stamp.isNone() || stamp.count() == 0) {
                throw new MalformedMessageException("the stamp " + stamp + " at position " + position);
            }
            stamps.add(layout.at(position), stamp, isWhole, false);
        }
        return stamps;
    }

    // ---- while this node stores the proposal, under its stripes

    public void beginStoring() {
        meetsStrays = false;
        int touched = 0;
        for (int i = 0; i < items.size(); i++) {
            touched += items.get(i).slot.prefetch();
        }
        prefetched = touched;
        for (int i = 0; i < items.size(); i++) {
            Item item = items.get(i);
            meetsStrays |= item.slot.beginStoring(item.stamp, item.isWhole);
        }
    }

    /** Whether a causal record of a key may take the place of what the store holds, without a merge. */
    public boolean areWholeFor(Key key) {
        return layout.of(key) instanceof SlotStamp slot && slot.takesWhole();
    }

    /** Follows each record. */
    public void stored(Key key, Record record) {
        if (meetsStrays && layout.of(key) instanceof SlotStamp slot) {
            slot.arrived(Stamps.hash(key, record));
            // A leader that has read at a quorum proposes the last clearing too, and a repair has left that out.
            Record repaired = record.withoutClearing(Long.MAX_VALUE);
            if (repaired != record) {
                slot.arrived(Stamps.hash(key, repaired));
            }
        }
    }

    /** @param isStored whether the store has all changes of the keys that this node replicates */
    public void endStoring(boolean isStored) {
        for (int i = 0; i < items.size(); i++) {
            Item item = items.get(i);
            item.slot.endStoring(item.stamp.base(), item.stamp.count(), isStored && layout.isReplicated(item.slot));
        }
    }

    /** A majority has stored the proposal. Comes before its locks are released. */
    public void committed() {
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i).isIssuedHere) {
                items.get(i).slot.committed(items.get(i).stamp);
            }
        }
    }
}
