package io.ringtail.cluster.transfer;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The order in which members send a partition to a new replica, so that the records cross the distance once. Pure.
 *
 * <p>Every old replica has to hand over, but only the first has much to send. So old replicas in other data centers
 * wait for those in the newcomer's own, and then for each other. Where a data center has no old replica, its first
 * newcomer is the <i>gateway</i>: it gets the partition alone, and then passes it on to the other newcomers there. That
 * saves bytes only. A move ends by what the old replicas say, whatever the gateway has done.
 */
final class FillOrder {
    /** A hand-over of some member. */
    record Errand(long senderId, Transfers.Job job) {}

    private final Ring ring;
    private final int partition;

    /** By newcomer, the old replicas of its keys, as indexes of members. */
    private final Map<Integer, Set<Integer>> senders = new LinkedHashMap<>();

    FillOrder(Ring ring, int partition) {
        this.ring = ring;
        this.partition = partition;
        for (Keyspace keyspace : ring.topology().keyspaces()) {
            ReplicaSet replicas = ring.replicasOf(keyspace, partition);
            for (int newcomer = replicas.countBefore(); newcomer < replicas.count(); newcomer++) {
                for (int old = 0; old < replicas.countBefore(); old++) {
                    senders.computeIfAbsent(replicas.preference()[newcomer], _ -> new LinkedHashSet<>())
                            .add(replicas.preference()[old]);
                }
            }
        }
    }

    /** The members to which a member passes the partition on, as their gateway. */
    List<Integer> servedBy(int gateway) {
        return senders.keySet().stream()
                .filter(target -> target != gateway && gatewayOf(target) == gateway)
                .toList();
    }

    /** -1 if the newcomer has an old replica near it. */
    private int gatewayOf(int target) {
        return !isFilledFromAfar(target)
                ? -1
                : senders.keySet().stream()
                        .filter(other -> areNear(other, target) && isFilledFromAfar(other))
                        .findFirst()
                        .orElseThrow();
    }

    private boolean isFilledFromAfar(int target) {
        return sendersOf(target).noneMatch(sender -> areNear(sender, target));
    }

    /** The hand-overs that should end before one begins. */
    List<Errand> before(int sender, int target) {
        if (servedBy(sender).contains(target)) {
            return sendersOf(sender).map(each -> errand(each, sender)).toList();
        }
        if (areNear(sender, target) || !senders.containsKey(target)) {
            return List.of();
        }
        int gateway = gatewayOf(target);
        Stream<Integer> near = gateway < 0 || gateway == target
                ? sendersOf(target).filter(each -> areNear(each, target))
                : Stream.of(gateway);
        return Stream.concat(near, sendersOf(target).takeWhile(each -> each != sender))
                .map(each -> errand(each, target))
                .toList();
    }

    private Stream<Integer> sendersOf(int target) {
        return senders.getOrDefault(target, Set.of()).stream();
    }

    private boolean areNear(int one, int other) {
        return ring.datacenters().of(one) == ring.datacenters().of(other);
    }

    private Errand errand(int sender, int target) {
        List<Member> members = ring.topology().members();
        return new Errand(
                members.get(sender).id(),
                new Transfers.Job(partition, members.get(target).id()));
    }
}
