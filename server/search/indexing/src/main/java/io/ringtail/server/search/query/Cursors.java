package io.ringtail.server.search.query;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.inquiry.SearchResult;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The rows of aggregations that clients read page by page. They count as memory of clients, and a restart loses them.
 * Safe for concurrent use.
 *
 * <p>An id has some bits of its node's id, so any node can forward to it. It has 52 bits, which JavaScript can hold.
 */
final class Cursors {
    static final int COUNT_MAX = 4096;

    private static final int NODE_BITS = 20;
    private static final int RANDOM_BITS = 32;

    private record Cursor(long indexId, SearchResult.Paged rows, long bytes, long usedNanos) {}

    private final long selfId;
    private final Loop clock;
    private final MemoryBudget memory;

    /** A cursor that is being read is taken out meanwhile. */
    private final Map<Long, Cursor> open = new ConcurrentHashMap<>();

    Cursors(long selfId, Loop clock, MemoryBudget memory) {
        this.selfId = selfId;
        this.clock = clock;
        this.memory = memory;
    }

    static boolean mayBeAt(long id, long memberId) {
        return id >>> RANDOM_BITS == (memberId & ((1L << NODE_BITS) - 1));
    }

    int count() {
        return open.size();
    }

    int countOf(long indexId) {
        return (int) open.values().stream()
                .filter(cursor -> cursor.indexId == indexId)
                .count();
    }

    /** Writes the first page. */
    void open(long indexId, SearchResult.Paged rows, ReplyWriter out) {
        if (open.size() >= COUNT_MAX) {
            throw new SearchException("Too many cursors allocated for index");
        }
        long id;
        do {
            id = (selfId & ((1L << NODE_BITS) - 1)) << RANDOM_BITS
                    | ThreadLocalRandom.current().nextLong(1, 1L << RANDOM_BITS);
        } while (open.containsKey(id));
        writePage(id, indexId, rows, 0, out);
    }

    /** Returns false if there is no such cursor here. */
    boolean read(long id, long indexId, int count, ReplyWriter out) {
        Cursor cursor = remove(id, indexId);
        if (cursor != null) {
            writePage(id, indexId, cursor.rows, count, out);
        }
        return cursor != null;
    }

    boolean delete(long id, long indexId) {
        return remove(id, indexId) != null;
    }

    private void writePage(long id, long indexId, SearchResult.Paged rows, int count, ReplyWriter out) {
        out.arrayHeader(2);
        rows.writeNext(out, count);
        out.integer(rows.hasMore() ? id : 0);
        if (rows.hasMore()) {
            memory.add(rows.bytes());
            open.put(id, new Cursor(indexId, rows, rows.bytes(), clock.nanoTime()));
        }
    }

    private @Nullable Cursor remove(long id, long indexId) {
        Cursor cursor = open.get(id);
        if (cursor == null || cursor.indexId != indexId || !open.remove(id, cursor)) {
            return null;
        }
        memory.add(-cursor.bytes);
        return cursor;
    }

    /** Ends the cursors that are idle for too long, and those of indexes that are gone. */
    void expire(LongPredicate isIndex) {
        long nowNanos = clock.nanoTime();
        open.forEach((id, cursor) -> {
            if (TimeUnit.NANOSECONDS.toMillis(nowNanos - cursor.usedNanos) > cursor.rows.idleMillisMax()
                    || !isIndex.test(cursor.indexId)) {
                Cursor ignored = remove(id, cursor.indexId);
            }
        });
    }
}
