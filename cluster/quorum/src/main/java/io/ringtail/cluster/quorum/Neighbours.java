package io.ringtail.cluster.quorum;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members of the ring as one loop sees them in this turn, by their index in the topology, which is what preference
 * lists name: looked up once a turn and not once for each key. Confined to the loop.
 */
final class Neighbours {
    private final long selfId;
    private final Reachability reachability;
    private final Nearness nearness;
    private final Outboxes outboxes;
    private @Nullable Ring ring;
    private boolean current;
    private boolean reachesAll;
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
            outboxByIndex = new Outbox[count];
            selfIndex = -1;
            for (int i = 0; i < count; i++) {
                long id = members.get(i).id();
                outboxByIndex[i] = outboxes.unlisted(id);
                if (id == selfId) {
                    selfIndex = i;
                }
            }
        }
        reachesAll = true;
        for (int i = 0; i < count; i++) {
            long id = members.get(i).id();
            reachable[i] = i == selfIndex || reachability.isReachable(id);
            reachesAll &= reachable[i];
            costs[i] = nearness.cost(of, id);
        }
        datacenter = of.datacenterOf(selfId);
        current = true;
        looks++;
    }

    /** Another number each time that any of this may have changed. */
    int looks() {
        return looks;
    }

    /** The turn has ended: others may be reachable in the next. */
    void endTurn() {
        current = false;
    }

    boolean reachesAll() {
        return reachesAll;
    }

    boolean isSelf(int index) {
        return index == selfIndex;
    }

    boolean isReachable(int index) {
        return reachable[index];
    }

    /** In which data center, as the ring numbers them, this node is. */
    int datacenter() {
        return datacenter;
    }

    /** By how near the member is. */
    double cost(int index) {
        return costs[index];
    }

    /** The member's outbox, which will be sent when this turn ends. */
    Outbox outbox(int index) {
        Outbox outbox = outboxByIndex[index];
        outboxes.list(outbox);
        return outbox;
    }
}
