package io.ringtail.server.command.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.SlotStretches;
import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.PartitionAssignment;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.record.HashSlot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlotMastersTest {
    /** A cluster that has grown by one node after the other; a member's index is by its id, which is random. */
    private static Ring ring(int nodes, int partitions, String... datacenters) {
        Random random = new Random(nodes);
        List<Member> members = new ArrayList<>();
        Topology topology = null;
        for (int i = 0; i < nodes; i++) {
            String datacenter = datacenters.length == 0 ? "" : datacenters[i % datacenters.length];
            Member next = new Member(random.nextLong(1, 1L << 48), "host" + i, 1, 1, 1, "", datacenter);
            members.add(next);
            topology = topology == null
                    ? Topology.alone(1, "test", next, partitions, List.of(Keyspace.DEFAULT))
                    : topology.next(members, PartitionAssignment.assign(topology, sorted(members)), topology.keyspaces());
        }
        return Ring.of(Objects.requireNonNull(topology));
    }

    private static List<Member> sorted(List<Member> members) {
        return members.stream().sorted(Comparator.comparingLong(Member::id)).toList();
    }

    private static SlotMasters masters(Ring ring, int self, int... down) {
        byte[] states = new byte[ring.topology().members().size()];
        for (int each : down) {
            states[each] = ClusterMap.DOWN;
        }
        return SlotMasters.of(ring, states, ring.topology().members().get(self).id());
    }

    /** Of each member, its slots; checks that each slot is somebody's, once. */
    private static List<Integer> slots(Ring ring, SlotMasters masters) {
        int[] slots = new int[ring.topology().members().size()];
        int next = 0;
        for (SlotStretches.Range range : masters.ranges()) {
            assertThat(range.firstSlot()).isEqualTo(next);
            slots[range.master()] += range.size();
            next = range.lastSlot() + 1;
        }
        assertThat(next).isEqualTo(HashSlot.COUNT);
        return Arrays.stream(slots).boxed().toList();
    }

    @Test
    void withTeamsOwnersAreMastersAndTwoFollowersShareTheSlotsOfOneThatIsDown() {
        Ring ring = Ring.of(ring(8, 1024).topology().regrouped().placed());

        assertThat(masters(ring, 0).ranges()).hasSize(8).allMatch(range -> range.master() == ring.topology().owner(range.firstSlot() / 16));
        assertThat(slots(ring, masters(ring, 0, 3))).containsExactly(2048, 2048, 2048, 0, 3072, 3072, 2048, 2048);
    }

    @Test
    void withTeamsClientsStayInTheirDatacenter() {
        Ring ring = Ring.of(ring(8, 1024, "east", "west").topology().regrouped().placed());

        for (int self = 0; self < 8; self++) {
            int here = ring.datacenters().of(self);
            assertThat(masters(ring, self).ranges()).allMatch(range -> ring.datacenters().of(range.master()) == here);
        }
    }

    @Test
    void eachNodeHasOneStretchAndAllAreAsLong() {
        for (int nodes : new int[] {1, 2, 3, 4, 5, 7, 10, 100}) {
            Ring ring = ring(nodes, 1024);
            SlotMasters masters = masters(ring, 0);
            assertThat(masters.ranges()).as("%d nodes", nodes).hasSize(nodes);
            assertThat(slots(ring, masters)).as("%d nodes", nodes)
                    .allMatch(count -> Math.abs(count - (double) HashSlot.COUNT / nodes) <= 1);
        }
    }

    @Test
    void aMasterIsAReplicaOfMoreOfItsSlotsThanChanceWouldHaveIt() {
        for (int nodes : new int[] {3, 4, 5, 6, 8}) {
            Ring ring = ring(nodes, 1024);
            int replicated = 0;
            for (SlotStretches.Range range : masters(ring, 0).ranges()) {
                for (int slot = range.firstSlot(); slot <= range.lastSlot(); slot++) {
                    int[] preference = ring.preferenceOf(slot / 16);
                    replicated += IntStream.range(0, 3).anyMatch(i -> preference[i] == range.master()) ? 1 : 0;
                }
            }
            assertThat(replicated).as("%d nodes", nodes).isGreaterThanOrEqualTo((int) (HashSlot.COUNT * Math.min(1, 3.3 / nodes)));
        }
    }

    @Test
    void othersShareWhatOneThatIsDownHadAndKeepTheirOwn() {
        Ring ring = ring(5, 1024);
        List<SlotStretches.Range> before = masters(ring, 0).ranges();
        SlotMasters after = masters(ring, 0, 2);
        assertThat(slots(ring, after).get(2)).isZero();
        assertThat(slots(ring, after)).filteredOn(count -> count > 0).allMatch(count -> Math.abs(count - HashSlot.COUNT / 4) <= 2);
        for (SlotStretches.Range range : before) {
            if (range.master() != 2) {
                assertThat(after.ranges()).anyMatch(each -> each.master() == range.master()
                        && each.firstSlot() <= range.firstSlot() && each.lastSlot() >= range.lastSlot());
            }
        }
        assertThat(slots(ring, masters(ring, 4, 0, 1, 2, 3))).containsExactly(0, 0, 0, 0, HashSlot.COUNT);
    }

    @Test
    void nodesOfOneDataCenterAgreeAndTellOthersAsReplicas() {
        Ring ring = ring(6, 1024, "a", "b");
        for (int self = 0; self < 6; self++) {
            SlotMasters masters = masters(ring, self);
            List<Integer> slots = slots(ring, masters);
            for (int other = 0; other < 6; other++) {
                boolean isNear = ring.datacenters().of(self) == ring.datacenters().of(other);
                assertThat(slots.get(other) > 0).isEqualTo(isNear);
                assertThat(masters.masterOf(other) == SlotMasters.NOBODY).isEqualTo(isNear);
                if (isNear) {
                    assertThat(masters(ring, other).ranges()).isEqualTo(masters.ranges());
                }
            }
        }
    }

    @Test
    void oneThatIsToGoIsMasterOfNothing() {
        Topology topology = ring(4, 1024).topology();
        long leaving = topology.members().get(1).id();
        Ring ring = Ring.of(topology.next(topology.transition().withDeparture(leaving, 0)));
        assertThat(slots(ring, masters(ring, 0)).get(1)).isZero();
        assertThat(masters(ring, 1).tokensOf(1).count()).isZero();
    }

    @Test
    void theTokensOfAllMastersAreTheWholeRing() {
        Ring ring = ring(3, 1);
        SlotMasters masters = masters(ring, 0, 1);
        long next = 0;
        for (SlotStretches.Range range : masters.ranges()) {
            TokenRanges tokens = masters.tokensOf(range.master());
            int index = tokens.from(next);
            assertThat(tokens.first(index)).isEqualTo(next);
            next = tokens.last(index) + 1;
        }
        assertThat(next).as("behind the last token").isZero();
    }
}
