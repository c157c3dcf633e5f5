package io.ringtail.cluster.antientropy;

import java.util.BitSet;
import java.util.function.Consumer;

/** Tells without hashes which slots another replica holds alike. On the loop of the comparisons. */
public interface EqualSlots {

    /** Knows of none. */
    EqualSlots NONE = (_, _, told) -> told.accept(new BitSet());

    /**
     * @param told those of the slots in which this node has all that the member had when it was asked; possibly within
     *     this call
     */
    void find(long memberId, BitSet slots, Consumer<BitSet> told);
}
