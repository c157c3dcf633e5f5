package io.ringtail.cluster.settle;

/**
 * A time through which all members of an epoch have announced that they are whole. Tombstones up to it may be gone.
 * Immutable.
 *
 * @param hlc a hybrid time, inclusive; 0 is never
 */
public record Horizon(long hlc, long epoch) {
    public static final Horizon NONE = new Horizon(0, 0);

    public boolean isAfter(Horizon other) {
        return hlc > other.hlc || (hlc == other.hlc && epoch > other.epoch);
    }

    public Horizon max(Horizon other) {
        return other.isAfter(this) ? other : this;
    }

    /**
     * Whether a member has announced more than a copy of its directory knows of. The member has then given the other
     * replicas all that the copy holds, and the copy may lack deletions that are forgotten everywhere.
     *
     * @param copy through when the copy is whole, and the epoch of its topology
     */
    public boolean outdates(Horizon copy) {
        return hlc > copy.hlc && epoch >= copy.epoch;
    }
}
