package io.ringtail.cluster.stamp;

import io.ringtail.cluster.flaw.Flaw;

/** What the stamps of a node share. */
interface StampKeeper {
    /** A name that no base has had; 0 if this node may have forgotten writes of the slot. */
    long newBase(int slot);

    /** Has {@link SlotStamp#look} called soon. */
    void unsettle(int position);

    /** How many {@linkplain Stamps#tick ticks} there have been. */
    long tickCount();

    boolean has(Flaw flaw);
}
