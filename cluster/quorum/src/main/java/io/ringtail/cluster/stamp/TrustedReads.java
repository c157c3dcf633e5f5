package io.ringtail.cluster.stamp;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The slots that a proposal's commands have read from their leader's store alone. A write without a leader may have
 * reached the other replicas first, and a quorum read may have shown it. So a follower's acceptance also has to confirm
 * these reads: the follower has nothing of the slots that the leader lacks. Confined to the proposal's loop.
 *
 * <pre>reads = number (varint) · (position (varint) · low half of the base (4))…</pre>
 */
public final class TrustedReads {
    /** What a follower can say of them, from the best to the worst. */
    public enum Finding {
        CONFIRMED,
        /** It does not know whether it has more than the leader. */
        OUT_OF_SYNC,
        /** It has got a record that came in no proposal. */
        STRAY
    }

    /**
     * What a follower cannot confirm. Nobody changes it.
     *
     * @param indexes of the reads in their proposal
     */
    public record Doubts(Finding worst, BitSet indexes) {
        public static final Doubts NONE = new Doubts(Finding.CONFIRMED, new BitSet());

        public void write(MessageWriter out) {
            byte[] bits = indexes.toByteArray();
            out.writeBytes(bits, 0, bits.length);
        }
    }

    private record Read(SlotStamp slot, int shortBase) {}

    private final List<Read> reads = new ArrayList<>();

    public void add(SlotStamp slot, long base) {
        reads.add(new Read(slot, (int) base));
    }

    public void addAll(TrustedReads others) {
        for (int i = 0; i < others.reads.size(); i++) {
            reads.add(others.reads.get(i));
        }
    }

    public void clear() {
        reads.clear();
    }

    public void write(MessageWriter out) {
        out.writeVarint(reads.size());
        for (int i = 0; i < reads.size(); i++) {
            out.writeVarint(reads.get(i).slot.position).writeInt(reads.get(i).shortBase);
        }
    }

    /** Reads them from a proposal of an epoch, and returns what this follower cannot confirm. */
    public static Doubts judge(MessageReader in, long epoch, StampLayout layout) {
        Finding worst = Finding.CONFIRMED;
        BitSet doubted = null;
        int count = in.remaining() == 0 ? 0 : in.readVarint(in.remaining());
        for (int index = 0; index < count; index++) {
            int position = in.readVarint(Integer.MAX_VALUE);
            int shortBase = in.readInt();
            Finding found = position < layout.size() ? layout.at(position).judge(shortBase) : Finding.OUT_OF_SYNC;
            if (found != Finding.CONFIRMED && !isReceiving(position, epoch, layout)) {
                worst = found.compareTo(worst) > 0 ? found : worst;
                doubted = doubted == null ? new BitSet() : doubted;
                doubted.set(index);
            }
        }
        return doubted == null ? Doubts.NONE : new Doubts(worst, doubted);
    }

    /** Reads what {@link Doubts#write} has written of these reads, and returns their indexes. */
    public BitSet readDoubted(MessageReader in) {
        BitSet doubted = BitSet.valueOf(in.readBytes((reads.size() + Byte.SIZE - 1) / Byte.SIZE));
        if (doubted.isEmpty() || doubted.length() > reads.size()) {
            throw new MalformedMessageException("doubts about " + doubted + " of " + reads.size() + " reads");
        }
        return doubted;
    }

    /** Those with some indexes. */
    public TrustedReads only(BitSet indexes) {
        TrustedReads chosen = new TrustedReads();
        indexes.stream().forEach(index -> chosen.reads.add(reads.get(index)));
        return chosen;
    }

    /**
     * A node that is being handed a slot cannot come into sync, and has nothing to confirm. Each quorum of a move
     * includes a majority of the old replicas, and these confirm the reads.
     */
    private static boolean isReceiving(int position, long epoch, StampLayout layout) {
        return layout.ring.epoch() == epoch
                && position < layout.size()
                && layout.isReplicated(layout.at(position))
                && !layout.isOwned(layout.at(position));
    }

    /** At the leader: whether nothing but proposals has come into its store since the reads. */
    public boolean areStillCurrent() {
        return reads.stream().allMatch(read -> read.slot.judge(read.shortBase) == Finding.CONFIRMED);
    }

    /** Has the leader read these slots at a quorum, until a majority confirms their stamps again. Returns the slots. */
    public BitSet endTrust() {
        BitSet slots = new BitSet();
        for (Read read : reads) {
            read.slot.endTrust();
            slots.set(read.slot.slot());
        }
        return slots;
    }
}
