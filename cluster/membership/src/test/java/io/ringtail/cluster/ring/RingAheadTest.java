package io.ringtail.cluster.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RingAheadTest {
    private static Topology topology(int... owners) {
        return new Topology(1, "c", 1, List.of(new Member(10, "h", 1, 1, 1, ""), new Member(11, "h", 2, 2, 1, "")), owners, List.of(Keyspace.DEFAULT));
    }

    @Test
    void whatWasPreparedIsTheRingOfThatTopologyAndOfNoOther() {
        RingAhead ahead = new RingAhead(Set.of());
        ahead.prepare(topology(0, 1));
        Ring prepared = ahead.of(topology(0, 1));
        assertThat(ahead.of(topology(0, 1))).isSameAs(prepared);
        Ring other = ahead.of(topology(1, 0));
        assertThat(other.topology()).as("of the same epoch, but another was decided").isEqualTo(topology(1, 0));
        assertThat(other.preferenceOf(0)).isNotEqualTo(prepared.preferenceOf(0));
    }
}
