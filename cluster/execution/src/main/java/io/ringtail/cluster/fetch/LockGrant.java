package io.ringtail.cluster.fetch;

import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.stamp.Stamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Slot locks that a command borrows from one member, which may be this node. Confined to the command's loop. */
public interface LockGrant {

    /**
     * The lock of a slot.
     *
     * @param shard that the lender has to lead; null for a command that needs no leader
     * @param primaryOf the shard whose primary the lender has to be; null if that does not matter
     */
    record Request(
            int slot, @Nullable Shard shard, @Nullable Shard primaryOf) {
        public Request(int slot, @Nullable Shard shard) {
            this(slot, shard, null);
        }

        public static Request of(int slot, @Nullable Shard shard, boolean isLed) {
            return isLed ? new Request(slot, shard) : new Request(slot, null, shard);
        }
    }

    /** The term in which a request was granted. */
    long term(int request);

    /** The stamp for the entry, if it changes the slot of a request. */
    Stamp stamp(int request);

    /** The same for an entry that does change the slot. */
    Stamp takeStamp(int request);

    /** What was done under the locks. */
    enum Outcome {
        /** No entry has changed anything. */
        UNUSED,
        /** A majority has stored an entry with the stamps that were taken. */
        STAMPED,
        /** A majority has stored changes without stamps. */
        UNSTAMPED,
        /** The next leader has to finish the changes, or make them void. */
        IN_DOUBT
    }

    /** Gives the locks back, or stops waiting for them. Called once in any case. */
    void end(Outcome outcome);

    /** All that a database has held through a hybrid time is void. */
    record Floor(int database, long hlc) {}

    /** In place of {@link #end}: a majority has stored an entry that only raises these floors. */
    void endCleared(List<Floor> floors);
}
