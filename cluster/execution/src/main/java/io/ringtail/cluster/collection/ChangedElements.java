package io.ringtail.cluster.collection;

import io.ringtail.cluster.scan.MemberOrder;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The records of a set or a hash that its job has changed: a merge of those in the source, or in the job's spill, with
 * those that are staged. Only the staged ones are read by name. Confined to its thread.
 */
final class ChangedElements implements RecordCursor {
    private final Overlay overlay;
    private final Key collection;
    private final int type;
    private final RecordCursor stored;
    private final TreeSet<byte[]> names = new TreeSet<>(MemberOrder::compare);
    private final Key namedKey = new Key();
    private final Record read = new Record();

    /** Whether {@link #stored} stands at a record that has not been given out. */
    private boolean isAhead;

    private boolean isAtNamed;
    private boolean isRead;

    /**
     * @param stored from the same hash on; it is closed with this
     * @param held the elements that the stored header holds itself, for which {@code stored} has no true records
     * @param fromHash unsigned
     */
    ChangedElements(Overlay overlay, Key collection, int type, RecordCursor stored, byte[][] held, long fromHash) {
        this.overlay = overlay;
        this.collection = collection;
        this.type = type;
        this.stored = stored;
        Stream.concat(overlay.changes().elementsOf(collection, type), Stream.of(held))
                .filter(name -> Long.compareUnsigned(MemberKeys.hash(name, 0, name.length), fromHash) >= 0)
                .forEach(names::add);
    }

    @Override
    public boolean next() {
        isAhead = isAhead || stored.next();
        int order = 1;
        if (!names.isEmpty()) {
            byte[] name = names.first();
            MemberKeys.set(namedKey, collection, type, name, 0, name.length);
            Key other = isAhead ? stored.key() : null;
            order = other == null
                    ? -1
                    : Key.compare(namedKey.bytes(), 0, namedKey.size(), other.bytes(), 0, other.size());
        }
        isAtNamed = order <= 0;
        if (isAtNamed) {
            names.removeFirst();
        } else if (!isAhead) {
            return false;
        }
        isAhead &= order < 0;
        // A source may know only the names.
        isRead = isAtNamed || stored.record().isEmpty();
        if (isRead) {
            overlay.read(key(), read, ValuePart.ALL);
        }
        return true;
    }

    @Override
    public Key key() {
        return isAtNamed ? namedKey : stored.key();
    }

    @Override
    public Record record() {
        return isRead ? read : stored.record();
    }

    @Override
    public void close() {
        stored.close();
    }
}
