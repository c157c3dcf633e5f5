package io.ringtail.cluster.election;

import io.ringtail.cluster.election.SoleOffer.Writers;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Status;
import io.ringtail.cluster.topology.Member;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Tells the {@link SoleOffer} what this node has done in each second. Confined to the first loop. */
final class OwnLoad {
    /** With more members, one leader would have to send each write too often. */
    private static final int MEMBERS_MAX = 3;

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Counts(long commands, long strayCommands, long workedNanos) {
        static final Counts NONE = new Counts(0, 0, 0);
    }

    private final ShardLoop at;
    private final Candidacy candidacy;
    private final int writeRate;
    private final SoleOffer offer = new SoleOffer();
    private final Map<ShardLoop, Counts> before = new IdentityHashMap<>();
    private long lookedNanos;

    /** @param writeRate from which on the node offers to lead alone; 0 if it never does */
    OwnLoad(ShardLoop at, Candidacy candidacy, int writeRate) {
        this.at = at;
        this.candidacy = candidacy;
        this.writeRate = writeRate;
        lookedNanos = at.loop.nanoTime();
    }

    /** @param demand the level of this node's own {@link Demand} */
    boolean offersToLeadAlone(int demand) {
        long nanos = at.loop.nanoTime() - lookedNanos;
        if (nanos >= PERIOD_NANOS) {
            lookedNanos += nanos;
            look(nanos, demand);
        }
        return offer.isMade() && isEligible();
    }

    private void look(long passedNanos, int demand) {
        long commands = 0;
        long strayCommands = 0;
        long workedNanosMax = 0;
        for (ShardLoop loop : candidacy.loops) {
            Counts now = new Counts(loop.ownCommands(), loop.strayCommands(), loop.loop.workedNanos());
            Counts earlier = before.getOrDefault(loop, Counts.NONE);
            before.put(loop, now);
            commands += now.commands - earlier.commands;
            strayCommands += now.strayCommands - earlier.strayCommands;
            workedNanosMax = Math.max(workedNanosMax, now.workedNanos - earlier.workedNanos);
        }
        int busyPercent = (int) Math.min(100, 100 * workedNanosMax / passedNanos);
        offer.secondPassed(writers(commands, strayCommands, demand), busyPercent);
    }

    private Writers writers(long commands, long strayCommands, int demand) {
        if (candidacy.statuses.values().stream().anyMatch(Status::hasRoutedClients)) {
            return Writers.ROUTED;
        }
        // The clients of this node say little about those of a member that writes far more.
        boolean isOutweighed = candidacy.statuses.values().stream().anyMatch(other -> other.demand() > demand + 1);
        if (commands < writeRate || isOutweighed || candidacy.isWarmingUp || !isEligible()) {
            return Writers.FEW;
        }
        // Half of the commands of plain clients stray among two members, and two thirds among three.
        return 3 * strayCommands >= commands ? Writers.PLAIN : Writers.ROUTED;
    }

    /** Only the lowest id offers, so that a load which is too much for one node is not handed from node to node. */
    private boolean isEligible() {
        Ring ring = at.node.ringView.ring();
        if (writeRate == 0
                || ring.topology().members().size() > MEMBERS_MAX
                || ring.hasOnly(at.node.selfId)
                || ring.datacenters().areSeveral()) {
            return false;
        }
        for (Member member : ring.topology().members()) {
            // An older member would not hear of the offer, and would choose another leader.
            boolean hears =
                    member.id() > at.node.selfId && at.calls.version(member.id()) >= ProtocolVersion.SOLE_LEADER;
            if (member.id() != at.node.selfId && !hears) {
                return false;
            }
        }
        return true;
    }
}
