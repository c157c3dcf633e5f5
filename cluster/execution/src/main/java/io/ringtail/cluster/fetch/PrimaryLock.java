package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.Shards;
import org.jspecify.annotations.Nullable;

/** Ties the slot lock of a queued job without a leader to the lead of its shard. Confined to the loop. */
public final class PrimaryLock {
    private long arrivalNanos;

    /** Null unless the job takes a lock of this node as the primary. */
    private @Nullable Shard shard;

    /** In which the lock was taken; 0 if this node acts without one. */
    private long term;

    private boolean hasCommitted;

    /** Says when the job has come to its queue. */
    public void arrived(long nanos) {
        arrivalNanos = nanos;
    }

    long arrivalNanos() {
        return arrivalNanos;
    }

    void want(@Nullable Shard ofKey) {
        shard = ofKey;
        term = 0;
        hasCommitted = false;
    }

    /** The lock has come. Returns false if it is worth nothing, because the primary changes. */
    boolean begin(LocalShards local) {
        if (shard == null) {
            return true;
        }
        term = local.termAsPrimary(shard);
        return !local.holdsBackUnled(shard, arrivalNanos);
    }

    /** Returns whether this is the job's first commit. After that the job cannot start again. */
    boolean commits() {
        boolean isFirst = !hasCommitted;
        hasCommitted = true;
        return isFirst;
    }

    /** Whether the lead has moved on without waiting for the job. */
    boolean isOver(LocalShards local) {
        return shard != null
                && term != 0
                && (shard.isOver(term) || local.routes().of(shard) == null);
    }

    /** Whether the shard is being handed over. This node may then be no replica when the next job reads. */
    boolean isMoving(LocalShards local) {
        return shard != null
                && local.shards().seat(shard.id) instanceof Shards.Seat seat
                && seat.replicas().isJoint();
    }

    /** The lock is let go of early. The next primary reads other replicas, so the lead stays until they have it all. */
    void keepLeadFor(WriteGroup writes) {
        if (shard instanceof Shard led && !writes.isDone()) {
            led.unledWrites.incrementAndGet();
            writes.whenDone(led.unledWrites::decrementAndGet);
        }
    }
}
