package io.ringtail.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What becomes of a topology that somebody joins. */
class PendingJoinsTest {
    private static Member member(long id) {
        return new Member(id, "h" + id, 1, 1, 1, "");
    }

    private static PendingJoins joining(long id) {
        PendingJoins joins = new PendingJoins(_ -> true, _ -> true, _ -> false);
        assertThat(joins.add(member(id), ProtocolVersion.LATEST, decided -> {})).isTrue();
        return joins;
    }

    private static Topology two() {
        return new Topology(1, "c", 5, List.of(member(1), member(2)), new int[] {0, 0, 0, 0, 0, 0, 0, 0}, List.of(Keyspace.DEFAULT));
    }

    @Test
    void whereNobodyHoldsDataANewcomerIsGivenItsShareAtOnce() {
        Topology next = joining(3).next(two(), true);
        assertThat(next).isNotNull();
        assertThat(next.owners()).contains(0, 1, 2);
    }

    private static Topology afterJoin(Topology now, int version, boolean isEmpty) {
        PendingJoins joins = new PendingJoins(_ -> false, _ -> true, _ -> true);
        joins.add(member(9), version, _ -> {});
        return joins.next(now, isEmpty);
    }

    @Test
    void aJoinBringsTeamsOnlyIfThatIsFreeAndTheNewcomerKnowsThem() {
        List<Member> members = List.of(member(1), member(2), member(3), member(4));
        Topology four = new Topology(1, "c", 5, members, new int[8], List.of(Keyspace.DEFAULT)).placed();

        assertThat(afterJoin(two().placed(), ProtocolVersion.TEAMS, false).hasTeams()).isTrue();
        assertThat(afterJoin(four, ProtocolVersion.TEAMS, true).hasTeams()).isTrue();
        assertThat(afterJoin(four, ProtocolVersion.TEAMS, false).hasTeams()).isFalse();
        assertThat(afterJoin(four, ProtocolVersion.TEAMS - 1, true).hasTeams()).isFalse();
    }

    private static Member atAddressOf(long id, long other) {
        return new Member(id, "h" + other, 1, 1, 1, "");
    }

    @Test
    void ofTwoNewcomersAtOneAddressOnlyTheLaterOneGetsIn() {
        PendingJoins joins = new PendingJoins(_ -> true, _ -> true, _ -> false);
        joins.add(atAddressOf(9, 2), ProtocolVersion.LATEST, _ -> {});
        joins.add(atAddressOf(8, 2), ProtocolVersion.LATEST, _ -> {});
        assertThat(joins.next(two().placed(), false).members()).extracting(Member::id).containsExactly(1L, 2L, 8L);
    }

    @Test
    void aLateRequestOfADeadNodeDoesNotUnseatItsLivingNamesake() {
        PendingJoins joins = new PendingJoins(_ -> false, _ -> true, _ -> false);
        joins.add(atAddressOf(9, 2), ProtocolVersion.LATEST, _ -> {});
        assertThat(joins.next(two(), false)).isNull();
    }

    @Test
    void aNewcomerInheritsWhatItsNamesakeWasToInherit() {
        Topology now = two().next(Transition.NONE.withDeparture(1, 2));
        PendingJoins joins = new PendingJoins(_ -> true, _ -> true, _ -> false);
        joins.add(atAddressOf(9, 2), ProtocolVersion.LATEST, _ -> {});
        Topology next = joins.next(now, false);
        assertThat(next.members()).extracting(Member::id).containsExactly(1L, 9L);
        assertThat(next.transition().departures()).containsExactly(new Transition.Departure(1, 9));
    }

    @Test
    void besideOlderMembersNewcomersComeOneAtATime() {
        Topology now = two().placed();
        PendingJoins joins = new PendingJoins(_ -> false, _ -> false, _ -> false);
        joins.add(member(3), ProtocolVersion.LATEST, _ -> {});
        joins.add(member(4), ProtocolVersion.LATEST, _ -> {});
        Topology next = joins.next(now, false);
        assertThat(next.members()).extracting(Member::id).containsExactly(1L, 2L, 3L);
        joins.answerProposed(next);
        assertThat(joins.next(next, false)).isNull();
        assertThat(joins.next(next.placed(), false).members()).hasSize(4);
    }

    @Test
    void whereSomebodyDoesItOwnsNothingYet() {
        Topology next = joining(3).next(two(), false);
        assertThat(next).isNotNull();
        assertThat(next.owners()).containsOnly(0);
        assertThat(next.indexOf(3)).isEqualTo(2);
    }

    @Test
    void whatIsBeingHandedOverIsLeftToThoseWhoLookWhetherItHasBeen() {
        Topology moving = two().next(Transition.NONE.withMoves(List.of(new Transition.Move(3, 2))));
        for (boolean mayMove : new boolean[] {true, false}) {
            Topology next = joining(3).next(moving, mayMove);
            assertThat(next).isNotNull();
            assertThat(next.indexOf(3)).isEqualTo(2);
            assertThat(next.owners()).isEqualTo(moving.owners());
            assertThat(next.transition()).isEqualTo(moving.transition());
        }
    }
}
