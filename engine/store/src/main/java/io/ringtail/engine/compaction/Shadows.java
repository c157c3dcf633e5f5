package io.ringtail.engine.compaction;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.engine.sstable.Sstable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Looks up what other tables have of each key of one table, so that the table can be written again alone, without the
 * records that are deleted or overwritten elsewhere. A merge would need room for all the tables at once. Cassandra's
 * {@code garbagecollect} does the same.
 *
 * <p>Neither dropping a record that other tables cover nor merging their records into it changes the merge of all
 * tables. Confined to one thread.
 */
final class Shadows {
    /** A record may grow by this much through what others have: enough for an expiry. */
    private static final int GROWTH_BYTES_MAX = Record.MAX_HEADER_SIZE;

    private final List<Sstable> others;
    private final boolean seesAllTables;
    private final Record found = new Record();
    private final Record merged = new Record();
    private boolean isWhole;

    private Shadows(List<Sstable> others, boolean seesAllTables) {
        this.others = others;
        this.seesAllTables = seesAllTables;
    }

    /** Leaves every record as it is. */
    static Shadows none() {
        return new Shadows(List.of(), false);
    }

    /** @param outside all other live tables; the caller keeps them open */
    static Shadows of(List<Sstable> outside) {
        List<Sstable> sound =
                outside.stream().filter(table -> table.damage() == null).toList();
        return new Shadows(sound, sound.size() == outside.size());
    }

    /** What stands for a record: itself, its merge with the other tables, or null if they cover it. */
    @Nullable
    Record apply(Key key, Record record) throws IOException {
        isWhole = seesAllTables;
        if (others.isEmpty() || !lookUp(key)) {
            return record;
        }
        if (merged.covers(record)) {
            return null;
        }
        if (merged.merge(record).size() <= record.size() + GROWTH_BYTES_MAX) {
            return merged;
        }
        isWhole = false;
        return record;
    }

    /** Whether the last result of {@link #apply} includes all that any table has of its key. */
    boolean isWhole() {
        return isWhole;
    }

    private boolean lookUp(Key key) throws IOException {
        merged.clear();
        long filterHash = key.filterHash();
        for (Sstable table : others) {
            if (table.get(key, filterHash, found, true) == Lookup.FOUND) {
                merged.merge(found).detach();
            }
        }
        return !merged.isEmpty();
    }
}
