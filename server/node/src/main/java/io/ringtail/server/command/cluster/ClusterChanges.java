package io.ringtail.server.command.cluster;

import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.ClusterView;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/** Changes the topology for a command, and throws the error of a change that is not made. Blocks; stateless. */
public final class ClusterChanges {
    private static final int ELECTION_LOOKS = 500;
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private ClusterChanges() {}

    /**
     * Gives a keyspace that is about to be deleted the home that its keys will have, and waits for their leaders. After
     * the deletion nobody could tell which shards have to finish the entries of the keyspace's own leaders.
     */
    static void joinShardsOfHeir(ClusterView cluster, String prefix) {
        List<Keyspace> all = cluster.node().ring().topology().keyspaces();
        Keyspace gone = Placement.keyspace(all, prefix);
        if (prefix.isEmpty() || !gone.prefix().equals(prefix)) {
            return;
        }
        Keyspace heir = Placement.keyspace(RingCommands.withoutKeyspace(all, prefix), prefix);
        if (!gone.home().equals(heir.home())) {
            changeKeyspaces(
                    cluster,
                    false,
                    now -> now.stream()
                            .map(each -> each.prefix().equals(prefix) ? each.withHome(heir.home()) : each)
                            .toList());
        }
        for (int looks = 0;
                gone.replication().equals(heir.replication())
                        && cluster.node().leadership().local.isResharding(prefix);
                looks++) {
            if (looks == ELECTION_LOOKS) {
                throw new CommandException(
                        "TRYAGAIN the keyspace is not deleted, because its keys still wait for leaders");
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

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
