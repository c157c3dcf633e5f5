package io.ringtail.engine;

import io.ringtail.engine.compaction.Horizon;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.record.ClearFloors;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.sstable.Sstable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a store consists of at one moment: the active memtable, the full ones, the tables, the floors.
 *
 * <p>Immutable but for its reference count. The store holds the newest view; a session holds the one it reads, for a
 * turn; a scan for as long as it runs. Each view holds its memtables and tables, so that none is freed or unmapped
 * under a reader. The last release hands the view to the store's reclaimer, since giving memory back takes
 * milliseconds.
 *
 * <p>Invariant: {@code tables} are ordered by greatest hybrid time, descending: once a lookup holds a register newer
 * than that of the next table, no later table can change the answer.
 */
final class View implements AutoCloseable {
    private static final Comparator<Sstable> NEWEST_FIRST =
            (a, b) -> Long.compareUnsigned(b.properties().maxHlc(), a.properties().maxHlc());

    final MemtableHandle active;
    /** Full memtables, newest first. */
    final List<MemtableHandle> full;

    /** The active memtable, and then the full ones. */
    final List<MemtableHandle> memtables;

    final List<Sstable> tables;
    final ClearFloors floors;

    // The same as in `tables`, laid out for the loop of a lookup.
    final Sstable[] tableArray;
    final long[] minTokens;
    final long[] maxTokens;
    final long[] maxHlcs;
    /** The greatest hybrid time outside of the active memtable; unsigned. */
    final long olderMaxHlc;

    /**
     * Entries of the active memtable that walks over this view have met and no reader sees any more, each as often as
     * it was met.
     */
    final AtomicInteger metInVain = new AtomicInteger();

    private final AtomicInteger references = new AtomicInteger(1);
    private final Executor reclaimer;

    View(MemtableHandle active, List<MemtableHandle> full, List<Sstable> tables, ClearFloors floors,
            Executor reclaimer) {
        this.reclaimer = reclaimer;
        this.active = active;
        this.full = List.copyOf(full);
        memtables = Stream.concat(Stream.of(active), full.stream()).toList();
        List<Sstable> sorted = new ArrayList<>(tables);
        sorted.sort(NEWEST_FIRST);
        this.tables = List.copyOf(sorted);
        this.floors = floors;
        int count = sorted.size();
        tableArray = sorted.toArray(Sstable[]::new);
        minTokens = new long[count];
        maxTokens = new long[count];
        maxHlcs = new long[count];
        long max = 0;
        for (int i = 0; i < count; i++) {
            minTokens[i] = sorted.get(i).properties().minToken();
            maxTokens[i] = sorted.get(i).properties().maxToken();
            maxHlcs[i] = sorted.get(i).properties().maxHlc();
            max = greater(max, maxHlcs[i]);
        }
        for (MemtableHandle handle : full) {
            max = greater(max, handle.memtable.maxHlc());
        }
        olderMaxHlc = max;
        memtables.forEach(MemtableHandle::retain);
        for (Sstable table : sorted) {
            if (!table.tryRetain()) {
                throw new IllegalStateException(table + " is gone while it is in use");
            }
        }
    }

    /** Of two hybrid times, which are unsigned. */
    static long greater(long a, long b) {
        return Long.compareUnsigned(a, b) >= 0 ? a : b;
    }

    /**
     * What may be taken for all there is when tables are merged, or when the memtable {@code flushed} is written out.
     */
    Horizon horizon(@Nullable MemtableHandle flushed, long nowMillis, TombstoneRule rule) {
        return new Horizon(
                nowMillis, minHlcApartFrom(flushed), this::isInMemtables, floors, rule, entriesInMemtables());
    }

    private boolean isInMemtables(Key key) {
        Record ignored = new Record();
        for (MemtableHandle handle : memtables) {
            if (handle.memtable.get(key, ignored, ValuePart.NONE)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a memtable other than {@code flushed} has a tombstone that covers a record. A later value does not count:
     * the log may have only a patch of it, whose base is that record.
     */
    BiPredicate<Key, Record> deletedAfter(MemtableHandle flushed) {
        List<MemtableHandle> later = new ArrayList<>(full);
        later.remove(flushed);
        later.add(active);
        return (key, record) -> {
            Record held = new Record();
            return later.stream().anyMatch(each -> each.memtable.get(key, held, ValuePart.NONE) && held.isTombstone()
                    && !held.isCollection() && held.covers(record));
        };
    }

    long entriesInMemtables() {
        long entries = 0;
        for (MemtableHandle handle : memtables) {
            entries += handle.memtable.entryCount();
        }
        return entries;
    }

    /** The smallest hybrid time in any memtable but {@code handle}, unsigned; all ones when they are empty. */
    private long minHlcApartFrom(@Nullable MemtableHandle handle) {
        long min = -1;
        for (MemtableHandle other : memtables) {
            if (other != handle && Long.compareUnsigned(other.memtable.minHlc(), min) < 0) {
                min = other.memtable.minHlc();
            }
        }
        return min;
    }

    /** Whether a token lies in the range of the table at an index. */
    boolean spans(int table, long token) {
        return Long.compareUnsigned(token, minTokens[table]) >= 0 && Long.compareUnsigned(token, maxTokens[table]) <= 0;
    }

    /** Takes a reference; false when the view has been given up already, and a newer one stands in its place. */
    boolean tryRetain() {
        return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    /** Gives a reference back. The last one has the reclaimer free the view. */
    @Override
    public void close() {
        if (references.decrementAndGet() == 0) {
            reclaimer.execute(this::free);
        }
    }

    /** Lets go of memtables and tables. */
    private void free() {
        memtables.forEach(MemtableHandle::release);
        tables.forEach(Sstable::release);
    }
}
