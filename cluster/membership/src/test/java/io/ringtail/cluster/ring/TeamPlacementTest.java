package io.ringtail.cluster.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.PartitionAssignment;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.cluster.topology.TransitionGoal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where teams put the data while members come and go, as the real preference lists have it. */
final class TeamPlacementTest {
    private static final int PARTITIONS = 1024;
    private static final int REPLICAS = 3;
    private static final Keyspace PAIRS = keyspace("pair:", "2");

    private final long seed = Long.getLong("ringtail.seed", 1);
    private final Random random = new Random(seed);

    private static Keyspace keyspace(String prefix, String replication) {
        return new Keyspace(prefix, 1, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false)
                .withReplication(Replication.parse(replication));
    }

    private Member member(int weight, String rack, String datacenter) {
        return new Member(random.nextLong(1, 1L << 48), "h", 1, 1, weight, rack, datacenter);
    }

    private Member member() {
        return member(1, "", "");
    }

    private TeamedCluster grown(int size) {
        TeamedCluster cluster = TeamedCluster.of(member(), PARTITIONS, List.of(Keyspace.DEFAULT, PAIRS));
        IntStream.range(1, size).forEach(_ -> cluster.join(member()));
        return cluster;
    }

    @Test
    void equalMembersHaveOneTeamEachAndAJoinCopiesLittleMoreThanItsShare() {
        TeamedCluster cluster = grown(REPLICAS);
        for (int size = REPLICAS + 1; size <= 100; size++) {
            cluster.join(member());

            double share = (double) REPLICAS * PARTITIONS / size;
            assertThat(cluster.teamCount())
                    .as("teams of %d, seed %d", size, seed)
                    .isEqualTo(size);
            assertThat((double) cluster.copies)
                    .as("whole partitions copied for %d, seed %d", size, seed)
                    .isLessThanOrEqualTo(Math.ceil(1.7 * share));
            assertEven(cluster, Keyspace.DEFAULT, size);
            assertEven(cluster, PAIRS, size);
        }
    }

    private void assertEven(TeamedCluster cluster, Keyspace keyspace, int members) {
        double share = (double) keyspace.replicationFactor() * PARTITIONS / members;
        assertThat(cluster.loads(keyspace).values())
                .hasSize(members)
                .allSatisfy(
                        load -> assertThat((double) load).as("seed %d", seed).isCloseTo(share, withinPercentage(10)));
    }

    @Test
    void aMemberSharesDataWithFourOthersAlsoAfterMembersHaveLeft() {
        TeamedCluster cluster = grown(12);
        cluster.remove(cluster.topology.members().get(4).id(), 0);
        cluster.remove(cluster.topology.members().get(7).id(), 0);

        assertThat(cluster.copies).isLessThanOrEqualTo((int) (1.7 * REPLICAS * PARTITIONS / 11));
        assertEven(cluster, Keyspace.DEFAULT, 10);
        assertThat(cluster.topology.members())
                .allSatisfy(member -> assertThat(cluster.replicas().stream()
                                .filter(team -> team.contains(member))
                                .flatMap(List::stream)
                                .distinct())
                        .hasSize(1 + 4));
    }

    @Test
    void theFollowersOfADeadOwnerLeadHalfOfItsPartitionsEach() {
        TeamedCluster cluster = grown(9);
        Ring ring = Ring.of(cluster.topology);
        List<List<Integer>> orders =
                LeaderOrder.of(ring, AlikeKeyspaces.of(ring).getFirst());

        for (int dead = 0; dead < 9; dead++) {
            Map<Integer, Integer> led = new HashMap<>();
            for (List<Integer> order : orders) {
                led.merge(order.get(order.getFirst() == dead ? 1 : 0), 1, Integer::sum);
            }
            assertThat(led.values()).hasSize(8).allMatch(count -> count <= 1.55 * PARTITIONS / 9);
        }
    }

