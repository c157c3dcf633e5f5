package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.List;

/**
 * What one command has changed in a {@link ResidentTree}: entries as a {@link Run} has them, in the order in which they
 * were made, and the large values that it has added and removed. A cluster makes records of it, and a single node a
 * {@link TreeDelta} in its log. Reused; confined to one thread.
 */
public final class DeltaDraft {
    public interface ValueSink {
        void write(PageId id, byte[] array, int offset, int size);
    }

    /** A large value, and its place in {@link #valueBytes}. */
    private record Value(PageId id, int offset, int size) {}

    /** Steps of a {@link TreeDelta} that come before the {@link #entries}. A cluster's header says the same. */
    final EntryBytes steps = new EntryBytes();

    private final EntryBytes entries = new EntryBytes();
    private final List<Value> values = new ArrayList<>();
    private final EntryBytes valueBytes = new EntryBytes();
    private List<PageId> freed = new ArrayList<>();

    public void clear() {
        entries.clear();
        steps.clear();
        values.clear();
        valueBytes.clear();
        freed = freed.isEmpty() ? freed : new ArrayList<>();
    }

    public EntryBytes entries() {
        return entries;
    }

    /** Tells of the large values that the command has added. */
    public void eachValue(ValueSink sink) {
        for (int i = 0; i < values.size(); i++) {
            Value value = values.get(i);
            sink.write(value.id, valueBytes.array(), value.offset, value.size);
        }
    }

    boolean hasValues() {
        return !values.isEmpty();
    }

    void addValue(PageId id, byte[] array, int offset, int size) {
        values.add(new Value(id, valueBytes.size(), size));
        valueBytes.add(array, offset, size);
    }

    /** Appends a copy of a large value. Returns false unless this command has added the value. */
    boolean copyValue(PageId id, EntryBytes into) {
        int index = indexOf(id);
        if (index >= 0) {
            into.add(valueBytes.array(), values.get(index).offset, values.get(index).size);
        }
        return index >= 0;
    }

    private int indexOf(PageId id) {
        for (int i = values.size() - 1; i >= 0 && values.get(i).id.hlc() == id.hlc(); i--) {
            if (values.get(i).id.equals(id)) {
                return i;
            }
        }
        return -1;
    }

    /** The large values of earlier commands that this one has removed. */
    public List<PageId> freed() {
        return freed;
    }

    void add(EntryBytes entry, int flags) {
        entries.addInt(Entries.head(entry.array(), 0) | Run.head(flags, 0, 0));
        entries.add(entry.array(), Entries.HEAD_SIZE, entry.size() - Entries.HEAD_SIZE);
    }

    void remove(byte[] entry, int offset) {
        int keySize = Entries.keySize(Entries.head(entry, offset));
        entries.addInt(Run.head(Run.REMOVES | Run.REPLACES, keySize, 0));
        entries.add(entry, offset + Entries.HEAD_SIZE, keySize);
        freeValue(entry, offset);
    }

    void freeValue(byte[] entry, int offset) {
        if (Entries.isExternal(Entries.head(entry, offset))) {
            free(Entries.valueId(entry, offset));
        }
    }

    void free(PageId value) {
        int index = indexOf(value);
        if (index < 0) {
            freed.add(value);
        } else {
            values.remove(index);
        }
    }
}
