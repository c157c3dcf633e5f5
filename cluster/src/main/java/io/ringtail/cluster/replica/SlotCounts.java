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
    /** Tells of the slots {@code [firstSlot, endSlot)}, or of the first ones if it has much to scan. */
    void write(int database, int firstSlot, int endSlot, MessageWriter out);
}
