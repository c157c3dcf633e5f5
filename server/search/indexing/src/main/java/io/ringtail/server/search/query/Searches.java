package io.ringtail.server.search.query;

import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.topology.Member;
import io.ringtail.search.error.SearchException;
import io.ringtail.server.search.catalog.Indexes;
import io.ringtail.server.search.catalog.Placements;
import io.ringtail.server.search.catalog.SearchIndex;
import java.util.BitSet;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Where commands hand in what they ask of an index, and get the bytes of their replies. A reply fails with a {@link
 * SearchException}. Safe for concurrent use; the work is coordinated on one event loop.
 */
public final class Searches {
    final DataLoop links;
    final Indexes indexes;
    final Placements placements;
    final QueryThreads threads;
    final Cursors cursors;
    final SharesHere here;
    final SearchMessages messages;
    private final CatalogQuorum catalogQuorum;
    private final LongAdder requests = new LongAdder();
    private final LongAdder failures = new LongAdder();

    /** To be made before the node starts. */
    public Searches(DataLoop links, Indexes indexes, Placements placements, SharesHere here, QueryThreads threads) {
        this.links = links;
        this.indexes = indexes;
        this.placements = placements;
        this.here = here;
        this.threads = threads;
        cursors = new Cursors(this);
        messages = new SearchMessages(this);
        catalogQuorum = new CatalogQuorum(links, indexes, placements, messages);
    }

    /** @param index that the request names, and that its user may read */
    public CompletableFuture<byte[]> run(IndexRequest request, SearchIndex index) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        links.loop().execute(() -> new ScatterGather(this, request, index.entry(), null, reply).beginRound());
        return reply.whenComplete((_, failure) -> {
            requests.increment();
            failures.add(failure == null ? 0 : 1);
        });
    }

    public CompletableFuture<byte[]> run(CursorRequest request) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        Iterator<Long> members = links.node().ring().topology().members().stream()
                .map(Member::id)
                .filter(memberId -> Cursors.mayBeAt(request.id(), memberId))
                .iterator();
        links.loop().execute(() -> askNext(request, members, reply));
        return reply;
    }

    /** Two members may share the bits that the id of a cursor has of its node. */
    private void askNext(CursorRequest request, Iterator<Long> members, CompletableFuture<byte[]> reply) {
        if (!members.hasNext()) {
            reply.completeExceptionally(new SearchException(request.unknownCursor()));
            return;
        }
        long memberId = members.next();
        Consumer<Share.Outcome> told = outcome -> {
            switch (outcome) {
                case Share.Answered(byte[] bytes) -> reply.complete(bytes);
                case Share.Failed(String error) -> reply.completeExceptionally(new SearchException(error));
                case Share.Refused _, Share.Counted _ -> links.loop().execute(() -> askNext(request, members, reply));
            }
        };
        if (memberId == links.node().selfId()) {
            runHere(request, told);
        } else {
            messages.ask(memberId, request, told);
        }
    }

    void runHere(CursorRequest request, Consumer<Share.Outcome> told) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        var unused = reply.whenComplete((bytes, failure) -> told.accept(
                failure == null ? new Share.Answered(bytes) : new Share.Failed(String.valueOf(failure.getMessage()))));
        threads.run(
                () -> {
                    if (!cursors.run(request, reply)) {
                        told.accept(new Share.Refused(Share.Reason.UNAVAILABLE, request.unknownCursor(), new BitSet()));
                    }
                },
                error -> reply.completeExceptionally(new SearchException(error)));
    }

    public CatalogQuorum catalogQuorum() {
        return catalogQuorum;
    }

    /** Its owner calls this now and then. */
    public void expireCursors() {
        cursors.expire(indexId -> indexes.find(indexId) != null);
    }

    public int cursorCount() {
        return cursors.count();
    }

    public long requestCount() {
        return requests.sum();
    }

    public long failureCount() {
        return failures.sum();
    }
}
