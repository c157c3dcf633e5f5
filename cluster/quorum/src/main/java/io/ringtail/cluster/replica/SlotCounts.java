package io.ringtail.cluster.replica;

import io.ringtail.cluster.message.MessageWriter;

/**
 * Tells how many live keys this node holds in each hash slot, in place of the page of a {@link ReplicaScan}. Safe for
 * concurrent use, by threads that may wait for the disk.
 *
 * <pre>counts = slots (4) · { varint keys · [ digest of their names (8), unless there are none ] } …</pre>
 */
@FunctionalInterface
public interface SlotCounts {
    @FunctionalInterface
    interface Taker {
        void slot(long keys, long digest);
    }

    /** Tells of the slots {@code [firstSlot, endSlot)}, or of the first ones if it has much to scan. */
    void countEach(int database, int firstSlot, int endSlot, Taker taker);

    default void write(int database, int firstSlot, int endSlot, MessageWriter out) {
        int countAt = out.size();
        int[] slots = {0};
        out.writeInt(0);
        countEach(database, firstSlot, endSlot, (keys, digest) -> {
            slots[0]++;
            out.writeVarint(Math.toIntExact(keys));
            if (keys > 0) {
                out.writeLong(digest);
            }
        });
        out.setInt(countAt, slots[0]);
    }
}
