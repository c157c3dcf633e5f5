package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.engine.record.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Reads at a node that does not hold their keys. */
final class ForeignReadsTest {
    private static final int NODES = 7;

    private static final Map<String, String> READ_BY_WRITE = Map.of(
            "SET {k}s v", "GET {k}s",
            "SET {k}t w", "MGET {k}t {k}none",
            "HSET {k}h f 1", "HGETALL {k}h",
            "RPUSH {k}l a b c d e f g h i j k l m n o p", "LRANGE {k}l 0 -1",
            "ZADD {k}z 1 a 2 b", "ZRANGE {k}z 0 -1 WITHSCORES",
            "XADD {k}x 1-1 f v", "XREAD STREAMS {k}x 0",
            "SADD {k}m a", "GET {k}m");

    private final List<MessageType> requests = new ArrayList<>();

    private static Stage synced(Stage stage) {
        stage.awaitSync();
        return stage;
    }

    /** The leader comes first. */
    private static List<Integer> replicas(Stage stage, String key) {
        Key encoded = new Key().set(0, key.getBytes(StandardCharsets.UTF_8));
        return stage.node(0).leadership().local.shards().seat(encoded).candidates().stream()
                .map(id -> first(node -> stage.memberId(node) == id))
                .toList();
    }

    private static int first(IntPredicate isWanted) {
        return IntStream.range(0, 1000).filter(isWanted).findFirst().orElseThrow();
    }

    private static int stranger(Stage stage, String key) {
        return first(node -> !replicas(stage, key).contains(node));
    }

    private void recordRequests(Stage stage) {
        Set<MessageType> ofReads =
                EnumSet.of(MessageType.JOBS, MessageType.READ, MessageType.SCAN, MessageType.PROPOSE);
        requests.clear();
        stage.lose((_, _, type) -> {
            if (ofReads.contains(type)) {
                requests.add(type);
            }
            return false;
        });
    }

    @Test
    void aReadOfAnyTypeTakesOneHopAndNoLock() {
        try (Stage stage = synced(new Stage(Set.of(), 4))) {
            int stranger = stranger(stage, "k");
            new TreeMap<>(READ_BY_WRITE).forEach((write, read) -> {
                String behindWrite = stage.ask(stranger, write + ";" + read);
                stage.awaitSync();
                assertThat(stage.ask(replicas(stage, "k").getFirst(), read)).isEqualTo(behindWrite);

                recordRequests(stage);
                assertThat(stage.ask(stranger, read)).isEqualTo(behindWrite);
                assertThat(requests).as(read).containsOnly(MessageType.JOBS);
            });
        }
    }

    @Test
    void aLeaderThatIsSilentOrWithoutItsFollowersHoldsUpNoRead() {
        try (Stage stage = synced(new Stage(Set.of(), 4))) {
            int stranger = stranger(stage, "k");
            List<Integer> team = replicas(stage, "k");
            assertThat(stage.ask(stranger, "SET k v")).isEqualTo("OK");
            stage.awaitSync();

            stage.pause(team.getFirst(), 400);
            assertAnsweredSoon(stage, stranger);
            stage.pass(1000);
            team.subList(1, 3).forEach(follower -> stage.cut(team.getFirst(), follower, true));
            assertAnsweredSoon(stage, stranger);
        }
    }

    @Test
    void aFollowerThatMissesProposalsDoesNotWaitForItsLeader() {
        try (Stage stage = synced(new Stage(Set.of()))) {
            List<Integer> team = replicas(stage, "k");
            stage.cut(team.getFirst(), team.getLast(), true);
            assertThat(stage.ask(team.getFirst(), "SET k v")).isEqualTo("OK");
            assertAnsweredSoon(stage, team.getLast());
        }
    }

