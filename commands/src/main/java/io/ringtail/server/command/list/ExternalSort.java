package io.ringtail.server.command.list;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.EntrySorter;
import io.ringtail.server.collection.OpenList;
import io.ringtail.server.command.Ranks;

/**
 * Sorts the elements of a {@code SORT … STORE} in files. Made for one command in the background; confined to its
 * thread.
 */
final class ExternalSort implements AutoCloseable {
    private static final EntryBytes NO_VALUE = new EntryBytes();

    private final EntrySorter sorter;
    private final EntryBytes key = new EntryBytes();
    private long count;

    ExternalSort(EntrySorter sorter) {
        this.sorter = sorter;
    }

    /** Elements are sorted by their numbers, and then by their bytes. */
    void add(byte[] element, double number) {
        long bits = Double.doubleToLongBits(number);
        sorter.add(key.clear().addLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE).add(element), NO_VALUE);
        count++;
    }

    /** Gives a list the elements that {@code LIMIT skipped most} chooses. */
    void drainTo(OpenList.Loader list, long skipped, long most) {
        Ranks chosen = new Ranks(0, count).limit(skipped, most, false);
        long[] rank = {0};
        sorter.drainTo((bytes, offset, size, _, _, _) -> {
            if (rank[0] >= chosen.from() && rank[0] < chosen.to()) {
                list.add(bytes, offset + Long.BYTES, size - Long.BYTES);
            }
            rank[0]++;
        });
    }

    @Override
    public void close() {
        sorter.close();
    }
}
