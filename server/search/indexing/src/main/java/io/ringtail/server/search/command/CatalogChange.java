package io.ringtail.server.search.command;

import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.node.NodeCatalog;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.search.error.SearchException;
import io.ringtail.server.search.catalog.Indexes;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Has the cluster decide on one edit of the catalog. Paxos orders it among the edits of other clients. Each change also
 * removes the indexes that {@code FLUSHDB} has made void. Confined to the control loop once it is proposed.
 */
public final class CatalogChange {
    private final Indexes indexes;
    private final int database;
    private final Consumer<CatalogEdit> edit;
    private @Nullable SearchException refusal;

    /** What was proposed last. Another node may have had it decided, and then it must not be made a second time. */
    private @Nullable ReaderCatalog proposed;

    private CatalogChange(Indexes indexes, int database, Consumer<CatalogEdit> edit) {
        this.indexes = indexes;
        this.database = database;
        this.edit = edit;
    }

    /** Completes with the version of the catalog that has the edit. */
    static CompletableFuture<Long> propose(
            NodeCatalog catalog, Indexes indexes, int database, Consumer<CatalogEdit> edit) {
        CatalogChange change = new CatalogChange(indexes, database, edit);
        CompletableFuture<Long> version = new CompletableFuture<>();
        catalog.propose(change::next, outcome -> change.conclude(outcome, version));
        return version;
    }

    public static CompletableFuture<Long> removeVoid(NodeCatalog catalog, Indexes indexes) {
        return propose(catalog, indexes, 0, _ -> {});
    }

    private ReaderCatalog next(ReaderCatalog now) {
        refusal = null;
        if (now.equals(proposed)) {
            return now;
        }
        CatalogEdit edited = new CatalogEdit(
                now.entries().stream().filter(entry -> !indexes.isVoid(entry)).toList(), database, now.version() + 1);
        try {
            edit.accept(edited);
        } catch (SearchException e) {
            refusal = e;
            return now;
        }
        if (edited.entries().equals(now.entries())) {
            return now;
        }
        proposed = now.next(edited.entries());
        return proposed;
    }

    private void conclude(ChangeOutcome outcome, CompletableFuture<Long> version) {
        switch (outcome) {
            case ChangeOutcome.Decided _ when refusal != null -> version.completeExceptionally(refusal);
            case ChangeOutcome.Decided(Topology topology) ->
                version.complete(topology.catalog().version());
            case ChangeOutcome.Refused(String reason) ->
                version.completeExceptionally(new SearchException("ERR " + reason));
            case ChangeOutcome.NoMajority _ ->
                version.completeExceptionally(new SearchException(
                        "NOREPLICAS the outcome is unknown: a change of an index needs a majority of the"
                                + " members, and too few answered"));
        }
    }
}
