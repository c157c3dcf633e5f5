package io.ringtail.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import java.util.List;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

class DeadNodesTest {
    private static final long DEAD = 2;
    private static final long SUCCESSOR = 3;

    private static Member member(long id, int port) {
        return new Member(id, "h", 1000 + port, port, 1, "", "");
    }

    /** The dead member has the port 2. */
    private static List<String> findingsWithSuccessorAt(int port) {
        List<Member> members = List.of(member(1, 1), member(DEAD, 2), member(SUCCESSOR, port));
        Topology topology = new Topology(1, "test", 1, members, new int[1024], List.of(Keyspace.DEFAULT))
                .next(Transition.NONE.withDeparture(DEAD, SUCCESSOR));
        LongPredicate isDown = id -> id == DEAD;
        return new DeadNodes(topology, isDown, Findings.Changes.ALL, List.of())
                .findings(new DatacenterFindings(Ring.of(topology), isDown)).stream()
                        .map(finding -> finding.text() + ". " + finding.advice())
                        .toList();
    }

    @Test
    void aSuccessorIsNamedByItsAddress() {
        assertThat(findingsWithSuccessorAt(3)).containsExactly("Node h:2 is down. Node h:3 takes its place.");
    }

    @Test
    void aSuccessorAtTheSameAddressIsNotSaidToBeDown() {
        assertThat(findingsWithSuccessorAt(2))
                .containsExactly("The former node at h:2 is down. The new node at that address takes its place.");
    }
}
