package io.ringtail.cluster.fetch;

import io.ringtail.cluster.topology.ConsistencyLevel;
import org.jspecify.annotations.Nullable;

/**
 * Whether a client's current job runs on this node, and under whose locks. The followers in a group share the placement
 * of the first job. A job is placed once, and is unplaced again before it gets another route. Immutable.
 */
sealed interface Placement {
    Placement UNPLACED = new Unplaced();
    Placement UNLED = new Unled();
    Placement LED = new Led(false, null);

    /** The job has no route. It may show what this node holds, or write without a read. */
    record Unplaced() implements Placement {}

    /** The job's records have been asked for at a quorum. Its writes go to the replicas one by one. */
    record Unled() implements Placement {}

    /**
     * The job runs under locks that leaders have granted, and ends with an entry.
     *
     * @param clears whether it has the locks of all slots
     * @param readLevel null is the client's
     */
    record Led(boolean clears, @Nullable ConsistencyLevel readLevel) implements Placement {}
}
