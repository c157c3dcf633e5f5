package io.ringtail.server.search.command;

import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.search.error.SearchException;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.search.catalog.SearchIndex;
import io.ringtail.server.search.query.IndexRequest;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Deletes the keys of an index for {@code FT.DROPINDEX DD}: searches for some, deletes them, and searches again. It
 * ends after as many keys as the first search has counted, so busy writers cannot keep it going. Used by one thread at
 * a time.
 */
record DocumentDeletion(SearchContext context, SearchIndex index, CompletableFuture<Boolean> done) {
    private static final int KEYS_AT_ONCE = 256;
    private static final List<byte[]> QUERY = Stream.of("*", "NOCONTENT", "LIMIT", "0", Integer.toString(KEYS_AT_ONCE))
            .map(IndexEntry::bytes)
            .toList();

    static CompletableFuture<Boolean> run(SearchContext context, SearchIndex index) {
        DocumentDeletion deletion = new DocumentDeletion(context, index, new CompletableFuture<>());
        deletion.next(OptionalLong.empty());
        return deletion.done;
    }

    /** @param wanted how many keys are still to be deleted; empty before the first search */
    private void next(OptionalLong wanted) {
        String name = index.entry().name();
        var unused = context.searches()
                .run(new IndexRequest(IndexRequest.Kind.KEYS, name, QUERY, null, 2), index)
                .thenCompose(found -> delete(found, wanted))
                .whenComplete((left, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    } else if (left <= 0) {
                        done.complete(true);
                    } else {
                        next(OptionalLong.of(left));
                    }
                });
    }

    /** Completes with how many keys are left. */
    private CompletableFuture<Long> delete(byte[] found, OptionalLong wanted) {
        List<Reply> rows = ((Reply.Array) OwnCommands.decode(found)).elements();
        if (rows.size() == 1) {
            return CompletableFuture.completedFuture(0L);
        }
        byte[][] unlink = Stream.concat(
                        Stream.of(IndexEntry.bytes("UNLINK")),
                        rows.stream().skip(1).map(row -> ((Reply.Bulk) row).bytes()))
                .toArray(byte[][]::new);
        return context.own().run(index.entry().database(), Request.of(unlink)).thenApply(reply -> {
            if (OwnCommands.decode(reply) instanceof Reply.Failure(String text)) {
                throw new SearchException(text);
            }
            return wanted.orElse(((Reply.Int) rows.getFirst()).value()) - (rows.size() - 1);
        });
    }
}
