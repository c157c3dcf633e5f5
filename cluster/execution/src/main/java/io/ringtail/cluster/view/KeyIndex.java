package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A map from keys to values, in the order in which the keys came. It copies a key once, and reuses its objects after
 * {@link #clear}. Confined to its thread.
 */
final class KeyIndex<V> {
    /** Keys that are searched without a hash table. */
    private static final int FEW = 16;

    private static final int KEPT_ENTRIES_MAX = 512;
    private static final int KEPT_KEY_BYTES_MAX = 512;

    /** Entries are comparable, so keys whose hash codes collide cost the table no more than a tree. */
    static final class Entry<V> implements Comparable<Entry<V>> {
        private Key key = new Key();
        private @Nullable V value;

        Key key() {
            return key;
        }

        @Nullable
        V value() {
            return value;
        }

        void set(@Nullable V given) {
            value = given;
        }

        @Override
        public int compareTo(Entry<V> other) {
            return Key.compare(key.bytes(), 0, key.size(), other.key.bytes(), 0, other.key.size());
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Entry<?> entry && key.isSame(entry.key);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(key.filterHash());
        }
    }

    private final ArrayList<Entry<V>> entries = new ArrayList<>();
    private final Entry<V> probe = new Entry<>();

    /** Has the first {@link #indexed} entries. */
    private Map<Entry<V>, Entry<V>> table = new HashMap<>();

    private int indexed;
    private int count;

    List<Entry<V>> entries() {
        return entries.subList(0, count);
    }

    @Nullable
    V get(Key key) {
        Entry<V> found = find(key);
        return found == null ? null : found.value;
    }

    /** Adds an entry without a value if the key has none. */
    Entry<V> entryOf(Key key) {
        Entry<V> entry = find(key);
        if (entry == null) {
            if (count == entries.size()) {
                entries.add(new Entry<>());
            }
            entry = entries.get(count);
            entry.key.setEncoded(key.bytes(), 0, key.size());
            count++;
        }
        return entry;
    }

    private @Nullable Entry<V> find(Key key) {
        if (count > FEW) {
            for (; indexed < count; indexed++) {
                table.put(entries.get(indexed), entries.get(indexed));
            }
            probe.key = key;
            return table.get(probe);
        }
        for (int i = count - 1; i >= 0; i--) {
            if (entries.get(i).key.isSame(key)) {
                return entries.get(i);
            }
        }
        return null;
    }

    void clear() {
        if (entries.size() > KEPT_ENTRIES_MAX) {
            entries.subList(KEPT_ENTRIES_MAX, entries.size()).clear();
            entries.trimToSize();
            table = new HashMap<>();
        } else if (indexed > 0) {
            table.clear();
        }
        for (int i = Math.min(count, entries.size()) - 1; i >= 0; i--) {
            Entry<V> entry = entries.get(i);
            entry.value = null;
            entry.key = entry.key.size() > KEPT_KEY_BYTES_MAX ? new Key() : entry.key;
        }
        indexed = 0;
        count = 0;
    }
}
