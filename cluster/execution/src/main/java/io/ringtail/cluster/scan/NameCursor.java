package io.ringtail.cluster.scan;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A scan over elements whose names are known, in the order in which elements with records of their own lie. Confined to
 * one thread.
 */
public final class NameCursor implements PausingCursor {
    private static final byte[][] NONE = {};

    private final Key header;
    private final CollectionType type;
    private final byte[][] names;
    private final @Nullable ShownElements values;
    private final Key key = new Key();
    private final Record record = new Record();
    private int next;

    /**
     * @param header the collection's key, not to be changed before this is closed
     * @param names sorted
     * @param values where the elements are; null when the records are to be empty, and whoever wants one reads it by
     *     name
     */
    public NameCursor(Key header, CollectionType type, byte[][] names, @Nullable ShownElements values, long fromHash) {
        this.header = header;
        this.type = type;
        this.names = names;
        this.values = values;
        this.next = MemberOrder.firstFrom(names, fromHash);
    }

    /** Over names in any order. */
    public static NameCursor of(Key key, Record header, List<byte[]> names, long fromHash) {
        CollectionType type = Objects.requireNonNull(header.collectionType());
        return new NameCursor(key, type, MemberOrder.sorted(names), null, fromHash);
    }

    /** Over the elements that the header of a collection holds itself. */
    public static NameCursor ofHeld(Key key, Record header, long fromHash, long nowMillis) {
        CollectionType type = header.collectionType();
        if (type == null) {
            return new NameCursor(key, CollectionType.SET, NONE, null, 0);
        }
        ShownElements shown = new ShownElements().of(header, nowMillis);
        return new NameCursor(key, type, namesOf(shown), shown, fromHash);
    }

    /** The names of elements that a header holds itself, sorted. */
    private static byte[][] namesOf(ShownElements shown) {
        List<byte[]> names = new ArrayList<>();
        while (shown.next()) {
            names.add(Arrays.copyOfRange(shown.nameArray(), shown.nameOffset(), shown.nameOffset() + shown.nameSize()));
        }
        return names.isEmpty() ? NONE : MemberOrder.sorted(names);
    }

    /** Some of the names: in their order from a hash on, and behind the last from the first. */
    public List<byte[]> some(long fromHash, int wanted) {
        return MemberOrder.from(names, fromHash, wanted);
    }

    public byte[][] names() {
        return names;
    }

    /** The next name; null at the end. */
    byte @Nullable [] peek() {
        return next == names.length ? null : names[next];
    }

    @Override
    public boolean next() {
        if (next == names.length) {
            return false;
        }
        byte[] name = names[next++];
        MemberKeys.set(key, header, type.id(), name, 0, name.length);
        if (values != null && values.find(name, 0, name.length)) {
            // Its version is nobody's concern: whoever changes an element reads the header.
            record.setValue(1, 1, values.endMillis(), values.valueArray(), values.valueOffset(), values.valueSize());
        }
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
