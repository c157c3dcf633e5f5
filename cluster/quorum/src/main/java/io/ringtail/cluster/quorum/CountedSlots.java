package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.replica.SlotCounts;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.HashSlot;
import java.util.BitSet;
import java.util.List;

/**
 * What the {@link SlotCounts} of several replicas come to. Where the replicas of a slot hold the same keys, their count
 * is what a walk would find. The other slots have to be walked. Immutable.
 *
 * @param endSlot the first slot that it does not tell of
 * @param keys of each slot from the first on; 0 where the replicas differ
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record CountedSlots(int endSlot, long[] keys, BitSet disputed) {

    /** @param answers one of each of the stretch's members */
    static CountedSlots of(int firstSlot, WalkPlan.Stretch stretch, List<byte[]> answers) {
        List<MessageReader> readers = answers.stream()
                .map(each -> new MessageReader().wrap(each, 0, each.length))
                .toList();
        int endSlot = HashSlot.ofToken(stretch.throughToken()) + 1;
        for (MessageReader reader : readers) {
            int told = reader.readInt();
            if (told < 1) {
                throw new MalformedMessageException("the counts of " + told + " slots");
            }
            endSlot = (int) Math.min(endSlot, (long) firstSlot + told);
        }
        long[] keys = new long[endSlot - firstSlot];
        BitSet disputed = new BitSet();
        boolean[] speaks = {};
        int speaksIn = -1;
        for (int slot = firstSlot; slot < endSlot; slot++) {
            int partition = stretch.ring().topology().partitionOf(HashSlot.firstToken(slot));
            if (partition != speaksIn) {
                speaks = speakers(stretch, partition);
                speaksIn = partition;
            }
            long agreed = agreedCount(readers, speaks);
            keys[slot - firstSlot] = Math.max(0, agreed);
            disputed.set(slot, agreed < 0);
        }
        return new CountedSlots(endSlot, keys, disputed);
    }

    /** The members that a read of some key of the partition could have asked. */
    private static boolean[] speakers(WalkPlan.Stretch stretch, int partition) {
        boolean[] any = new boolean[stretch.members().size()];
        boolean[] ofKeyspace = new boolean[any.length];
        for (Keyspace keyspace : stretch.ring().topology().keyspaces()) {
            stretch.markSpeakers(keyspace, partition, ofKeyspace);
            for (int i = 0; i < any.length; i++) {
                any[i] |= ofKeyspace[i];
            }
        }
        return any;
    }

    /** Reads one slot of each answer. Returns -1 if those that speak for it differ. */
    private static long agreedCount(List<MessageReader> readers, boolean[] speaks) {
        long agreed = -1;
        long agreedDigest = 0;
        boolean differ = false;
        for (int i = 0; i < readers.size(); i++) {
            int count = readers.get(i).readVarint(Integer.MAX_VALUE);
            long digest = count == 0 ? 0 : readers.get(i).readLong();
            if (speaks[i]) {
                differ |= agreed >= 0 && (count != agreed || digest != agreedDigest);
                agreed = count;
                agreedDigest = digest;
            }
        }
        return differ ? -1 : agreed;
    }
}
