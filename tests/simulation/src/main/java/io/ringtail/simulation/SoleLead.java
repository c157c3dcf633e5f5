package io.ringtail.simulation;

import io.ringtail.cluster.node.NodeOptions;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Gives a small cluster a sole leader. The clients of a run write too seldom for that. */
public final class SoleLead {
    /** No other client has this connection. */
    private static final int CONNECTION = 99;

    private static final int STEPS_PER_SECOND = 4;
    private static final int STEPS_MAX = 8 * STEPS_PER_SECOND;

    /** They need a leader, and change nothing. */
    private static final List<List<String>> WRITES = IntStream.range(
                    0, 2 * NodeOptions.DEFAULT_SOLE_LEADER_RATE / STEPS_PER_SECOND)
            .mapToObj(i -> List.of("PERSIST", "missing" + i))
            .toList();

    private SoleLead() {}

    /**
     * Writes at the member with the lowest id until all members know a sole leader, or for some seconds in vain.
     *
     * @return whether they know one
     */
    public static boolean bringAbout(SimulatedWorld world, Collection<SimulatedNode> members) {
        Entrance entrance = members.stream()
                .min(Comparator.comparingLong(SimulatedNode::memberId))
                .orElseThrow()
                .entrance(CONNECTION);
        for (int step = 0; step < STEPS_MAX && !isKnownTo(members); step++) {
            entrance.loop().arrive(0, () -> entrance.pipeline(ConsistencyLevel.QUORUM, WRITES, _ -> {}));
            world.runUntil(world.nowNanos() + TimeUnit.SECONDS.toNanos(1) / STEPS_PER_SECOND);
        }
        return isKnownTo(members);
    }

    private static boolean isKnownTo(Collection<SimulatedNode> members) {
        return members.stream().allMatch(member -> member.leadership().routes().soleLeaderId() != 0);
    }
}
