package io.ringtail.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.transport.Calls;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which members can decide the next epoch. */
class ElectorateTest {
    /** Members 1 to {@code count}, of which the first ones own partitions. */
    private static Topology of(int count, int owning, Transition transition) {
        List<Member> members = LongStream.rangeClosed(1, count)
                .mapToObj(id -> new Member(id, "h" + id, 1, 1, 1, ""))
                .toList();
        int[] owners = IntStream.range(0, 512).map(each -> each % owning).toArray();
        return new Topology(1, "c", 1, members, owners, List.of(Keyspace.DEFAULT), transition);
    }

    private static boolean isQuorum(Topology topology, long... ids) {
        return topology.electorate().isQuorum(id -> LongStream.of(ids).anyMatch(each -> each == id));
    }

    @Test
    void twoOfThreeNeedNoMarkBesideASuccessorOrAJoinerOrALeaver() {
        Transition replacing = Transition.NONE.withDeparture(3, 4);
        for (Topology topology : List.of(
                of(4, 3, replacing),
                of(4, 4, replacing),
                of(4, 3, Transition.NONE),
                of(4, 4, Transition.NONE.withDeparture(4, 0)))) {
            assertThat(topology.electorate().needsMark()).isFalse();
            assertThat(isQuorum(topology, 1, 2)).isTrue();
            assertThat(isQuorum(topology, 3, 4)).isFalse();
        }
        assertThat(isQuorum(of(4, 4, Transition.NONE), 1, 2)).isFalse();
    }

    @Test
    void withTheMarkNoNumberOfNewcomersCounts() {
        Topology topology = of(7, 3, Transition.NONE);
        assertThat(topology.electorate().needsMark()).isTrue();
        assertThat(isQuorum(topology, 1, 2)).isFalse();
        assertThat(isQuorum(topology.withOnlyOwnersVoting(true), 1, 2)).isTrue();
        assertThat(isQuorum(topology.withOnlyOwnersVoting(true), 3, 4, 5, 6, 7)).isFalse();
    }

    @Test
    void noQuorumLeavesRoomForAnotherOrForTheMajorityOfAnOlderProposer() {
        long seed = Long.getLong("ringtail.seed", 1);
        Random random = new Random(seed);
        for (int round = 0; round < 500; round++) {
            int count = 1 + random.nextInt(7);
            Transition transition = Transition.NONE;
            for (int id = 1; id <= count; id++) {
                int successor = random.nextInt(count + 1);
                if (random.nextInt(3) == 0 && successor != id) {
                    transition = transition.withDeparture(id, successor);
                }
            }
            Topology topology =
                    of(count, 1 + random.nextInt(count), transition).withOnlyOwnersVoting(random.nextBoolean());
            Electorate electorate = topology.electorate();
            assertThat(electorate.isQuorum(_ -> true)).as("seed %d", seed).isTrue();
            for (int bits = 0; bits < 1 << count; bits++) {
                int set = bits;
                boolean restDecides = electorate.isQuorum(id -> (set >> (id - 1) & 1) == 0)
                        || (TopologyCodec.versionOf(topology) < 13 && 2 * (count - Integer.bitCount(set)) > count);
                assertThat(restDecides && electorate.isQuorum(id -> (set >> (id - 1) & 1) == 1))
                        .as("seed %d, round %d", seed, round)
                        .isFalse();
            }
        }
    }

    @Test
    void theMarkAndLargeStepsTravelInVersion13() {
        List<Transition.Move> moves = IntStream.range(0, 257)
                .mapToObj(each -> new Transition.Move(each, 4))
                .toList();
        for (Topology topology : List.of(
                of(5, 3, Transition.NONE).withOnlyOwnersVoting(true), of(4, 3, Transition.NONE.withMoves(moves)))) {
            assertThat(TopologyCodec.versionOf(topology)).isEqualTo(13);
            MessageWriter out = Calls.begin(new MessageWriter(), MessageType.DECIDED);
            TopologyCodec.write(out, topology);
            MessageReader in = new MessageReader();
            in.begin(out.bytes(), 0, out.size());
            in.readLong();
            assertThat(TopologyCodec.read(in)).isEqualTo(topology);
            in.finish();
        }
    }
}
