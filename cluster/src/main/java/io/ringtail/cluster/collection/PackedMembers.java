package io.ringtail.cluster.collection;

import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.resident.SortedElements;

/** {@link SortedElements} as the records of a collection, from a hash on. Confined to one thread. */
final class PackedMembers implements PausingCursor {
    private final SortedElements elements;
    private final Key collection;
    private final int type;
    private final long fromHash;
    private final Key key = new Key();
    private final Record record = new Record();

    /** @param collection not to be changed before this is closed */
    PackedMembers(SortedElements elements, Key collection, int type, long fromHash) {
        this.elements = elements;
        this.collection = collection;
        this.type = type;
        this.fromHash = fromHash;
    }

    @Override
    public boolean next() {
        if (!elements.next(fromHash)) {
            return false;
        }
        MemberKeys.set(key, collection, type, elements.array(), elements.nameOffset(), elements.nameSize());
        // Nobody looks at the version: a command that changes an element reads its record.
        record.setValue(1, 1, 0, elements.array(), elements.valueOffset(), elements.valueSize());
        return true;
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public Record record() {
        return record;
    }

    @Override
    public void close() {}
}
