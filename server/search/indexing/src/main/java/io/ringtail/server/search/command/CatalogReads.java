package io.ringtail.server.search.command;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.server.command.Call;
import io.ringtail.server.search.catalog.Placements;
import io.ringtail.server.search.catalog.SearchIndex;
import io.ringtail.server.search.query.CatalogQuorum;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Has a command wait for the {@link CatalogQuorum} before it goes by this node's catalog. A method that takes the call
 * restarts it until its work has ended. Safe for concurrent use.
 */
record CatalogReads(SearchContext context) {
    /** Stands for the reply while the work of the command has yet to begin. No reply is empty. */
    private static final byte[] CONFIRMED = {};

    /** For a change, which needs a majority at any level. */
    byte[] change(Call call, Supplier<CompletableFuture<byte[]>> work) {
        return then(call, call.job().await(hasOthers() ? this::confirm : work), work);
    }

    /** For a command that writes its reply itself. It names one index, or else is about all. */
    void look(Call call) {
        if (isStrict(call, call.count() > 1 ? find(call, 1) : null)) {
            byte[] ignored = call.job().await(this::confirm);
        }
    }

    /** For a command that one node answers alone. */
    byte[] read(Call call, int nameArgument, Supplier<CompletableFuture<byte[]>> work) {
        return then(call, call.job().await(isStrict(call, find(call, nameArgument)) ? this::confirm : work), work);
    }

    /**
     * For a search. If it gives the index's own name, it begins at once: no replica helps with an index that it knows
     * to be dropped, so the search lasts until this node knows that too.
     */
    byte[] search(Call call, Supplier<CompletableFuture<byte[]>> work) {
        return then(call, call.job().await(() -> beginSearch(call, work)), work);
    }

    /** For a transaction that has to place a change. */
    CompletableFuture<?> beforeChange() {
        return hasOthers() ? confirm() : CompletableFuture.completedFuture(CONFIRMED);
    }

    /** For a transaction that has to place a read of an index. */
    CompletableFuture<?> beforeRead(int database, String name, @Nullable ConsistencyLevel level) {
        return isStrict(level, context.indexes().find(database, name))
                ? confirm()
                : CompletableFuture.completedFuture(CONFIRMED);
    }

    private CompletableFuture<byte[]> beginSearch(Call call, Supplier<CompletableFuture<byte[]>> work) {
        SearchIndex index = find(call, 1);
        if (!isStrict(call, index)) {
            return work.get();
        }
        if (index == null || !index.entry().name().equals(SearchContext.name(call, 1))) {
            return confirm();
        }
        // Another index may have taken the name before the search began.
        return work.get()
                .exceptionallyCompose(failure -> context.indexes().find(index.id()) == null
                        ? confirm()
                        : CompletableFuture.failedFuture(failure));
    }

    private static byte[] then(Call call, byte[] result, Supplier<CompletableFuture<byte[]>> work) {
        return result.length == CONFIRMED.length ? call.job().await(work) : result;
    }

    private CompletableFuture<byte[]> confirm() {
        return context.searches().catalogQuorum().whenCurrent().thenApply(_ -> CONFIRMED);
    }

    private @Nullable SearchIndex find(Call call, int nameArgument) {
        return context.indexes().find(call.database(), SearchContext.name(call, nameArgument));
    }

    /** A cluster with an older member has no indexes. */
    private boolean hasOthers() {
        ClusterNode node = context.node();
        return !node.isAlone() && node.allSpeak(ProtocolVersion.SEARCH);
    }

    private boolean isStrict(Call call, @Nullable SearchIndex index) {
        return isStrict(call.execution().client().readLevel(), index);
    }

    /** One strict keyspace of the index is enough. An index that is unknown here may lie in any keyspace. */
    private boolean isStrict(@Nullable ConsistencyLevel asked, @Nullable SearchIndex index) {
        if (!hasOthers()) {
            return false;
        }
        Ring ring = context.node().ring();
        List<Keyspace> keyspaces = index == null
                ? ring.topology().keyspaces()
                : Placements.keyspacesOf(ring, index.definition().prefixes());
        return keyspaces.stream()
                .anyMatch(keyspace -> !keyspace.sloppy()
                        && ring.replicasOf(keyspace, 0).isMajority(asked == null ? keyspace.readLevel() : asked));
    }
}
