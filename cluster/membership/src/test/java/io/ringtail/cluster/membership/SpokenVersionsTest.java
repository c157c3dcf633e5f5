package io.ringtail.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What waits for the last node of a rolling upgrade. Node 1 asks. */
class SpokenVersionsTest {
    private static final Topology SETTLED = new Topology(
            1, "c", 1, List.of(member(1), member(2), member(3)), new int[] {0, 1, 2, 0}, List.of(Keyspace.DEFAULT));
    private static final Topology OWNERS_VOTE = SETTLED.withOnlyOwnersVoting(true);

    private static Member member(long id) {
        return new Member(id, "h", 1, 1, 1, "");
    }

    private static SpokenVersions versions(Set<Long> down, Map<Long, Integer> spoken) {
        return new SpokenVersions(1, new ClusterVersion(ProtocolVersion.NEWEST, () -> {}),
                down::contains, id -> spoken.getOrDefault(id, 0));
    }

    @Test
    void whatEverybodyReadsIsNeverHeldUp() {
        assertThat(versions(Set.of(), Map.of()).objection(SETTLED)).isNull();
        assertThat(versions(Set.of(), Map.of(2L, 12, 3L, 12)).isUnderstood(SETTLED)).isTrue();
    }

    @Test
    void whatOneMemberCouldNotReadWaitsForIt() {
        assertThat(versions(Set.of(), Map.of(2L, 13, 3L, 12)).objection(OWNERS_VOTE))
                .isEqualTo("this needs version 13 of the protocol between nodes, and node 000000000003 speaks 12: upgrade it first");
        assertThat(versions(Set.of(), Map.of(2L, 13, 3L, 13)).objection(OWNERS_VOTE)).isNull();
    }

    @Test
    void aMemberNothingIsKnownOfIsWaitedForUnlessItIsDown() {
        assertThat(versions(Set.of(), Map.of(2L, 13)).objection(OWNERS_VOTE)).contains("what node 000000000003 speaks is not known yet");
        assertThat(versions(Set.of(3L), Map.of(2L, 13)).objection(OWNERS_VOTE)).isNull();
        assertThat(versions(Set.of(3L), Map.of(2L, 13, 3L, 12)).objection(OWNERS_VOTE)).isNull();
    }

    /** A version of topologies that came without one of the protocol would be sent to nodes that cannot read it. */
    @Test
    void theNewestProtocolReadsTheNewestTopology() {
        assertThat(TopologyCodec.versionOf(OWNERS_VOTE)).isLessThanOrEqualTo(ProtocolVersion.LATEST);
        assertThat(TopologyCodec.versionOf(SETTLED)).isLessThanOrEqualTo(ProtocolVersion.OLDEST);
    }
}
