package io.ringtail.server.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What a survivor is told that it loses. */
class RecoveryTest {
    @Test
    void aSurvivorThatIsNoReplicaOfSomeKeysSaysHowManyAreLost() {
        List<Member> members = LongStream.rangeClosed(1, 4)
                .mapToObj(id -> new Member(id, "h" + id, 1, 6379, 1, ""))
                .toList();
        Ring ring = Ring.of(new Topology(1, "c", 1, members, new int[] {0, 1, 2, 3}, List.of(Keyspace.DEFAULT)));
        Recovery recovery = new Recovery(ring, 1, id -> id <= 2, false);

        recovery.requireLostMajority();
        assertThatThrownBy(recovery::requireAllKeys).hasMessageContaining("lacks 25 % of the keys");
        assertThat(String.join("\n", recovery.consequences()))
                .contains("Lost: 25 % of the keys of the default keyspace", "h2:6379 (still running)");
    }
}
