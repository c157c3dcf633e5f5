package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.tree.ResidentTree;
import io.ringtail.engine.tree.TreeMemory;
import io.ringtail.engine.tree.WriteBack;
import org.jspecify.annotations.Nullable;

/**
 * A list, a sorted set or a stream that is resident. It is <i>dirty</i> while the log has changes of it that its header
 * lacks. Guarded by the store's write lock.
 */
final class KeptTree extends Resident {
    /**
     * When a tree was first changed after a write-back had taken it in.
     *
     * @param logStart from where a replay finds that change
     * @param loggedBytes what the log had been given until then
     * @param deltaReplayNanos what the deltas of all trees had cost until then
     */
    record Since(ResidentHost.LogStart logStart, long loggedBytes, long deltaReplayNanos, long nanos) {}

    /** What becomes of a tree when its write-back ends. */
    enum Fate {
        STAYS,
        /** Only what has changed meanwhile stays in memory. */
        EVICTED,
        /** It is one of the {@link ScatteredTrees}, and takes no further change. */
        SCATTERED
    }

    /** A write-back under way, and the first change that it has. */
    record Writing(WriteBack pages, Since since) {}

    final int type;
    final ResidentTree tree;

    /** When the collection expires; 0 is never. */
    long endMillis;

    /** The time of the root in the header. */
    long storedHlc;

    /** Null while no change waits for the next write-back. */
    @Nullable
    Since since;

    int deltaCount;
    long deltaBytes;

    @Nullable
    Writing writing;

    /** When a command has last taken a step of the tree's sweep. */
    long sweptNanos;

    Fate fate = Fate.STAYS;

    /** Whether a worker is waiting for the write-back. Other commands must not make the tree dirty again meanwhile. */
    boolean isAwaited;

    private int countedMoves;

    /** @param header has a {@linkplain TreeHeader#hasSoleRoot sole root} */
    KeptTree(Key key, Record header, TreeMemory memory) {
        super(key);
        type = header.causal().type();
        storedHlc = TreeHeader.rootHlc(header);
        headerHlc = header.maxHlc();
        endMillis = TreeHeader.endMillis(header);
        tree = new ResidentTree(memory, TreeHeader.root(header), storedHlc, TreeHeader.rootActor(header));
    }

    /** How often entries have been added or removed since the last call. */
    int takeMoveCount() {
        int count = tree.moveCount() - countedMoves;
        countedMoves += count;
        return count;
    }

    boolean isDirty() {
        return since != null || writing != null;
    }

    /** Whether a header has the root that this tree continues. */
    boolean continues(Record header) {
        return TreeHeader.hasSoleRoot(header)
                && TreeHeader.rootHlc(header) == storedHlc
                && TreeHeader.rootActor(header) == tree.actor()
                && header.causal().type() == type;
    }

    @Override
    boolean follow(Key changed, Record written) {
        if (changed.hasSubkey()) {
            return true;
        }
        if (Long.compareUnsigned(written.maxHlc(), headerHlc) <= 0) {
            // Only another node sends what is older. It may be a second root, which the stored form can merge.
            return isDirty();
        }
        headerHlc = written.maxHlc();
        if (!continues(written)) {
            return false;
        }
        endMillis = TreeHeader.endMillis(written);
        return true;
    }

    @Override
    boolean isClearedBy(long floorHlc) {
        return Long.compareUnsigned(storedHlc, floorHlc) <= 0;
    }

    @Override
    ResidentTree tree() {
        return tree;
    }

    @Override
    void free() {
        tree.free();
    }
}
