package io.ringtail.server.search.replica;

import static io.ringtail.server.search.replica.SearchQuorum.Verdict.AWAITED;
import static io.ringtail.server.search.replica.SearchQuorum.Verdict.MET;
import static io.ringtail.server.search.replica.SearchQuorum.Verdict.UNPROVEN;
import static io.ringtail.server.search.replica.SearchQuorum.Verdict.UNREACHABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.server.search.replica.SearchQuorum.Verdict;
import io.ringtail.server.search.replica.SearchQuorum.Witness;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SearchQuorumTest {
    private static final ConsistencyLevel QUORUM = ConsistencyLevel.QUORUM;
    private static final Keyspace STRICT = new Keyspace("", 3, QUORUM, QUORUM, false);
    private static final Keyspace SLOPPY = new Keyspace("", 3, QUORUM, QUORUM, true);

    private static final Witness READY = new Witness(0, true, true, false, false);
    private static final Witness SILENT = new Witness(0, false, true, false, false);
    private static final Witness UNREPAIRED = new Witness(0, true, false, false, false);
    private static final Witness FORGETFUL = new Witness(0, true, true, false, true);
    private static final Witness RECEIVER = new Witness(0, true, true, true, false);

    /** Four members in two data centers, each the owner of one partition. */
    private static Topology topology(Keyspace keyspace) {
        List<Member> members = IntStream.range(0, 4)
                .mapToObj(i -> new Member(
                        i + 1, "h" + i, 1, 2, 1, "", keyspace.replication().isPerDatacenter() ? "dc" + i % 2 : ""))
                .toList();
        return new Topology(1, "c", 1, members, new int[] {0, 1, 2, 3}, List.of(keyspace));
    }

    private static Verdict verdict(Topology topology, ConsistencyLevel level, Witness... reached) {
        Ring ring = Ring.of(topology);
        Keyspace keyspace = topology.keyspaces().getFirst();
        return SearchQuorum.of(ring, ring.replicasOf(keyspace, 0), keyspace, level, 0, List.of(reached));
    }

    private static Verdict atQuorum(Witness... reached) {
        return verdict(topology(STRICT), QUORUM, reached);
    }

    @Test
    void aMajorityIsEnoughWhateverTheThirdReplicaDoes() {
        assertThat(atQuorum(READY, READY)).isEqualTo(MET);
        assertThat(atQuorum(READY, SILENT, READY)).isEqualTo(MET);
        assertThat(atQuorum(READY, UNREPAIRED, READY)).isEqualTo(MET);
    }

    @Test
    void withoutAMajorityTheVerdictSaysWhatIsMissing() {
        assertThat(atQuorum(READY, SILENT)).isEqualTo(AWAITED);
        assertThat(atQuorum(READY, UNREPAIRED)).isEqualTo(UNPROVEN);
        assertThat(atQuorum(READY)).isEqualTo(UNREACHABLE);
    }

    @Test
    void oneReplicasAnswerAndAnotherOnesProofDoNotAddUp() {
        assertThat(atQuorum(READY, SILENT, UNREPAIRED)).isEqualTo(AWAITED);
    }

    @Test
    void aReplicaWithAmnesiaCountsOnlyTogetherWithAllOthers() {
        assertThat(atQuorum(READY, FORGETFUL)).isEqualTo(UNREACHABLE);
        assertThat(atQuorum(READY, FORGETFUL, SILENT)).isEqualTo(AWAITED);
        assertThat(atQuorum(READY, FORGETFUL, FORGETFUL)).isEqualTo(MET);
    }

    @Test
    void theLevelSaysHowManyReplicasAreNeeded() {
        assertThat(verdict(topology(STRICT), ConsistencyLevel.ONE, FORGETFUL)).isEqualTo(MET);
        assertThat(verdict(topology(STRICT), ConsistencyLevel.ALL, READY, READY, SILENT))
                .isEqualTo(AWAITED);
    }

    @Test
    void aSloppySearchTakesWhoeverIsThere() {
        assertThat(verdict(topology(SLOPPY), QUORUM, READY)).isEqualTo(MET);
        assertThat(verdict(topology(SLOPPY), QUORUM, READY, SILENT)).isEqualTo(AWAITED);
    }

    @Test
    void aMovingPartitionNeedsTheDataOfItsOldReplicasAndAnAnswerMore() {
        Topology moving = topology(STRICT).next(Transition.NONE.withMoves(List.of(new Transition.Move(0, 4))));
        ReplicaSet replicas = Ring.of(moving).replicasOf(STRICT, 0);
        assertThat(List.of(replicas.countBefore(), replicas.count())).containsExactly(3, 4);

        assertThat(verdict(moving, QUORUM, READY, READY, RECEIVER)).isEqualTo(MET);
        assertThat(verdict(moving, QUORUM, READY, READY, SILENT)).isEqualTo(AWAITED);
        assertThat(verdict(moving, QUORUM, READY, UNREPAIRED, RECEIVER)).isEqualTo(UNPROVEN);
    }

    @Test
    void eachDataCenterIsCountedByItself() {
        Topology two = topology(new Keyspace("", Replication.parse("dc0:2,dc1:2"), QUORUM, QUORUM, false))
                .placed();
        Witness remote = new Witness(1, true, true, false, false);
        ConsistencyLevel each = ConsistencyLevel.of("EACH_QUORUM");

        assertThat(verdict(two, ConsistencyLevel.of("LOCAL_QUORUM"), READY, READY))
                .isEqualTo(MET);
        assertThat(verdict(two, each, READY, READY, remote)).isEqualTo(UNREACHABLE);
        assertThat(verdict(two, each, READY, READY, remote, remote)).isEqualTo(MET);
    }
}
