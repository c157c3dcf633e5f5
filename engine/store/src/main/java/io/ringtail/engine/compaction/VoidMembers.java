package io.ringtail.engine.compaction;

import io.ringtail.engine.record.HeaderAbove;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.TokenRanges;
import io.ringtail.engine.sstable.Sstable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Finds tables with many members that compaction would drop. One small header in another table can make a million
 * members void, and their own table cannot tell.
 *
 * <p>It passes some entries from all over a table to {@link Purge}, as if the table were rewritten alone. A table never
 * changes, so one with few members is examined once; one with many is examined again and again, in turn. That costs at
 * most {@value #BLOCKS} blocks, whatever the size of the table. While the store keeps its tables, only an expiry or a
 * deletion in memory can be news, so each table rests between its turns. Nothing is kept on disk: after a start all
 * tables are examined anew.
 *
 * <p>Made by the store. Confined to the thread that picks tables.
 */
public final class VoidMembers {
    private static final int BLOCKS = 64;
    private static final int ENTRIES_OF_BLOCK = 16;
    /** A large member is long to read: one stands for all of its table, at one of so many looks. */
    private static final int LOOKS_PER_LARGE_MEMBER = 8;

    /** A store looks about once a second. */
    static final int RESTING_LOOKS = 16;

    private final long clockSkewMillis;
    private final Map<Long, Sample> samples = new HashMap<>();
    private final BiPredicate<Key, Record> voidsInMemory;
    private long looks;

    private List<Long> fileIds = List.of();

    /** No table rests that has not been examined since this look. */
    private long staleThroughLook;

    private boolean awaitsFlush;

    /**
     * Of the entries looked at, how many were members, and how many of these are of no use.
     *
     * @param look when it was taken, in looks
     * @param times how often the table was looked into before
     */
    private record Sample(int entries, int members, int voided, long look, long times) {
        boolean mayComeToMatter() {
            return (long) members * CompactionPicker.REWRITTEN_PER_GARBAGE >= entries;
        }
    }

    /** @param voidsInMemory whether what the memtable has of a header makes a member void */
    public VoidMembers(CompactionOptions options, BiPredicate<Key, Record> voidsInMemory) {
        this.clockSkewMillis = options.clockSkewMillis();
        this.voidsInMemory = voidsInMemory;
    }

    /** Whether a table was found, since the last call, that is worth writing again once the memtable is on disk. */
    public boolean takeAwaitsFlush() {
        boolean awaited = awaitsFlush;
        awaitsFlush = false;
        return awaited;
    }

    /** What the picker is to know of a table. */
    public TableInfo info(Sstable table) {
        Sample sample = samples.get(table.fileId());
        return sample == null || sample.voided == 0
                ? TableInfo.of(table)
                : TableInfo.of(table, table.properties().entries() * sample.voided / sample.entries);
    }

    /**
     * Looks into the table whose turn it is.
     *
     * @param tables all live ones; the caller keeps them open
     * @return whether it was found to be worth more than was known of it
     */
    public boolean look(List<Sstable> tables, Horizon horizon) throws IOException {
        List<Long> liveIds = tables.stream().map(Sstable::fileId).toList();
        if (!liveIds.equals(fileIds)) {
            fileIds = liveIds;
            samples.keySet().retainAll(new HashSet<>(liveIds));
            staleThroughLook = looks;
        }
        looks++;
        Sstable next = null;
        long nextLook = Math.max(staleThroughLook, looks - RESTING_LOOKS) + 1;
        for (Sstable table : tables) {
            if (table.damage() != null) {
                continue;
            }
            Sample sample = samples.get(table.fileId());
            long look = sample == null ? 0 : sample.mayComeToMatter() ? sample.look : Long.MAX_VALUE;
            if (look < nextLook) {
                next = table;
                nextLook = look;
            }
        }
        return next != null && lookInto(next, tables, horizon);
    }

    /** Looks into all tables that may matter; whether any was found to be worth more than was known of it. */
    public boolean lookIntoAll(List<Sstable> tables, Horizon horizon) throws IOException {
        staleThroughLook = looks;
        boolean found = false;
        for (int i = 0; i < tables.size(); i++) {
            found |= look(tables, horizon);
        }
        return found;
    }

    /** A task has been done: what it has written, though it was thought to be rid of that, is not looked at again. */
    public void done(CompactionResult result) {
        long expected = result.task().inputs().stream().mapToLong(TableInfo::voidMembers).sum();
        if (2 * (result.entriesRead() - result.entriesWritten()) < expected) {
            result.outputs().forEach(output -> samples.put(output.fileId(), new Sample(1, 0, 0, looks, 0)));
        }
    }

    private boolean lookInto(Sstable table, List<Sstable> tables, Horizon horizon) throws IOException {
        Sample before = samples.get(table.fileId());
        Sample now = sample(table, tables, horizon, before == null ? 0 : before.times + 1);
        samples.put(table.fileId(), now);
        return now.voided > (before == null ? 0 : before.voided);
    }

    private Sample sample(Sstable table, List<Sstable> tables, Horizon horizon, long times) throws IOException {
        List<Sstable> outside = new ArrayList<>(tables);
        outside.remove(table);
        Purge purge =
                new Purge(horizon, outside, new SetHeaders(tables, horizon.inMemtables()), clockSkewMillis, TokenRanges.NONE);
        Tally tally = new Tally(table, purge);
        int blocks = table.properties().blocks();
        int looked = Math.min(BLOCKS, blocks);
        int large = 0;
        try {
            for (int i = 0; i < looked; i++) {
                int block = (int) ((long) blocks * i / looked);
                if (table.isLargeValue(block)) {
                    large++;
                } else {
                    tally.read(block, ENTRIES_OF_BLOCK, 1);
                }
            }
            byte[] last = table.properties().maxKey();
            boolean endsInMember = HeaderAbove.isMember(new Key().setEncoded(last, 0, last.length));
            if (large > 0 && endsInMember && times % LOOKS_PER_LARGE_MEMBER == 0) {
                tally.read(blocks - 1, 1, large);
            } else {
                tally.entries += large;
                tally.members += endsInMember ? large : 0;
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        awaitsFlush |= tally.voidInMemory * CompactionPicker.REWRITTEN_PER_GARBAGE >= tally.entries;
        return new Sample(tally.entries, tally.members, tally.voided, looks, times);
    }

    /** A {@link Sample} while it is taken. */
    private final class Tally {
        private final Sstable table;
        private final Purge purge;
        int entries;
        int members;
        int voided;
        int voidInMemory;

        Tally(Sstable table, Purge purge) {
            this.table = table;
            this.purge = purge;
        }

        /** Counts each of some entries {@code weight} times. */
        void read(int block, int count, int weight) {
            try (RecordCursor cursor = table.cursorFrom(block)) {
                for (int entry = 0; entry < count && cursor.next(); entry++) {
                    boolean isMember = HeaderAbove.isMember(cursor.key()) && cursor.record().isCausal();
                    // Removed one by one they are counted as tombstones.
                    boolean isCounted = isMember && !cursor.record().isTombstone();
                    entries += weight;
                    members += isMember ? weight : 0;
                    if (purge.apply(cursor.key(), cursor.record()) == null) {
                        voided += isCounted ? weight : 0;
                    } else if (isCounted && voidsInMemory.test(purge.headerKey(), cursor.record())) {
                        voidInMemory += weight;
                    }
                }
            }
        }
    }
}
