package io.ringtail.cluster.topology;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The members that decide the next epoch, and which sets of them are quorums. Immutable.
 *
 * <p>A node that joins is a member before it holds anything. If it counted like the others, two sound nodes of three
 * would lose their majority when the third node's replacement dies. So the <i>owners</i> count: the members that own a
 * partition. A member and its successor are one owner.
 *
 * <ol>
 *   <li>The <i>voters</i> are the owners if the topology {@linkplain Topology#onlyOwnersVote says so}, and otherwise
 *       all members. Lost members never vote.
 *   <li>More than half of the voters are a quorum.
 *   <li>Exactly half of the voters are a quorum if they include most of the <i>tie-breakers</i>. These are the owners,
 *       without those that leave and have no successor.
 * </ol>
 *
 * <p><b>Why Paxos stays safe.</b> Each epoch is an instance of its own, and all its proposers take their quorums from
 * the one topology that was decided before it. So only quorums of the same epoch have to intersect. Those of successive
 * epochs need not: a member votes only after it has learnt the epoch before, and never again in an earlier instance. A
 * majority intersects every other majority and every half. Two halves of rule 3 share a tie-breaker.
 *
 * <p><b>Beside older nodes.</b> Before protocol 13, a proposer waits for a majority of all members. That is rule 2 in
 * every topology that such a node can read, because the mark of rule 1 needs version 13. So rule 3 holds in a mixed
 * cluster, too. It makes up for one member that is no owner, and only more of them {@linkplain #needsMark need the
 * mark}.
 *
 * <p>These rules are a part of the protocol: nodes that differed in them could decide one epoch twice.
 */
public final class Electorate {
    private final List<Long> voters;
    private final List<Long> tieBreakers;
    private final boolean needsMark;

    Electorate(Topology topology) {
        Map<Long, Long> successors = new HashMap<>();
        topology.transition().departures().forEach(each -> successors.put(each.memberId(), each.successor()));
        List<Long> members = topology.members().stream()
                .map(Member::id)
                .filter(id -> !topology.shutsOut(id))
                .toList();
        Set<Long> owning = owning(topology);
        Set<Long> counted = new HashSet<>();
        List<Long> owners = members.stream()
                .filter(owning::contains)
                .filter(id -> {
                    // The successor has the vote once it owns anything. Until then its first predecessor has.
                    long successor = successors.getOrDefault(id, 0L);
                    boolean isShared = successor != 0 && !successors.containsKey(successor);
                    return !isShared || (!owning.contains(successor) && counted.add(successor));
                })
                .toList();
        voters = topology.onlyOwnersVote() ? owners : members;
        tieBreakers = owners.stream()
                .filter(id -> successors.getOrDefault(id, id) != 0)
                .toList();
        needsMark = members.size() - owners.size() > 1;
    }

    private static Set<Long> owning(Topology topology) {
        Set<Long> owning = new HashSet<>();
        for (int partition = 0; partition < topology.partitions(); partition++) {
            owning.add(topology.members().get(topology.owner(partition)).id());
            for (DatacenterRing ring : topology.datacenterRings()) {
                owning.add(ring.owner(partition));
            }
        }
        return owning;
    }

    /** Whether the members that pass the test can decide the next epoch without the others. */
    public boolean isQuorum(LongPredicate isAmong) {
        long count = voters.stream().filter(isAmong::test).count();
        return 2 * count > voters.size()
                || (2 * count == voters.size()
                        && 2 * tieBreakers.stream().filter(isAmong::test).count() > tieBreakers.size());
    }

    public List<Long> voters() {
        return voters;
    }

    /** Whether most owners could be outvoted, or lack a quorum, if all members voted. */
    public boolean needsMark() {
        return needsMark;
    }
}