    @Test
    void aLeaderWithAPaceSharesItsReadsAndLosesNoWrite() {
        try (Stage stage = synced(new Stage(Set.of(), NODES))) {
            List<Integer> team = replicas(stage, "k");
            List<Integer> strangers = IntStream.range(0, NODES)
                    .filter(node -> !team.contains(node))
                    .boxed()
                    .toList();
            assertThat(stage.ask(0, "SET {k}read v")).isEqualTo("OK");
            List<CompletableFuture<String>> counts = new ArrayList<>();
            List<CompletableFuture<String>> reads = new ArrayList<>();

            int[] ofFollowers = {0};
            stage.lose((_, to, type) -> {
                ofFollowers[0] += type == MessageType.JOBS && team.indexOf(to) > 0 ? 1 : 0;
                return false;
            });
            for (int i = 0; i < 1000; i++) {
                int node = strangers.get(i % strangers.size());
                if (i % 25 == 0) {
                    counts.add(stage.send(node, "INCR k"));
                } else {
                    reads.add(stage.send(node, "GET {k}read"));
                }
                stage.pass(1);
            }
            stage.pass(1000);
            assertThat(stage.ask(strangers.getFirst(), "INFO everything")).containsPattern("bundles_delayed:[1-9]");
            assertThat(ofFollowers[0]).isGreaterThan(reads.size() / 4);
            assertThat(reads).allMatch(reply -> reply.getNow("").equals("v"));
            assertThat(counts.stream()
                            .map(reply -> Integer.parseInt(reply.getNow("0")))
                            .sorted()
                            .toList())
                    .isEqualTo(IntStream.rangeClosed(1, counts.size()).boxed().toList());
        }
    }

    /** In the leader's group, behind the read, the outcome of the write would stay unknown. */
    @Test
    void aPlainWriteBehindAForwardedReadOutlivesItsLeader() {
        try (Stage stage = synced(new Stage(Set.of(), 4))) {
            int stranger = stranger(stage, "k");
            int leader = replicas(stage, "k").getFirst();
            stage.cut(stranger, leader, true);
            CompletableFuture<String> reply = stage.send(stranger, "GET k;SET k v");
            stage.pass(100);
            stage.crash(leader, 60_000);
            stage.passUntil(reply::isDone);

            assertThat(reply).isCompletedWithValue("OK");
            assertThat(stage.ask(stranger, "GET k")).isEqualTo("v");
        }
    }

    private static void assertAnsweredSoon(Stage stage, int node) {
        for (int i = 0; i < 3; i++) {
            CompletableFuture<String> reply = stage.send(node, "GET k");
            stage.pass(100);
            assertThat(reply).isCompletedWithValue("v");
        }
    }

    @Test
    void olderReplicasAreAskedForTheirRecords() {
        int older = ProtocolVersion.FORWARDED_READS - 1;
        try (Stage stage = synced(new Stage(Set.of(), List.of(older, older, older, ProtocolVersion.NEWEST)))) {
            String key = "k" + first(number -> !replicas(stage, "k" + number).contains(3));
            assertThat(stage.ask(3, "INCR " + key + ";GET " + key)).isEqualTo("1");
            stage.awaitSync();

            recordRequests(stage);
            assertThat(stage.ask(3, "GET " + key)).isEqualTo("1");
            assertThat(requests).containsOnly(MessageType.READ);
        }
    }

    @Test
    void keysOfSeveralSlotsAreReadOnceUnlessOneHasJustChanged() {
        try (Stage stage = synced(new Stage(Set.of(), NODES))) {
            List<Integer> ofX = replicas(stage, "x");
            String y = "y" + first(number -> Collections.disjoint(ofX, replicas(stage, "y" + number)));
            List<Integer> ofY = replicas(stage, y);
            int stranger = first(node -> !ofX.contains(node) && !ofY.contains(node));
            String read = "MGET x " + y;

            for (int reader : List.of(stranger, ofX.getLast())) {
                assertThat(stage.ask(reader, "MSET x old " + y + " old")).isEqualTo("OK");
                stage.awaitSync();
                // These reads bring ticks of all replicas.
                for (int i = 0; i < 20; i++) {
                    assertThat(stage.ask(reader, read)).contains("old");
                }
                recordRequests(stage);
                assertThat(stage.ask(reader, read)).contains("old");
                assertThat(requests).containsOnly(MessageType.READ).hasSize(reader == stranger ? 4 : 2);

                // The first key is read before both writes, and the second after them. No hedge comes between.
                ofY.forEach(replica -> stage.cut(reader, replica, true));
                CompletableFuture<String> overlapping = stage.send(reader, read);
                stage.pass(2);
                assertThat(stage.ask(ofX.getFirst(), "SET x new")).isEqualTo("OK");
                assertThat(stage.ask(ofY.getFirst(), "SET " + y + " new")).isEqualTo("OK");
                stage.pass(1);
                ofY.forEach(replica -> stage.cut(reader, replica, false));
                stage.passUntil(overlapping::isDone);
                assertThat(overlapping.join()).contains("new").doesNotContain("old");
            }
        }
    }
}
