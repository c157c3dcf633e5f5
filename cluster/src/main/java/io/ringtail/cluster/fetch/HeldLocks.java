package io.ringtail.cluster.fetch;

import io.ringtail.cluster.leader.Shard;
import org.jspecify.annotations.Nullable;

/** The locks of a client's current job: one slot of this node, and those that it borrows. Confined to the loop. */
public final class HeldLocks {
    /** The messages of a job, as far as its entry has to know them. */
    public interface Publisher {
        /** Whether the locks are kept until the messages have arrived. */
        boolean keepsLocks();

        /** The job's entry will never take effect. */
        void voided();
    }

    private int slot = -1;
    private @Nullable Shard shard;
    private long term;
    private @Nullable LockGrants borrowed;
    private @Nullable Publisher publisher;
    private boolean isLacking;
    private boolean passesAtOnce = true;

    /** @param ofSlot that is about to be locked; null for a job that needs no leader */
    void reset(@Nullable Shard ofSlot) {
        shard = ofSlot;
        publisher = null;
        isLacking = false;
        passesAtOnce = true;
    }

    void locked(int granted) {
        slot = granted;
    }

    /** All locks have come. They are worth nothing unless this node leads the slot now. */
    void beginTerm() {
        if (shard != null) {
            term = shard.term();
            isLacking = term == 0;
        }
    }

    public void refused() {
        isLacking = true;
    }

    /** Somebody else lets go of the locks. */
    public void handOver() {
        slot = -1;
        borrowed = null;
    }

    /** The next holder has to wait for the job's writes: this node's store does not show all that it has to follow. */
    public void keepUntilWritten() {
        passesAtOnce = false;
    }

    public void publishes(Publisher messages) {
        publisher = messages;
    }

    public LockGrants borrow() {
        if (borrowed == null) {
            borrowed = new LockGrants();
        }
        return borrowed;
    }

    public boolean hasAny() {
        return slot >= 0 || (borrowed != null && !borrowed.slots.isEmpty());
    }

    public boolean holds(int wanted) {
        return slot == wanted || (borrowed != null && borrowed.slots.get(wanted));
    }

    public boolean holds(LockGrant.Request lock) {
        return (slot == lock.slot() && shard == lock.shard()) || (borrowed != null && borrowed.granted.contains(lock));
    }

    /** Whether a lock was refused, or is worth nothing: the job has to be placed anew. */
    public boolean isLacking() {
        return isLacking;
    }

    boolean passesAtOnce() {
        return passesAtOnce;
    }

    /** Negative when no slot of this node is locked. */
    public int slot() {
        return slot;
    }

    public @Nullable Shard shard() {
        return shard;
    }

    /** This node's term in the {@link #shard}. */
    public long term() {
        return term;
    }

    public @Nullable LockGrants borrowed() {
        return borrowed;
    }

    public @Nullable Publisher publisher() {
        return publisher;
    }
}
