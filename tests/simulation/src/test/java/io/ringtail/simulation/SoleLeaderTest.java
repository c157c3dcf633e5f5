package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.simulation.scale.GrownCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When one member leads a whole cluster, and how it commits the writes of several slots. */
class SoleLeaderTest {

    /** Returns the index of the leader. */
    private static int gather(Stage stage) {
        stage.awaitSync();
        assertThat(stage.bringAboutSoleLeader()).isTrue();
        stage.awaitSync();
        long leaderId = stage.node(0).leadership().routes().soleLeaderId();
        return IntStream.range(0, 3)
                .filter(node -> stage.memberId(node) == leaderId)
                .findFirst()
                .orElseThrow();
    }

    /** Counts the requests between nodes from now on. */
    private static List<MessageType> record(Stage stage) {
        List<MessageType> sent = new ArrayList<>();
        stage.lose((_, _, type) -> !sent.add(type));
        return sent;
    }

    @Test
    void plainClientsBringAboutASoleLeaderUntilTheyRest() {
        try (Stage stage = new Stage(Set.of())) {
            assertThat(stage.node(0).leadership().routes().soleLeaderId()).isZero();
            int leader = gather(stage);
            assertThat(stage.keysLedBy(leader)).hasSize(40);

            stage.pass(33_000);
            for (int node = 0; node < 3; node++) {
                assertThat(stage.node(node).leadership().local.isAtRest()).isTrue();
            }
        }
    }

    @Test
    void fourMembersAndOlderMembersHaveNoSoleLeader() {
        try (Stage stage = new Stage(Set.of(), 4)) {
            assertThat(stage.bringAboutSoleLeader()).isFalse();
        }
        int older = ProtocolVersion.SOLE_LEADER - 1;
        try (Stage stage = new Stage(Set.of(), List.of(older, ProtocolVersion.NEWEST, ProtocolVersion.NEWEST))) {
            assertThat(stage.bringAboutSoleLeader()).isFalse();
        }
    }

    @Test
    void aSoleLeaderThatIsStrainedSpreadsTheShardsAgain() {
        try (GrownCluster cluster = new GrownCluster()) {
            cluster.growTo(3);
            BooleanSupplier isSole = () -> cluster.node(0).leadership().routes().soleLeaderId() != 0;
            assertThat(loadUntil(cluster, 1, isSole)).isTrue();
            assertThat(loadUntil(cluster, 100, () -> !isSole.getAsBoolean())).isTrue();
            assertThat(loadUntil(cluster, 1, isSole)).as("while it rests").isFalse();
        }
    }

    /** For six seconds at most. */
    private static boolean loadUntil(GrownCluster cluster, int clientsEach, BooleanSupplier condition) {
        AtomicInteger key = new AtomicInteger();
        for (long end = cluster.nowMillis() + 6000; cluster.nowMillis() < end && !condition.getAsBoolean(); ) {
            var _ = cluster.load(
                    clientsEach, 30 * clientsEach, 1, _ -> List.of(List.of("INCR", "k" + key.incrementAndGet() % 999)));
        }
        return condition.getAsBoolean();
    }

    @Test
    void aPipelineOverTwoSlotsIsOneProposalAndBorrowsNothing() {
        try (Stage stage = new Stage(Set.of())) {
            int follower = (gather(stage) + 1) % 3;
            List<MessageType> sent = record(stage);

            assertThat(stage.ask(follower, "LPUSH from x;RPOPLPUSH from to;RPOP to"))
                    .isEqualTo("x");
            stage.pass(10);

            assertThat(sent).filteredOn(MessageType.PROPOSE::equals).hasSize(2);
            assertThat(sent).doesNotContain(MessageType.LOCK, MessageType.CONFIRM, MessageType.READ);
        }
    }