    /** The digits are the racks of the members in turn. */
    @ParameterizedTest
    @CsvSource({"'', 3", "012, 1", "012, 2", "001021, 1", "0123, 1", "01234, 2"})
    void unequalRacksAndWeightsAreEvenAndAReplacementCopiesOnlyItsShare(String racks, int weightMax) {
        List<Member> members = IntStream.range(0, 20)
                .mapToObj(i -> member(
                        1 + (i / 6 + i) % weightMax, racks.isEmpty() ? "" : "r" + racks.charAt(i % racks.length()), ""))
                .toList();
        TeamedCluster cluster = TeamedCluster.of(members.getFirst(), PARTITIONS, List.of(Keyspace.DEFAULT));
        members.subList(1, 5).forEach(cluster::join);

        for (Member newcomer : members.subList(5, members.size())) {
            cluster.join(newcomer);

            double[] fair = ReplicaBalanceTest.fairShares(cluster.topology);
            cluster.loads(Keyspace.DEFAULT)
                    .forEach((id, load) -> assertThat((double) load)
                            .as("seed %d", seed)
                            .isCloseTo(fair[cluster.topology.indexOf(id)], withinPercentage(10)));
            assertThat((double) cluster.copies)
                    .as("seed %d", seed)
                    .isLessThanOrEqualTo(1.7 * fair[cluster.topology.indexOf(newcomer.id())]);
            assertThat(cluster.replicas())
                    .allMatch(team -> racks.isEmpty()
                            || team.stream().map(Member::rack).distinct().count() == REPLICAS);
        }
        Member old = members.get(3);
        int held = cluster.loads(Keyspace.DEFAULT).getOrDefault(old.id(), 0);
        Member heir = member(old.weight(), old.rack(), "");
        cluster.admit(List.of(heir));
        cluster.remove(old.id(), heir.id());
        assertThat(cluster.copies).as("seed %d", seed).isEqualTo(held);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 6, 9})
    void nodesThatJoinThreeRacksInTurnCopyLittleAndLeaveEachOwnerOneReplicaSet(int founders) {
        TeamedCluster cluster = TeamedCluster.of(member(1, "r0", ""), PARTITIONS, List.of(Keyspace.DEFAULT));
        cluster.admit(IntStream.range(1, founders)
                .mapToObj(i -> member(1, "r" + i % 3, ""))
                .toList());
        cluster.topology = cluster.topology.regrouped().placed();
        for (int size = founders + 1; size <= 21; size++) {
            Member newcomer = member(1, "r" + (size - 1) % 3, "");
            cluster.join(newcomer);
            assertThat((double) cluster.copies)
                    .as("%d members, seed %d", size, seed)
                    .isLessThanOrEqualTo(1.7 * cluster.loads(Keyspace.DEFAULT).getOrDefault(newcomer.id(), 0));
            if (size % 3 == 0) {
                assertThat(cluster.replicas().stream()
                                .map(team -> List.of(team.getFirst().id(), Set.copyOf(team)))
                                .distinct()
                                .count())
                        .as("seed %d", seed)
                        .isEqualTo(size);
                assertEven(cluster, Keyspace.DEFAULT, size);
            }
        }
    }

    /** Each rack has one or two replicas of a partition, so all members can have the same load. */
    @Test
    void twoRacksAreEvenAndEachHoldsAllData() {
        TeamedCluster cluster = TeamedCluster.of(member(1, "r1", ""), PARTITIONS, List.of(Keyspace.DEFAULT));
        cluster.join(member(1, "r0", ""));
        for (int size = REPLICAS; size <= 20; size++) {
            cluster.join(member(1, "r" + size % 2, ""));
            assertEven(cluster, Keyspace.DEFAULT, size);
            assertThat((double) cluster.copies)
                    .as("seed %d", seed)
                    .isLessThanOrEqualTo(1.7 * REPLICAS * PARTITIONS / size);
            assertThat(cluster.replicas())
                    .allMatch(team -> team.stream().map(Member::rack).distinct().count() == 2);
        }
    }

    /** Among six members in four racks, two racks need a seat in every team. */
    @Test
    void fourRacksStayEvenWhileMembersComeAndGo() {
        for (int run = 0; run < 12; run++) {
            List<Member> members = IntStream.range(0, 8)
                    .mapToObj(i -> member(1, "r" + i % 4, ""))
                    .toList();
            TeamedCluster cluster = TeamedCluster.of(members.getFirst(), PARTITIONS, List.of(Keyspace.DEFAULT));
            members.subList(1, 6).forEach(cluster::join);
            assertEven(cluster, Keyspace.DEFAULT, 6);
            members.subList(6, 8).forEach(cluster::join);
            members.subList(0, 2).forEach(member -> cluster.remove(member.id(), 0));
            assertEven(cluster, Keyspace.DEFAULT, 6);
        }
    }

    private TeamedCluster clockwise(int size) {
        Topology topology = Topology.alone(1, "c", member(), PARTITIONS, List.of(Keyspace.DEFAULT));
        List<Member> members = new ArrayList<>(topology.members());
        IntStream.range(1, size).forEach(_ -> members.add(member()));
        members.sort(Comparator.comparingLong(Member::id));
        return new TeamedCluster(
                topology.next(members, PartitionAssignment.carryOver(topology, members), topology.keyspaces())
                        .placed());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5, 12})
    void regroupingMovesNothingAtOnceAndThenKeepsTheLoadsEven(int size) {
        TeamedCluster cluster = clockwise(size);
        List<List<Member>> before = cluster.replicas();

        cluster.take(cluster.topology.next(Transition.NONE).regrouped());

        assertThat(cluster.replicas()).isEqualTo(before);
        while (cluster.step(_ -> true)) {
            assertThat(cluster.loads(Keyspace.DEFAULT).values())
                    .allMatch(load -> load < 1.2 * REPLICAS * PARTITIONS / size);
        }
        assertThat(cluster.teamCount()).isEqualTo(size);
        assertThat(cluster.runCount()).isEqualTo(size);
        assertThat(cluster.copies == 0).isEqualTo(size == REPLICAS);
    }

    @Test
    void aTopologyIsNotRegroupedWhilePartitionsMove() {
        TeamedCluster cluster = clockwise(4);
        cluster.admit(List.of(member()));
        TransitionGoal goal = TransitionGoal.of(cluster.topology);

        assertThatIllegalArgumentException().isThrownBy(goal.begun(goal.moves())::regrouped);
    }

    @Test
    void otherFollowersAreOtherPlaces() {
        Topology grown = grown(6).topology;

        assertThat(Placement.differs(grown, grown.regrouped())).isFalse();
        assertThat(Placement.differs(grown, grown.regrouped().placed())).isTrue();
    }

    @Test
    void aNewcomerThatGoesBeforeItHasAnythingCausesNoCopy() {
        TeamedCluster cluster = grown(7);
        Member newcomer = member();
        cluster.admit(List.of(newcomer));
        TransitionGoal goal = TransitionGoal.of(cluster.topology);
        cluster.take(goal.begun(goal.moves()));
        cluster.take(cluster.topology.next(Transition.NONE));

        cluster.remove(newcomer.id(), 0);

        assertThat(cluster.copies).isZero();
    }

    @Test
    void eachDatacenterHasTeamsOfItsOwn() {
        TeamedCluster cluster =
                TeamedCluster.of(member(1, "", "east"), PARTITIONS, List.of(keyspace("", "east:3,west:2")));
        for (int i = 1; i < 10; i++) {
            cluster.join(member(1, "", i % 2 == 0 ? "east" : "west"));
        }

        Map<Long, Integer> loads = cluster.loads(cluster.topology.keyspaces().getFirst());
        for (Member member : cluster.topology.members()) {
            double share = (member.datacenter().equals("east") ? 3.0 : 2.0) * PARTITIONS / 5;
            assertThat((double) loads.getOrDefault(member.id(), 0)).isCloseTo(share, withinPercentage(10));
        }
        for (String datacenter : List.of("east", "west")) {
            assertThat(cluster.replicas().stream()
                            .map(all -> all.stream()
                                    .filter(each -> each.datacenter().equals(datacenter))
                                    .toList())
                            .distinct())
                    .hasSize(5);
        }
    }

    @Test
    void aMemberThatIsDownBecomesNoReplicaOfAKeyspaceWithFewerReplicas() {
        TeamedCluster cluster = grown(6);
        List<Member> team = cluster.replicas().getFirst();
        long down = team.get(2).id();
        int held = cluster.loads(PAIRS).getOrDefault(down, 0);
        cluster.take(cluster.topology.next(
                cluster.topology.transition().withDeparture(team.get(1).id(), 0)));
        List<List<Member>> before = cluster.replicas(PAIRS);

        while (cluster.step(id -> id != down)) {
            List<List<Member>> now = cluster.replicas(PAIRS);
            assertThat(IntStream.range(0, PARTITIONS))
                    .allMatch(each -> !now.get(each).contains(team.get(2))
                            || before.get(each).contains(team.get(2)));
        }
        assertThat(cluster.loads(PAIRS).getOrDefault(down, 0)).isLessThanOrEqualTo(held);
    }

    @Test
    void aMemberIsNeededOnlyByMovesThatCanBegin() {
        TeamedCluster cluster = grown(9);
        Member newcomer = member();
        cluster.admit(List.of(newcomer));
        TransitionGoal goal = TransitionGoal.of(cluster.topology);

        assertThat(goal.needs(newcomer.id(), _ -> false)).isTrue();
        while (cluster.step(id -> id == newcomer.id())) {
            goal = TransitionGoal.of(cluster.topology);
        }
        assertThat(goal.moves()).as("moves that wait for others, seed %d", seed).isNotEmpty();
        assertThat(goal.needs(newcomer.id(), id -> id != newcomer.id())).isFalse();
    }

    @Test
    void teamsShrinkTogetherOrNotAtAll() {
        TeamedCluster cluster = grown(4);
        List<Member> members = cluster.topology.members();
        cluster.take(cluster.topology.next(Transition.NONE
                .withDeparture(members.get(2).id(), 0)
                .withDeparture(members.get(3).id(), 0)));

        assertThat(cluster.step(id -> id != members.get(1).id())).isFalse();
    }

    @Test
    void everyMoveKeepsAnOldReplica() {
        TeamedCluster cluster = grown(12);
        cluster.admit(List.of(member()));

        for (List<List<Member>> before = cluster.replicas(); cluster.step(_ -> true); before = cluster.replicas()) {
            List<List<Member>> after = cluster.replicas();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(after.get(partition)).containsAnyElementsOf(before.get(partition));
            }
        }
    }

    /** Changes overlap, and some steps find a member down. No member that is to go may be sent anything. */
    @Test
    void anyChangesComeToRestWithAllReplicasInRacksOfTheirOwn() {
        for (int run = 0; run < 60; run++) {
            int partitions = 1 << random.nextInt(4, 11);
            int racks = random.nextInt(5);
            Keyspace keyspace = keyspace("", Integer.toString(random.nextInt(1, 6)));
            TeamedCluster cluster = TeamedCluster.of(randomMember(racks), partitions, List.of(keyspace));
            for (int change = 0; change < 12; change++) {
                changeAtRandom(cluster, racks);
                long down = pick(cluster).id();
                for (int steps = random.nextInt(3); steps > 0; steps--) {
                    boolean ignored = cluster.step(id -> id != down);
                }
            }
            cluster.settle();

            List<Member> owners = IntStream.of(cluster.topology.owners())
                    .distinct()
                    .mapToObj(cluster.topology.members()::get)
                    .toList();
            int size = Math.min(keyspace.replicationFactor(), owners.size());
            long rackCount = racks == 0
                    ? 1
                    : Math.min(
                            size, owners.stream().map(Member::rack).distinct().count());
            assertThat(cluster.replicas())
                    .as("run %d, seed %d", run, seed)
                    .allMatch(team -> team.size() == size
                            && team.stream().map(Member::rack).distinct().count() == rackCount);
        }
    }

    private Member randomMember(int racks) {
        return member(
                random.nextInt(4) == 0 ? random.nextInt(1, 20) : 1, racks == 0 ? "" : "r" + random.nextInt(racks), "");
    }

    private Member pick(TeamedCluster cluster) {
        return cluster.topology
                .members()
                .get(random.nextInt(cluster.topology.members().size()));
    }

    private void changeAtRandom(TeamedCluster cluster, int racks) {
        Topology now = cluster.topology;
        Member some = pick(cluster);
        boolean mayLeave =
                now.transition().departures().size() + 1 < now.members().size();
        switch (random.nextInt(mayLeave ? 6 : 4)) {
            case 0 ->
                cluster.setMembers(now.members().stream()
                        .map(each -> each.equals(some) ? each.withWeight(random.nextInt(1, 5)) : each)
                        .toList());
            case 4 -> cluster.take(now.next(now.transition().withDeparture(some.id(), 0)));
            case 5 -> {
                Member heir = randomMember(racks);
                cluster.admit(List.of(heir));
                cluster.take(cluster.topology.next(now.transition().withDeparture(some.id(), heir.id())));
            }
            default -> cluster.admit(List.of(randomMember(racks)));
        }
    }
}
