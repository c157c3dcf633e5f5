package io.ringtail.cluster.collection;

import io.ringtail.cluster.scan.MemberOrder;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import java.util.TreeSet;

/**
 * The records of a set or a hash that an earlier command of the transaction has spilled, with those that are staged.
 * The collection has begun with the spill, so the store has none that count. Confined to its thread.
 */
final class SpilledElements implements RecordCursor {
    private final Overlay overlay;
    private final Key collection;
    private final int type;
    private final RecordCursor spilled;
    private final TreeSet<byte[]> stagedNames = new TreeSet<>(MemberOrder::compare);
    private final Key stagedKey = new Key();
    private final Record staged = new Record();

    /** Whether {@link #spilled} stands at a record that has not been given out. */
    private boolean isAhead;

    private boolean isAtStaged;

    SpilledElements(Overlay overlay, Key collection, int type, RecordCursor spilled) {
        this.overlay = overlay;
        this.collection = collection;
        this.type = type;
        this.spilled = spilled;
        overlay.changes().elementsOf(collection, type).forEach(stagedNames::add);
    }

    @Override
    public boolean next() {
        isAhead = isAhead || spilled.next();
        int order = 1;
        if (!stagedNames.isEmpty()) {
            byte[] name = stagedNames.first();
            MemberKeys.set(stagedKey, collection, type, name, 0, name.length);
            Key other = isAhead ? spilled.key() : null;
            order = other == null
                    ? -1
                    : Key.compare(stagedKey.bytes(), 0, stagedKey.size(), other.bytes(), 0, other.size());
        }
        isAtStaged = order <= 0;
        if (isAtStaged) {
            stagedNames.removeFirst();
            overlay.read(stagedKey, staged, ValuePart.ALL);
        }
        boolean isAtAny = isAtStaged || isAhead;
        isAhead &= order < 0;
        return isAtAny;
    }

    @Override
    public Key key() {
        return isAtStaged ? stagedKey : spilled.key();
    }

    @Override
    public Record record() {
        return isAtStaged ? staged : spilled.record();
    }

    @Override
    public void close() {
        spilled.close();
    }
}