    @Test
    void followersHaveTheirReadsConfirmedByTheSoleLeader() {
        try (Stage stage = new Stage(Set.of())) {
            int leader = gather(stage);
            List<Integer> asked = new ArrayList<>();
            // All links are about equally fast then, and no member is too new to be read from.
            stage.slowLinks(5);
            for (int i = 0; i < 120; i++) {
                assertThat(stage.ask(i % 3, "EXISTS key")).isEqualTo("0");
                stage.pass(100);
            }
            stage.lose((from, to, type) -> type == MessageType.CONFIRM && from != leader && !asked.add(to));

            for (int i = 0; i < 30; i++) {
                assertThat(stage.ask(i % 3, "EXISTS key")).isEqualTo("0");
            }

            // The other follower is asked too if the leader is late.
            assertThat(asked)
                    .hasSizeLessThan(24)
                    .filteredOn(node -> node == leader)
                    .hasSize(20);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void transfersAmongFewKeysAllEndAndKeepTheSum(int loops) {
        long seed = 7 + loops;
        System.out.println("seed " + seed);
        SplittableRandom random = new SplittableRandom(seed);
        try (Stage stage = Stage.withKeyspace(Keyspace.DEFAULT, 3, loops)) {
            int ignored = gather(stage);
            List<MessageType> sent = record(stage);
            int[] balances = new int[6];
            List<CompletableFuture<String>> replies = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                int from = random.nextInt(balances.length);
                int to = random.nextInt(balances.length);
                balances[from] -= i;
                balances[to] += i;
                replies.add(stage.send(
                        i % 3, Requests.transaction("DECRBY a" + from + " " + i, "INCRBY a" + to + " " + i)));
                stage.pass(i % 10 / 9);
            }
            stage.passUntil(() -> replies.stream().allMatch(CompletableFuture::isDone));

            assertThat(sent).doesNotContain(MessageType.LOCK);
            for (int i = 0; i < balances.length; i++) {
                assertThat(stage.ask(i % 3, "GET a" + i)).isEqualTo(Integer.toString(balances[i]));
            }
        }
    }

    @Test
    void aStoreInChunksLeavesTheSlotOfItsSourceInSync() {
        try (Stage stage = new Stage(Set.of())) {
            int leader = gather(stage);
            for (int i = 0; i < 12; i++) {
                assertThat(stage.ask(leader, "SADD source m" + i)).isEqualTo("1");
            }
            stage.awaitSync();
            stage.holdUpComparisons(true);

            assertThat(stage.ask(leader, "SUNIONSTORE copy source")).isEqualTo("12");
            stage.pass(100);

            assertThat(stage.ask(leader, "RT.TRACE SADD source m0")).contains("read here");
        }
    }

    @Test
    void aBlockedClientIsServedBeforeTheNextCommandOnAFurtherSlot() {
        try (Stage stage = new Stage(Set.of())) {
            int leader = gather(stage);
            CompletableFuture<String> blocked = stage.send(leader, "BLPOP to 0");
            stage.pass(100);

            assertThat(stage.ask(leader, "RPOPLPUSH from to;LPUSH to x;LREM to 0 x"))
                    .isEqualTo("0");

            stage.passUntil(blocked::isDone);
            assertThat(blocked.join()).contains("x");
        }
    }

    @Test
    void theLossOfAFollowerMovesNoLeader() {
        try (Stage stage = new Stage(Set.of())) {
            int leader = gather(stage);
            List<MessageType> sent = record(stage);

            stage.crash((leader + 1) % 3, 60_000);
            stage.pass(5000);

            assertThat(stage.ask((leader + 2) % 3, "MSETNX a 1 b 2")).isEqualTo("1");
            assertThat(sent).doesNotContain(MessageType.ELECT);
        }
    }

    @Test
    void theFollowersOfALostSoleLeaderHaveAllOfItsLastWrite() {
        try (Stage stage = new Stage(Set.of())) {
            int leader = gather(stage);
            int first = (leader + 1) % 3;
            int second = (leader + 2) % 3;
            stage.cut(leader, second, true);

            assertThat(stage.ask(first, "MSETNX a 1 b 2 c 3 d 4 e 5")).isEqualTo("1");
            stage.crash(leader, 60_000);
            stage.pass(1500);

            assertThat(stage.insist(second, "MSETNX e 0 f 0")).isEqualTo("0");
            assertThat(stage.insist(second, "EXISTS a b c d e f")).isEqualTo("5");
        }
    }
}
