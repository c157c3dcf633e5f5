package io.ringtail.server.search.command;

import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.search.error.SearchException;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.search.catalog.SearchIndex;
import io.ringtail.server.search.query.IndexRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Deletes the keys of an index for {@code FT.DROPINDEX DD}: searches for some, deletes them, and searches again. It
 * ends after as many keys as the first search has counted, so busy writers cannot keep it going. Used by one thread at
 * a time.
 */
final class DocumentDeletion {
    private static final int KEYS_AT_ONCE = 256;
    private static final List<byte[]> QUERY = Stream.of("*", "NOCONTENT", "LIMIT", "0", Integer.toString(KEYS_AT_ONCE))
            .map(IndexEntry::bytes)
            .toList();

    private final SearchContext context;
    private final SearchIndex index;
    private final IndexRequest search;
    private final CompletableFuture<Long> done = new CompletableFuture<>();
    private long total = -1;
    private long deleted;

    private DocumentDeletion(SearchContext context, SearchIndex index) {
        this.context = context;
        this.index = index;
        search = new IndexRequest(IndexRequest.Kind.KEYS, index.entry().name(), QUERY, null, 2);
    }

    /** Completes with the number of keys. */
    static CompletableFuture<Long> run(SearchContext context, SearchIndex index) {
        DocumentDeletion deletion = new DocumentDeletion(context, index);
        deletion.next();
        return deletion.done;
    }

    private void next() {
        var unused = context.searches()
                .run(search, index)
                .thenCompose(this::delete)
                .whenComplete((isOver, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    } else if (isOver) {
                        done.complete(deleted);
                    } else {
                        next();
                    }
                });
    }

    /** Completes with whether that was all. */
    private CompletableFuture<Boolean> delete(byte[] found) {
        List<Reply> rows = ((Reply.Array) OwnCommands.decode(found)).elements();
        total = total < 0 ? ((Reply.Int) rows.getFirst()).value() : total;
        if (rows.size() == 1) {
            return CompletableFuture.completedFuture(true);
        }
        deleted += rows.size() - 1;
        byte[][] unlink = Stream.concat(
                        Stream.of(IndexEntry.bytes("UNLINK")),
                        rows.stream().skip(1).map(row -> ((Reply.Bulk) row).bytes()))
                .toArray(byte[][]::new);
        return context.own().run(index.entry().database(), Request.of(unlink)).thenApply(reply -> {
            if (OwnCommands.decode(reply) instanceof Reply.Failure(String text)) {
                throw new SearchException(text);
            }
            return deleted >= total;
        });
    }
}
