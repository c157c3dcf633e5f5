package io.ringtail.cluster.quorum;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The members of the ring as one loop sees them in this turn, by their index in the topology, which is what preference
 * lists name: looked up once a turn and not once for each key. Only members that the turn asks about are looked up, so a
 * turn costs the same in a cluster of any size. Confined to the loop.
 */
final class Neighbours {
    private final long selfId;
    private final Reachability reachability;
    private final Nearness nearness;
    private final Outboxes outboxes;
    private @Nullable Ring ring;
    private boolean current;
    private int followerIndex = -1;
    private LongSupplier soleLeaderId = () -> 0;
    /** Who confirms this node's reads unless another is much faster; -1 if nobody is preferred. */
    private int partnerIndex = -1;
    /** By member, the number of the look at which it was last looked up. */
    private int[] lookedAt = new int[0];
    private int looks;
    private int selfIndex = -1;
    private int datacenter;
    private boolean[] reachable = new boolean[0];
    private double[] costs = new double[0];
    private Outbox[] outboxByIndex = new Outbox[0];

    Neighbours(long selfId, Reachability reachability, Nearness nearness, Outboxes outboxes) {
        this.selfId = selfId;
        this.reachability = reachability;
        this.nearness = nearness;
        this.outboxes = outboxes;
    }

    void preferSoleLeader(LongSupplier memberId) {
        soleLeaderId = memberId;
    }

    /** Has what follows be about {@code of} as it is now. */
    void of(Ring of) {
        if (!current || ring != of) {
            look(of);
        }
    }

    private void look(Ring of) {
        List<Member> members = of.topology().members();
        int count = members.size();
        if (ring != of) {
            ring = of;
            reachable = new boolean[count];
            costs = new double[count];
            lookedAt = new int[count];
            outboxByIndex = new Outbox[count];
            selfIndex = -1;
            for (int i = 0; i < count; i++) {
                long id = members.get(i).id();
                outboxByIndex[i] = outboxes.unlisted(id);
                if (id == selfId) {
                    selfIndex = i;
                }
            }
            followerIndex = firstFollower(of);
        }
        long leaderId = soleLeaderId.getAsLong();
        partnerIndex = leaderId == 0 || leaderId == selfId ? followerIndex : of.topology().indexOf(leaderId);
        datacenter = of.datacenterOf(selfId);
        current = true;
        looks++;
    }

    /** -1 in a cluster without teams. */
    private int firstFollower(Ring of) {
        Keyspace keyspace = of.topology().keyspaces().getFirst();
        for (int partition = 0; of.topology().hasTeams() && partition < of.topology().partitions(); partition++) {
            ReplicaSet replicas = of.replicasOf(keyspace, partition);
            if (replicas.countBefore() > 1 && replicas.preference()[0] == selfIndex) {
                return replicas.preference()[1];
            }
        }
        return -1;
    }

    private void lookUp(int index) {
        if (lookedAt[index] != looks) {
            lookedAt[index] = looks;
            Ring of = Objects.requireNonNull(ring);
            long id = of.topology().members().get(index).id();
            reachable[index] = index == selfIndex || reachability.isReachable(id);
            costs[index] = index == partnerIndex ? nearness.costOfFollower(of, id) : nearness.cost(of, id);
        }
    }

    /** Another number each time that any of this may have changed. */
    int looks() {
        return looks;
    }

    /** The turn has ended: others may be reachable in the next. */
    void endTurn() {
        current = false;
    }

    boolean isSelf(int index) {
        return index == selfIndex;
    }

    boolean isReachable(int index) {
        lookUp(index);
        return reachable[index];
    }

    /** In which data center, as the ring numbers them, this node is. */
    int datacenter() {
        return datacenter;
    }

    /** By how near the member is. */
    double cost(int index) {
        lookUp(index);
        return costs[index];
    }

    /**
     * The same, for the confirmation of a read of these replicas. If the own first follower is not among them, the
     * replica before this node takes its place. So all nodes confirm equally much, also beside a busy leader.
     */
    double cost(int index, ReplicaSet replicas) {
        int place = partnerIndex < 0 || replicas.contains(partnerIndex) ? 0 : replicas.placeBefore(selfIndex);
        Ring of = Objects.requireNonNull(ring);
        return place > 0 && replicas.preference()[place - 1] == index
                ? nearness.costOfFollower(of, of.topology().members().get(index).id())
                : cost(index);
    }

    /** The member's outbox, which will be sent when this turn ends. */
    Outbox outbox(int index) {
        Outbox outbox = outboxByIndex[index];
        outboxes.list(outbox);
        return outbox;
    }
}
