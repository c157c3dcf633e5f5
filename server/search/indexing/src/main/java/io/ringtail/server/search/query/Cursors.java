package io.ringtail.server.search.query;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.inquiry.SearchResult;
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

    /** @param bytes that the budget counts for it */
    private record Cursor(
            long id, IndexRequest request, IndexEntry index, SearchResult.Paged rows, long bytes, long usedNanos) {}

    private final Searches searches;

    private final long selfId;
    private final Loop loop;
    private final MemoryBudget memory;

    /** A cursor that is being read is taken out meanwhile. */
    private final Map<Long, Cursor> open = new ConcurrentHashMap<>();

    Cursors(Searches searches) {
        this.searches = searches;
        selfId = searches.links.node().selfId();
        loop = searches.links.loop();
        memory = searches.threads.memory();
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
    void open(IndexRequest request, IndexEntry index, SearchResult.Paged rows, CompletableFuture<byte[]> reply) {
        if (open.size() >= COUNT_MAX) {
            throw new SearchException("Too many cursors allocated for index");
        }
        long id;
        do {
            id = (selfId & ((1L << NODE_BITS) - 1)) << RANDOM_BITS
                    | ThreadLocalRandom.current().nextLong(1, 1L << RANDOM_BITS);
        } while (open.containsKey(id));
        new PageRead(new Cursor(id, request, index, rows, 0, 0), 0, request.protocolVersion()).begin(true, reply);
    }

    /** Returns false if there is no such cursor here. */
    boolean run(CursorRequest request, CompletableFuture<byte[]> reply) {
        Cursor cursor = remove(request.id(), request.indexId());
        if (cursor != null && request.deletes()) {
            reply.complete(IndexEntry.bytes("+OK\r\n"));
        } else if (cursor != null) {
            new PageRead(cursor, request.count(), request.protocolVersion()).begin(false, reply);
        }
        return cursor != null;
    }

    /** Gathers and writes one page. Used by one thread at a time. */
    private final class PageRead {
        private final Cursor cursor;
        private final int count;
        private final int protocolVersion;
        private final CompletableFuture<byte[]> page = new CompletableFuture<>();
        private long countedBytes;
        private @Nullable Allowance timer;

        PageRead(Cursor cursor, int count, int protocolVersion) {
            this.cursor = cursor;
            this.count = count;
            this.protocolVersion = protocolVersion;
        }

        /** A later page that fails can be asked for again. After a failed first page nobody knows the cursor. */
        void begin(boolean isFirst, CompletableFuture<byte[]> reply) {
            var unused = page.whenComplete((bytes, failure) -> {
                boolean isKept = cursor.rows.hasMore() && (failure == null || !isFirst);
                recount(isKept ? heldBytes() : 0);
                if (isKept) {
                    open.put(
                            cursor.id,
                            new Cursor(
                                    cursor.id,
                                    cursor.request,
                                    cursor.index,
                                    cursor.rows,
                                    countedBytes,
                                    loop.nanoTime()));
                }
                boolean ignored = failure == null ? reply.complete(bytes) : reply.completeExceptionally(failure);
            });
            searches.threads.runHere(this::proceed, error -> page.completeExceptionally(new SearchException(error)));
        }

        private void proceed() {
            if (cursor.rows.lacking(count) instanceof byte[] start) {
                recount(heldBytes());
                ScatterGather.NextBatch batch = new ScatterGather.NextBatch(start, (answers, allowance) -> {
                    cursor.rows.add(answers, allowance);
                    // The time of the first batch is that of the whole page, however few rows a FILTER keeps.
                    timer = timer == null ? allowance : timer;
                    timer.checkTime();
                    proceed();
                });
                loop.execute(() -> new ScatterGather(searches, cursor.request, cursor.index, batch, page).beginRound());
                return;
            }
            ReplyWriter out = new ReplyWriter();
            out.protocolVersion(protocolVersion);
            out.arrayHeader(2);
            cursor.rows.writeNext(out, count);
            out.integer(cursor.rows.hasMore() ? cursor.id : 0);
            page.complete(out.takeBytes());
        }

        private long heldBytes() {
            return cursor.rows.bytes()
                    + cursor.request.words().stream()
                            .mapToLong(word -> word.length)
                            .sum();
        }

        private void recount(long bytes) {
            memory.add(bytes - countedBytes);
            countedBytes = bytes;
        }
    }

    private @Nullable Cursor remove(long id, long indexId) {
        Cursor cursor = open.get(id);
        if (cursor == null || cursor.index.id() != indexId || !open.remove(id, cursor)) {
            return null;
        }
        memory.add(-cursor.bytes);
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
