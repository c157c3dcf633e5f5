package io.ringtail.cluster.shard;

import io.ringtail.cluster.ring.Ring;
import java.util.BitSet;
import java.util.function.Consumer;

/** Runs anti-entropy on some slots at once. For any thread. */
@FunctionalInterface
public interface SlotRepair {
    /** Before the node has begun to compare its data. */
    SlotRepair NONE = (_, _, _, told) -> told.accept(false);

    /** @param told on any thread, whether this node and the member have given each other all that they lacked */
    void repair(long memberId, Ring ring, BitSet slots, Consumer<Boolean> told);
}
