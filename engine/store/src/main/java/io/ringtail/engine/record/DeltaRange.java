package io.ringtail.engine.record;

import io.ringtail.engine.record.Chain.Link;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the {@link Delta}s of one tree that a scan meets between two links. They need not be a chain: some may be
 * missing, and some may belong to another root. Confined to one thread at a time.
 */
public final class DeltaRange {
    private final Key tree;
    private final Link after;
    private final Link through;
    private final List<Delta> deltas = new ArrayList<>();

    public DeltaRange(Key tree, Link after, Link through) {
        this.tree = new Key().setEncoded(tree.bytes(), 0, tree.size());
        this.after = after;
        this.through = through;
    }

    /** The same range, without deltas. */
    public DeltaRange again() {
        return new DeltaRange(tree, after, through);
    }

    public Key tree() {
        return tree;
    }

    public boolean isSameAs(DeltaRange other) {
        return tree.isSame(other.tree) && after.equals(other.after) && through.equals(other.through);
    }

    /** The internal key behind which the scan begins. */
    public byte[] start() {
        return Delta.keyBefore(tree, after);
    }

    /** Takes the next record of the scan. Returns false if the scan is beyond the range. */
    public boolean take(Key key, Record record) {
        if (!Delta.isKeyOf(key, tree) || Delta.versionOf(key).isAfter(through)) {
            return false;
        }
        if (Delta.of(key, record) instanceof Delta delta) {
            deltas.add(delta);
        }
        return true;
    }

    /** Takes all that a scan from {@link #start} has, and closes it. */
    public List<Delta> takeAll(RecordCursor scan) {
        try (scan) {
            boolean isWithin = true;
            while (isWithin && scan.next()) {
                isWithin = take(scan.key(), scan.record());
            }
        }
        return deltas;
    }

    /** Whether the deltas lead from the last link back to the first, without a gap. */
    public boolean hasChain() {
        Link wanted = through;
        for (Delta delta : deltas.reversed()) {
            wanted = delta.version().equals(wanted) ? delta.previous() : wanted;
        }
        return !wanted.isAfter(after);
    }

    /** In the order of their times. */
    public List<Delta> deltas() {
        return deltas;
    }
}
