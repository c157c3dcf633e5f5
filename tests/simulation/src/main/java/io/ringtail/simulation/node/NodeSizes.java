package io.ringtail.simulation.node;

import io.ringtail.cluster.antientropy.RepairOptions;
import io.ringtail.cluster.node.NodeOptions;
import io.ringtail.cluster.quorum.QuorumOptions;
import io.ringtail.cluster.view.BulkOptions;
import java.util.List;

/**
 * The limits at which a simulated node changes its ways. Immutable.
 *
 * @param heldElementsMax of a collection that is one record
 * @param entryChangesMax more changes go in chunks
 * @param longCount of elements, from which on a command runs in the background
 * @param forwardedMessageRate from which on a loop paces its senders
 * @param bufferBytes of a memtable, and of a segment of the log
 * @param cacheBytes each start draws one of these. Resident collections get twice as much
 */
public record NodeSizes(
        int partitions,
        int heldElementsMax,
        int entryChangesMax,
        int longCount,
        int forwardedMessageRate,
        int bufferBytes,
        List<Integer> cacheBytes,
        RepairOptions repair) {

    /** So small that a few commands pass every limit. With the least cache, collections are evicted all the time. */
    public static final NodeSizes TINY = new NodeSizes(
            16,
            3,
            4,
            6,
            100,
            64 << 10,
            List.of(4 << 10, 64 << 10, 64 << 10),
            new RepairOptions(10, 64 << 20, 1_000, 1_000));

    /** Those of a server, but for its memory. With these, counts of messages and bytes mean something. */
    public static final NodeSizes OF_SERVER = new NodeSizes(
            1024,
            NodeOptions.DEFAULT_HELD_ELEMENTS_MAX,
            QuorumOptions.DEFAULT.entryChangesMax(),
            BulkOptions.DEFAULT.longCount(),
            // A simulated loop is ten times slower than a real one.
            NodeOptions.DEFAULT_FORWARDED_MESSAGE_RATE / 10,
            16 << 20,
            List.of(8 << 20),
            new RepairOptions(
                    14, RepairOptions.DEFAULT.bytesPerSecond(), RepairOptions.DEFAULT.intervalMillis(), 1_000));

    /** For runs whose clients send few commands. */
    public NodeSizes withEarlyPace() {
        return new NodeSizes(
                partitions, heldElementsMax, entryChangesMax, longCount, 10, bufferBytes, cacheBytes, repair);
    }
}
