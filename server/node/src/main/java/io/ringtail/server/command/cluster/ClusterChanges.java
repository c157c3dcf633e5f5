package io.ringtail.server.command.cluster;

import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.ClusterView;
import java.util.List;
import java.util.function.UnaryOperator;

/** Changes the topology for a command, and throws the error of a change that is not made. Blocks; stateless. */
public final class ClusterChanges {
    private ClusterChanges() {}

    public static void changeKeyspaces(ClusterView cluster, boolean isForced, UnaryOperator<List<Keyspace>> change) {
        propose(cluster, isForced, now -> {
            List<Keyspace> next = change.apply(now.keyspaces());
            return next.equals(now.keyspaces()) ? now : now.next(now.members(), now.owners(), next);
        });
    }

    /** @param change from what is to what is to be; throws an {@link IllegalArgumentException} when that cannot be */
    static void propose(ClusterView cluster, boolean isForced, UnaryOperator<Topology> change) {
        decide(cluster, answer -> cluster.node().membership().propose(change, isForced, answer));
    }

    static void decide(ClusterView cluster, ClusterView.Question<ChangeOutcome> question) {
        throwUnlessDecided(cluster.onControlLoop(question));
    }

    /** @throws CommandException when the change was not made, or may not have been */
    static void throwUnlessDecided(ChangeOutcome outcome) {
        switch (outcome) {
            case ChangeOutcome.Decided decided -> {}
            case ChangeOutcome.Refused refused -> throw new CommandException("ERR " + refused.reason());
            case ChangeOutcome.NoMajority noMajority -> throw new CommandException(
                    "NOREPLICAS the outcome is unknown: a change of the topology needs a majority of the members, and too few answered");
        }
    }
}
