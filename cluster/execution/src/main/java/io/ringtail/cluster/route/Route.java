package io.ringtail.cluster.route;

/** Where a job runs that cannot be answered from what its node has at hand. Immutable. */
public sealed interface Route {

    Route QUORUM_READ = new QuorumRead();
    Route IN_PARTS = new InParts();
    Route NO_LEADER = new NoLeader();

    /** The job runs here without locks, on records that are read at a quorum. */
    record QuorumRead() implements Route {}

    /**
     * The job queues for a slot at the slot's owner, and runs there in a group. A {@linkplain
     * Router#isForeignRead foreign read} goes to any replica in the same way.
     *
     * @param memberId the leader, or the primary if the job is not led; {@link Places#SELF} for this node
     * @param keyIndex the key whose slot that is
     */
    record AtOwner(long memberId, int keyIndex, int slot, boolean isLed) implements Route {}

    /** The job runs here, and borrows the lock of each of its slots. */
    record UnderLocks(boolean isLed) implements Route {}

    /** The job has no leader and needs several locks, so each of its slots gets a job of its own. */
    record InParts() implements Route {}

    /** The job has to wait for an election. */
    record NoLeader() implements Route {}
}
