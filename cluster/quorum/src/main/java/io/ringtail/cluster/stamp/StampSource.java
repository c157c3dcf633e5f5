package io.ringtail.cluster.stamp;

/** Where a proposal gets the stamp for a slot that it changes. Immutable. */
public sealed interface StampSource {

    SlotStamp slot();

    /**
     * This node has the slot's lock as its leader, and gives out the next count when it proposes.
     *
     * @param wholeBase if each causal record was made of all that this node holds of its key, the base that it had
     *     then; otherwise 0
     */
    record Own(SlotStamp slot, long term, long wholeBase) implements StampSource {}

    /**
     * The stamp came with a borrowed lock. It is none if the lender has given none.
     *
     * @param isWhole whether each causal record was made of all that the stamp before this one has of its key
     */
    record Borrowed(SlotStamp slot, Stamp stamp, boolean isWhole) implements StampSource {
        public Borrowed merged() {
            return new Borrowed(slot, stamp, false);
        }
    }
}
