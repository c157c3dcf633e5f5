package io.ringtail.server.psync;

import io.ringtail.server.changes.RangeElement;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;

/**
 * Changes a list by indexes. Redis inserts and removes inner elements only by value, so a random marker stands at the
 * index meanwhile. Confined to the follower's thread.
 */
final class ListEdits extends ElementEdits {

    /** If the follower has to pass each element more often in search of markers, a new copy costs it less. */
    private static final long SEARCHES_MAX = 256;

    private static final String MARKER = UUID.randomUUID().toString();

    private long length;
    private long searchedCount;

    ListEdits(byte[] key) {
        super(key);
    }

    @Override
    boolean apply(Hunk hunk) {
        int replaced = Math.min(hunk.removed().size(), hunk.added().size());
        for (int i = 0; i < replaced; i++) {
            emit("LSET", key, hunk.rank() + i, hunk.added().get(i).value());
        }
        remove(hunk.rank() + replaced, hunk.removed().size() - replaced);
        return (replaced == hunk.added().size()
                        || insert(hunk.rank() + replaced, hunk.range(), hunk.from() + replaced, hunk.to()))
                && searchedCount <= SEARCHES_MAX * length;
    }

    void removeLast(long count) {
        remove(length - count, count);
    }

    private void remove(long index, long count) {
        if (count == 0) {
            return;
        }
        if (index == 0) {
            emit("LTRIM", key, count, -1);
        } else if (index + count == length) {
            emit("LTRIM", key, 0, index - 1);
        } else {
            LongStream.range(index, index + count).forEach(each -> emit("LSET", key, each, MARKER));
            emit("LREM", key, index < length / 2 ? count : -count, MARKER);
            searchedCount += Math.min(index, length - index);
        }
        length -= count;
    }

    private boolean insert(long index, List<RangeElement> range, int from, int to) {
        List<RangeElement> added = range.subList(from, to);
        if (index == length) {
            added.forEach(element -> gather("RPUSH", element.value()));
        } else if (index == 0) {
            added.reversed().forEach(element -> gather("LPUSH", element.value()));
        } else if (added.size() == range.size()) {
            // The value of no neighbor is at hand.
            return false;
        } else {
            List<RangeElement> withNeighbor = from > 0 ? range.subList(from - 1, to) : range.subList(from, to + 1);
            long marked = from > 0 ? index - 1 : index;
            emit("LSET", key, marked, MARKER);
            for (int i = added.size(); i > 0; i--) {
                emit("LINSERT", key, "AFTER", MARKER, withNeighbor.get(i).value());
            }
            emit("LSET", key, marked, withNeighbor.getFirst().value());
            searchedCount += index * added.size();
        }
        length += added.size();
        return true;
    }

    @Override
    boolean endPass() {
        searchedCount = 0;
        return true;
    }
}
