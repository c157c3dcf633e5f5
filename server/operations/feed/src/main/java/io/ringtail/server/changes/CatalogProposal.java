package io.ringtail.server.changes;

import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.node.NodeCatalog;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.command.CommandException;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Has the cluster decide on a change of its feeds or followers. Stateless. */
public final class CatalogProposal {

    private CatalogProposal() {}

    /**
     * Completes with a catalog that has the change, or with a {@link CommandException}.
     *
     * @param change may be called again with a catalog that has it already. It refuses by an {@link
     *     IllegalArgumentException}
     */
    public static CompletableFuture<ReaderCatalog> of(NodeCatalog catalog, UnaryOperator<ReaderCatalog> change) {
        CompletableFuture<ReaderCatalog> decided = new CompletableFuture<>();
        catalog.propose(change, outcome -> {
            switch (outcome) {
                case ChangeOutcome.Decided(Topology topology) -> decided.complete(topology.catalog());
                case ChangeOutcome.Refused(String reason) ->
                    decided.completeExceptionally(new CommandException("ERR " + reason));
                case ChangeOutcome.NoMajority _ ->
                    decided.completeExceptionally(new CommandException("NOREPLICAS the outcome is unknown: this needs"
                            + " a majority of the members, and too few answered"));
            }
        });
        return decided;
    }
}
