package io.ringtail.cluster.membership;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.topology.DatacenterChanges;
import io.ringtail.cluster.topology.Topology;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Gives members up for good, also if they were half of the voters or more. Immutable.
 *
 * <p>It is decided by Paxos like any change, with one more quorum: all surviving voters together. That quorum meets
 * every other quorum that has a survivor. So an epoch that the lost members have decided with a survivor's help is
 * found, and comes first. Unless the survivors are an ordinary quorum, the new epoch leaves a gap. It is then later
 * than all that the lost members may have decided alone, and shuts them out when they return.
 *
 * <p>Two losses in which the sides give each other up have no voter in common. Both are decided, and the sides never
 * link again.
 */
record Loss(Set<Long> memberIds, Set<Flaw> flaws) {
    Topology next(Topology now) {
        if (memberIds.stream().allMatch(now::shutsOut)) {
            return now;
        }
        boolean mayGoOn = !now.electorate().isQuorum(id -> !memberIds.contains(id))
                && !flaws.contains(Flaw.LOSS_WITHOUT_EPOCH_GAP);
        return DatacenterChanges.lost(now, memberIds, mayGoOn);
    }

    boolean haveAllSurvivorsGranted(Topology now, LongPredicate hasGranted) {
        List<Long> survivors = now.electorate().voters().stream()
                .filter(id -> !memberIds.contains(id))
                .toList();
        return !survivors.isEmpty() && survivors.stream().allMatch(hasGranted::test);
    }
}
