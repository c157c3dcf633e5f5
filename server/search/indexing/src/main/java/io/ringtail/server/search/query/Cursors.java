package io.ringtail.server.search.query;

import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.aggregate.AggregateResult;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The aggregations that clients read page by page. A cursor asks the replicas for a batch of rows whenever it has too
 * few for a page. Its rows count as memory of clients, and a restart loses it. Safe for concurrent use.
 *
 * <p>An id has some bits of its node's id, so any node can forward to it. It has 52 bits, which JavaScript can hold.
 */
final class Cursors {
    static final int COUNT_MAX = 4096;

    private static final int NODE_BITS = 20;
    private static final int RANDOM_BITS = 32;

    private final Searches searches;

    private final Loop loop;

    /** A cursor that is being read is taken out meanwhile. */
    private final Map<Long, Cursor> open = new ConcurrentHashMap<>();

    Cursors(Searches searches) {
        this.searches = searches;
        loop = searches.links.loop();
    }

    static boolean mayBeAt(long id, long memberId) {
        return id >>> RANDOM_BITS == (memberId & ((1L << NODE_BITS) - 1));
    }

    int count() {
        return open.size();
    }

    int countOf(long indexId) {
        return (int) open.values().stream()
                .filter(cursor -> cursor.index.id() == indexId)
                .count();
    }

    /** Replies with the first page. */
    void open(IndexRequest request, IndexEntry index, AggregateResult rows, CompletableFuture<byte[]> reply) {
        if (open.size() >= COUNT_MAX) {
            throw new SearchException("Too many cursors allocated for index");
        }
        long id;
        do {
            id = (searches.links.node().selfId() & ((1L << NODE_BITS) - 1)) << RANDOM_BITS
                    | ThreadLocalRandom.current().nextLong(1, 1L << RANDOM_BITS);
        } while (open.containsKey(id));
        new Cursor(id, request, index, rows).read(0, request.protocolVersion(), reply);
    }

    /** Returns false if there is no such cursor here. */
    boolean run(CursorRequest request, CompletableFuture<byte[]> reply) {
        Cursor cursor = remove(request.id(), request.indexId());
        if (cursor != null && request.deletes()) {
            reply.complete(IndexEntry.bytes("+OK\r\n"));
        } else if (cursor != null) {
            cursor.read(request.count(), request.protocolVersion(), reply);
        }
        return cursor != null;
    }

    /** Used by the thread that has taken it out of the open cursors, and then by the threads that gather its page. */
    private final class Cursor {
        private final long id;
        private final IndexRequest request;
        private final IndexEntry index;
        private final AggregateResult rows;
        private boolean isKnownToClient;
        private long countedBytes;
        private volatile long usedNanos;

        Cursor(long id, IndexRequest request, IndexEntry index, AggregateResult rows) {
            this.id = id;
            this.request = request;
            this.index = index;
            this.rows = rows;
        }

        /** A later page that fails can be asked for again. After a failed first page nobody knows the cursor. */
        void read(int count, int protocolVersion, CompletableFuture<byte[]> reply) {
            CompletableFuture<byte[]> page = new CompletableFuture<>();
            var unused = page.whenComplete((bytes, failure) -> {
                isKnownToClient |= failure == null;
                boolean isKept = isKnownToClient && rows.hasMore();
                recount(isKept);
                if (isKept) {
                    usedNanos = loop.nanoTime();
                    open.put(id, this);
                }
                boolean ignored = failure == null ? reply.complete(bytes) : reply.completeExceptionally(failure);
            });
            searches.threads.runHere(
                    () -> proceed(count, protocolVersion, null, page),
                    error -> page.completeExceptionally(new SearchException(error)));
        }

        /** @param timer of the first batch. It bounds the whole page, however few rows a FILTER keeps */
        private void proceed(
                int count, int protocolVersion, @Nullable Allowance timer, CompletableFuture<byte[]> page) {
            if (rows.lacking(count) instanceof byte[] start) {
                recount(true);
                ScatterGather.NextBatch batch = new ScatterGather.NextBatch(start, (answers, allowance) -> {
                    rows.add(answers, allowance);
                    Allowance first = timer == null ? allowance : timer;
                    first.checkTime();
                    proceed(count, protocolVersion, first, page);
                });
                loop.execute(() -> new ScatterGather(searches, request, index, batch, page).beginRound());
                return;
            }
            ReplyWriter out = new ReplyWriter();
            out.protocolVersion(protocolVersion);
            out.arrayHeader(2);
            rows.writeNext(out, count);
            out.integer(rows.hasMore() ? id : 0);
            page.complete(out.takeBytes());
        }

        void recount(boolean isHeld) {
            long wordBytes =
                    request.words().stream().mapToLong(word -> word.length).sum();
            long bytes = isHeld ? rows.bytes() + wordBytes : 0;
            searches.threads.memory.add(bytes - countedBytes);
            countedBytes = bytes;
        }
    }

    private @Nullable Cursor remove(long id, long indexId) {
        Cursor cursor = open.get(id);
        if (cursor == null || cursor.index.id() != indexId || !open.remove(id, cursor)) {
            return null;
        }
        cursor.recount(false);
        return cursor;
    }

    /** Ends the cursors that are idle for too long, and those of indexes that are gone. */
    void expire(LongPredicate isIndex) {
        long nowNanos = loop.nanoTime();
        open.forEach((id, cursor) -> {
            if (TimeUnit.NANOSECONDS.toMillis(nowNanos - cursor.usedNanos) > cursor.rows.idleMillisMax()
                    || !isIndex.test(cursor.index.id())) {
                Cursor ignored = remove(id, cursor.index.id());
            }
        });
    }
}
