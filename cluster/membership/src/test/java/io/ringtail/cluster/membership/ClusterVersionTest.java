package io.ringtail.cluster.membership;

import static io.ringtail.cluster.message.ProtocolVersion.NEWEST;
import static io.ringtail.cluster.message.ProtocolVersion.OLDEST;
import static io.ringtail.cluster.message.ProtocolVersion.TREES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.message.VersionGate.Verdict;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How far a cluster has come, as node 1 sees it. */
class ClusterVersionTest {
    private static final Topology THREE = topology(3);

    private final Map<Long, Integer> spoken = new HashMap<>();
    private final Set<Long> down = new HashSet<>();
    private final ClusterVersion cluster = new ClusterVersion(ProtocolVersion.NEWEST, () -> {});
    private final SpokenVersions versions =
            new SpokenVersions(1, cluster, down::contains, id -> spoken.getOrDefault(id, 0));

    private static Topology topology(int count) {
        List<Member> members = LongStream.rangeClosed(1, count)
                .mapToObj(id -> new Member(id, "h", 1, 1, 1, ""))
                .toList();
        return new Topology(1, "c", 1, members, new int[] {0, 1, 2, 0}, List.of(Keyspace.DEFAULT));
    }

    @Test
    void whatAllHaveSpokenHoldsWithoutLinksAndWithANewMember() {
        spoken.putAll(Map.of(2L, NEWEST, 3L, NEWEST));
        versions.follow(THREE);
        spoken.clear();

        assertThat(versions.reach(topology(4), TREES)).isEqualTo(Verdict.REACHED);
        assertThat(versions.objection(topology(4).next(Transition.NONE.withMoves(List.of(new Transition.Move(0, 3))))))
                .isNull();
    }

    @Test
    void oldMemberIsNamedThoughAnotherIsUnknown() {
        assertThat(versions.reach(THREE, TREES)).isInstanceOf(Verdict.Unknown.class);
        spoken.put(3L, 7);
        assertThat(versions.reach(THREE, TREES)).isInstanceOf(Verdict.TooOld.class);
    }

    @Test
    void oldMemberThatIsDownIsLeftBehindOnlyByAWriteThatNeedsIt() {
        spoken.putAll(Map.of(2L, NEWEST, 3L, 7));
        down.add(3L);

        assertThat(versions.hasReached(THREE, TREES)).isFalse();
        assertThat(cluster.reached()).isEqualTo(7);
        assertThat(versions.reach(THREE, TREES)).isEqualTo(Verdict.REACHED);
        assertThat(cluster.reached()).isEqualTo(TREES);
    }

    @Test
    void firstUpgradedNodeDoesNotLockOutTheOthers() {
        down.addAll(List.of(2L, 3L));

        assertThat(versions.reach(THREE, TREES)).isInstanceOf(Verdict.Unknown.class);
        assertThat(cluster.reached()).isEqualTo(OLDEST);
    }
}
