package io.ringtail.simulation.old;

import static io.ringtail.simulation.old.DistantCluster.ROUND_TRIP_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What crosses the distance between data centers, and how often. */
class DistanceTest {
    private static final int REPEATS = 8;
    private static final String VALUE = "x".repeat(100_000);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "dc1:3,dc2:3|1",
                "dc1:2,dc2:2,dc3:2|1",
                "dc1:2,dc2:2,dc3:1|1",
                "dc1:1,dc2:2|1",
                "dc1:3,dc2:2|0",
                "dc1:3,dc2:1|0",
                "dc1:2,dc2:1|0"
            })
    void aStrictWriteCrossesOnce(String layout, int fromHome) {
        try (DistantCluster cluster = new DistantCluster(layout, "dc1")) {
            for (String commands : List.of("SET k v", "INCR n", "MULTI;INCR {t}a;SET {t}b v;HINCRBY {t}c f 1;EXEC")) {
                for (int node : cluster.members.indexes()) {
                    boolean isHome = cluster.members.datacenterOf(node).equals("dc1");
                    assertThat(roundTrips(cluster, node, commands))
                            .as("%s at n%d", commands, node)
                            .isEqualTo(isHome ? fromHome : fromHome + 1);
                }
            }
            long before = cluster.world.network().farBytes();
            roundTrips(cluster, 0, "SET k " + VALUE);
            cluster.members.pass(2 * ROUND_TRIP_MILLIS);
            double copies = (double) (cluster.world.network().farBytes() - before) / REPEATS / VALUE.length();
            int others = cluster.steps.names().size() - 1;
            assertThat(copies).isBetween((double) others, others + 0.3);
        }
    }

    /** Each repetition follows the last one at once, so a lock that outlasts its reply counts too. */
    private static long roundTrips(DistantCluster cluster, int node, String commands) {
        long fromMillis = cluster.members.nowMillis();
        for (int i = 0; i < REPEATS; i++) {
            assertThat(Requester.isOfTrouble(cluster.ask(node, commands.split(";", -1))))
                    .isFalse();
        }
        return Math.round((double) (cluster.members.nowMillis() - fromMillis) / REPEATS / ROUND_TRIP_MILLIS);
    }

    @Test
    void aNewDatacenterIsFilledWithOneCopy() {
        try (DistantCluster cluster = new DistantCluster("dc1:3", List.of("\"\""))) {
            int keys = 100;
            IntStream.range(0, keys).forEach(i -> cluster.ask(0, "SET k" + i + " " + VALUE));
            cluster.steps.add("dc2");
            cluster.steps.join("dc2", 3);
            cluster.members.awaitCalm();

            assertThat((double) cluster.world.network().farBytes() / keys / VALUE.length())
                    .isBetween(1.0, 1.3);
            assertThat(cluster.members.running())
                    .allSatisfy(node -> assertThat(node.contents().size()).isEqualTo(keys));
        }
    }

    @Test
    void aSilentDelegateIsBypassed() {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2", "dc1")) {
            cluster.world.network().lose((_, _, type) -> type == MessageType.DELEGATE.code());

            assertThat(cluster.ask(0, "INCR n")).isEqualTo("1");
        }
    }

    @Test
    void aDelegateStoresNothingThatLacksItsMajority() {
        assertThat(isStoredWithHalfOfTheVotes()).isFalse();
        assertThat(isStoredWithHalfOfTheVotes(Flaw.DELEGATE_COMMITS_EARLY)).isTrue();
    }

    private static boolean isStoredWithHalfOfTheVotes(Flaw... flaws) {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2", "dc1", flaws)) {
            cluster.world.network().lose((_, _, type) -> type == MessageType.PROPOSE.code());
            cluster.send(0, 0, "INCR n", _ -> {});
            cluster.members.pass(2 * ROUND_TRIP_MILLIS);
            return cluster.members.running().stream()
                    .anyMatch(node -> !node.contents().isEmpty());
        }
    }

    @Test
    void aPlainWriteIsNotAcknowledgedBeneathAnEarlierWeakOne() {
        assertThat(setAfterWeakWrite()).isEqualTo("OK, and then strict");
        assertThat(setAfterWeakWrite(Flaw.BLIND_WRITE_UNCONFIRMED)).isEqualTo("OK, and then weak");
    }

    @Test
    void withoutAHomeACommandInACutOverwritesNoWeakWriteThatItMustMeet() {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2", "\"\"")) {
            int leader = cluster.leaderOf("n");
            SimulatedNode far = cluster.members.node(3 - leader);
            cluster.world.network().lose((from, to, _) -> from.index() / 2 != to.index() / 2);
            assertThat(cluster.ask(far, "LOCAL_QUORUM", "SET n 100")).isEqualTo("OK");
            cluster.members.pass(5);
            cluster.ask(leader, "INCR n");
            cluster.world.network().lose((_, _, _) -> false);
            cluster.members.awaitCalm();

            assertThat(cluster.ask(leader, "GET n")).isIn("100", "101");
        }
    }

    @Test
    void aCommandThatHasMissedAWeakWriteRunsAgain() {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2", "dc1")) {
            cluster.ask(cluster.members.node(3), "LOCAL_QUORUM", "SET n 10");

            assertThat(cluster.ask(0, "INCR n")).isEqualTo("11");
        }
    }

    @Test
    void anEntryThatACandidateKnowsIsNotTakenBack() {
        assertThat(incrementThatIsToldBeforeItsRetraction()).startsWith("TIMEOUT");
        assertThat(incrementThatIsToldBeforeItsRetraction(Flaw.TOLD_ENTRY_RETRACTED))
                .isEqualTo("11");
    }

    @Test
    void anEntryThatASilentDelegateMayHaveCommittedIsNotTakenBack() {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2", "dc1")) {
            List<SimulatedMachine> machines = List.copyOf(cluster.world.machines());
            List<MessageType> sent = new ArrayList<>();
            cluster.world.network().lose((_, _, type) -> {
                if (type == MessageType.DELEGATE.code()) {
                    machines.subList(2, 4)
                            .forEach(far -> machines.subList(0, 2)
                                    .forEach(near -> cluster.world.network().cut(far, near, true)));
                }
                Stream.of(MessageType.COMMIT, MessageType.RETRACT)
                        .filter(each -> each.code() == type)
                        .forEach(sent::add);
                return false;
            });

            assertThat(cluster.ask(0, "INCR n")).startsWith("TIMEOUT");
            cluster.members.pass(1_000);

            assertThat(sent).containsOnly(MessageType.COMMIT);
        }
    }

    private static String incrementThatIsToldBeforeItsRetraction(Flaw... flaws) {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2", "dc1", flaws)) {
            cluster.world.network().lose((_, to, type) -> {
                if (type == MessageType.RETRACT.code()) {
                    Leadership holder = cluster.members.node(to.index()).leadership();
                    holder.log.tell(Set.copyOf(holder.local.shards().allStrict()), new MessageWriter());
                }
                return false;
            });
            cluster.ask(cluster.members.node(3), "LOCAL_QUORUM", "SET n 10");
            return cluster.ask(0, "INCR n");
        }
    }

    private static String setAfterWeakWrite(Flaw... flaws) {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2", "dc1", flaws)) {
            SimulatedNode far = cluster.members.node(3);
            far.leadership().local.clock.observe(HybridLogicalClock.lastOf(cluster.members.nowMillis() + 500));
            assertThat(cluster.ask(far, "LOCAL_QUORUM", "SET k weak")).isEqualTo("OK");
            return cluster.ask(0, "SET k strict") + ", and then " + cluster.ask(0, "GET k");
        }
    }
}
