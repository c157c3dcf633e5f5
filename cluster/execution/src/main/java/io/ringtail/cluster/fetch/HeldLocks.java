package io.ringtail.cluster.fetch;

import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.stamp.SlotStamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The locks of a client's current job: one slot of this node, and those that it borrows. A group of jobs also keeps the
 * locks of the slots that it has passed. Once a job needs several slots of this node, all of them are <i>tied</i>: any
 * job may use them, and the group is one entry. Confined to the loop.
 */
public final class HeldLocks {
    /** The messages of a job, as far as its entry has to know them. */
    public interface Publisher {
        /** Whether the locks are kept until the messages have arrived. */
        boolean keepsLocks();

        /** The job's entry will never take effect. */
        void voided();
    }

    /**
     * The lock of a slot that this node leads.
     *
     * @param currentBase see {@link #currentBase}
     */
    public record Led(int slot, Shard shard, long term, long currentBase) {}

    public final PrimaryLock primary = new PrimaryLock();

    private List<Led> passed = List.of();
    /** The passed locks and the present one by their slots; null unless they are tied. */
    private @Nullable Map<Integer, Led> tied;

    private int slot = -1;
    private @Nullable Shard shard;
    private long term;
    private long currentBase;
    private @Nullable LockGrants borrowed;
    private @Nullable Publisher publisher;
    private boolean isLacking;
    private boolean passesAtOnce = true;

    /** @param ofSlot that is about to be locked; null for a job that needs no leader */
    void reset(@Nullable Shard ofSlot) {
        shard = ofSlot;
        currentBase = 0;
        publisher = null;
        isLacking = false;
        passesAtOnce = true;
    }

    void locked(int granted) {
        slot = granted;
    }

    /** All locks have come. They are worth nothing unless this node leads the slot now. */
    void beginTerm(LocalShards local) {
        if (shard != null) {
            term = shard.term();
            currentBase = slot >= 0 && local.shards().stamp(shard.id, slot) instanceof SlotStamp stamp
                    ? stamp.currentBase(term)
                    : 0;
            isLacking = term == 0;
        } else if (!primary.begin(local)) {
            isLacking = true;
        }
    }

    public void refused() {
        isLacking = true;
    }

    /** Somebody else lets go of the locks. */
    public void handOver() {
        slot = -1;
        borrowed = null;
        passed = List.of();
        tied = null;
    }

    /** Makes a lock that has just been taken the present one. */
    void moveTo(Led next) {
        if (slot >= 0) {
            passed = passed.isEmpty() ? new ArrayList<>() : passed;
            passed.add(led());
        }
        if (tied != null) {
            tied.put(next.slot, next);
        }
        use(next);
        isLacking |= next.term == 0;
    }

    /** Takes back the last {@link #moveTo}. */
    void moveBack() {
        if (tied != null) {
            tied.remove(slot);
        }
        use(passed.removeLast());
    }

    void tie() {
        if (tied == null) {
            Map<Integer, Led> all = new HashMap<>();
            passed.forEach(lock -> all.put(lock.slot, lock));
            if (slot >= 0) {
                all.put(slot, led());
            }
            tied = all;
        }
    }

    public boolean areTied() {
        return tied != null;
    }

    /** Null unless the lock of the slot is among those that are tied. */
    public @Nullable Led tied(int ofSlot) {
        return tied == null ? null : tied.get(ofSlot);
    }

    /** How many slots of this node are locked. */
    public int ledCount() {
        return passed.size() + (slot >= 0 ? 1 : 0);
    }

    private void use(Led lock) {
        slot = lock.slot;
        shard = lock.shard;
        term = lock.term;
        currentBase = lock.currentBase;
    }

    /** Only for a led job that has the lock of a slot of this node. */
    public Led led() {
        return new Led(slot, Objects.requireNonNull(shard), term, currentBase);
    }

    /** The base of the slot's stamp if the store had every entry of the slot when the lock came; otherwise 0. */
    public long currentBase() {
        return currentBase;
    }

    /** In the order in which they were taken. No job may use them any more, unless they are tied. */
    public List<Led> passed() {
        return passed;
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
        return slot == wanted || (borrowed != null && borrowed.slots.contains(wanted));
    }

    public boolean holds(LockGrant.Request lock) {
        return (slot == lock.slot() && shard == lock.shard())
                || (tied(lock.slot()) instanceof Led own && own.shard == lock.shard())
                || (borrowed != null && borrowed.granted.containsKey(lock));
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
