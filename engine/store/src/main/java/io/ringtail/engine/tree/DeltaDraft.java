package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What one command has changed in a {@link ResidentTree} that has a chain: entries as a {@link Run} has them, in the
 * order in which they were made. Large values become records at once, and are freed at once, as those of a {@link
 * PagedTree} are. Reused; confined to one thread.
 */
public final class DeltaDraft {
    private final EntryBytes entries = new EntryBytes();
    private final Map<PageId, byte[]> values = new LinkedHashMap<>();
    private List<PageId> freed = new ArrayList<>();

    public DeltaDraft clear() {
        entries.clear();
        if (!values.isEmpty()) {
            values.clear();
        }
        freed = freed.isEmpty() ? freed : new ArrayList<>();
        return this;
    }

    public EntryBytes entries() {
        return entries;
    }

    /** Tells of the large values that the command has added. */
    public void eachValue(BiConsumer<PageId, byte[]> taker) {
        values.forEach(taker);
    }

    /** The stored large values that the command has removed. */
    public List<PageId> freed() {
        return freed;
    }

    void addValue(PageId id, byte[] value) {
        values.put(id, value);
    }

    /** Null unless this command has added the value. */
    byte @Nullable [] value(PageId id) {
        return values.get(id);
    }

    void add(byte[] entry) {
        put(entry, 0);
    }

    void replace(byte[] entry, byte[] replaced, int replacedOffset) {
        put(entry, Run.REPLACES);
        freeValue(replaced, replacedOffset);
    }

    private void put(byte[] entry, int flags) {
        int head = Entries.head(entry, 0);
        entries.addInt(head | Run.head(flags, 0, 0));
        entries.add(entry, Entries.HEAD_SIZE, Entries.storedSize(head) - Entries.HEAD_SIZE);
    }

    void remove(byte[] entry) {
        int keySize = Entries.keySize(Entries.head(entry, 0));
        entries.addInt(Run.head(Run.REMOVES | Run.REPLACES, keySize, 0)).add(entry, Entries.HEAD_SIZE, keySize);
        freeValue(entry, 0);
    }

    private void freeValue(byte[] entry, int offset) {
        if (Entries.isExternal(Entries.head(entry, offset)) && values.remove(Entries.valueId(entry, offset)) == null) {
            freed.add(Entries.valueId(entry, offset));
        }
    }
}
