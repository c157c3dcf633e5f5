package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.topology.ConflictPolicy;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.engine.record.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of all nodes count in a sloppy keyspace while its primaries change. No number comes twice, and no error. */
final class OnePrimaryTest {
    private static final int KEYS = 6;
    private static final int FIRST_CLIENT = 1000;
    private static final long PAUSE_NANOS = 8_000_000;

    /** With slow links, a few commands keep the locks busy. */
    private static final long LINK_MILLIS = 10;

    private static final String SCRIPT = "EVAL return(redis.call('INCR',KEYS[2])) 2 other%s %s";

    private final List<String> mistakes = new ArrayList<>();
    private final Set<String> numbers = new HashSet<>();
    private final Set<Integer> counting = new HashSet<>();
    private Stage stage;
    private int clientsAtWork;

    private void begin(String replication, int nodes) {
        ConsistencyLevel level = ConsistencyLevel.QUORUM;
        Keyspace sloppy = new Keyspace("", Replication.parse(replication), level, level, true, ConflictPolicy.LWW);
        stage = Stage.withKeyspace(sloppy, nodes, 2);
        stage.slowLinks(LINK_MILLIS);
    }

    @AfterEach
    void close() {
        stage.close();
    }

    /** One of a node's clients counts by a script, which borrows its locks. */
    private void countAt(int node) {
        counting.add(node);
        for (int i = 0; i < KEYS; i++) {
            String key = "key" + i;
            clientsAtWork++;
            count(
                    node,
                    stage.node(node).entrance(FIRST_CLIENT + node + i),
                    key,
                    i == node ? SCRIPT.formatted(key, key) : "INCR " + key);
        }
    }

    private void count(int node, Entrance entrance, String key, String request) {
        if (!counting.contains(node)) {
            clientsAtWork--;
            return;
        }
        Runnable ask = () -> entrance.ask(ConsistencyLevel.QUORUM, Requests.parse(request), reply -> {
            String number = Result.text(reply);
            if (!number.matches("\\d+") || !numbers.add(key + " " + number)) {
                mistakes.add("n" + node + ": " + request + " -> " + number);
            }
            count(node, entrance, key, request);
        });
        entrance.loop().arrive(PAUSE_NANOS, ask);
    }

    private void stopCounting() {
        counting.clear();
        stage.passUntil(() -> clientsAtWork == 0);
        assertThat(numbers).hasSizeGreaterThan(KEYS);
    }

    private void assertAllHasCounted() {
        stopCounting();
        assertThat(mistakes).isEmpty();
        assertThat(IntStream.range(0, KEYS)
                        .map(i -> Integer.parseInt(stage.ask(0, "GET key" + i)))
                        .sum())
                .isEqualTo(numbers.size());
    }

    private void awaitRest() {
        for (int i = 0;
                !stage.node(0).isSettled() || !stage.node(0).leadership().local.isAtRest();
                i++) {
            assertThat(i).as("steps until nothing moves").isLessThan(600);
            stage.pass(50);
        }
        stage.pass(50);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"3|3", "1|3", "a:1,b:1|4"})
    void noIncrementIsLostWhileMembersJoinAndLeave(String replication, int nodes) {
        begin(replication, nodes);
        IntStream.range(0, nodes).forEach(this::countAt);
        stage.pass(50);

        stage.join();
        stage.slowLinks(LINK_MILLIS);
        stage.passUntil(() -> stage.node(nodes).isReady() && stage.node(nodes).reachesAll());
        countAt(nodes);
        awaitRest();
        counting.remove(1);
        stage.node(0).sendAway(stage.memberId(1));
        stage.passUntil(() -> !stage.node(0).knows(stage.memberId(1)));
        awaitRest();

        assertAllHasCounted();
    }

    @Test
    void noIncrementIsLostWhileTheLeadMovesAndIsHandedBack() {
        begin("3", 4);
        IntStream.range(0, 4).forEach(this::countAt);

        for (int node = 0; node < 4; node++) {
            takeLeadFrom(node);
            stage.pass(300);
            stage.node(node).leadership().warmsUp(false);
            awaitRest();
        }

        assertAllHasCounted();
    }

    private void takeLeadFrom(int node) {
        stage.node(node).leadership().warmsUp(true);
        stage.passUntil(() ->
                stage.node(0).leadership().routes().of(stage.memberId(node)).isEmpty());
    }

    private int leaderOf(String name) {
        Key key = new Key().set(0, name.getBytes(StandardCharsets.UTF_8));
        return IntStream.range(0, 3)
                .filter(node ->
                        stage.node(node).leadership().local.shards().of(key).term() != 0)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScriptThatOutlastsTheLeadRunsAgain(boolean borrows) {
        begin("3", 3);
        int leader = leaderOf("key");
        Set<String> keys = new TreeSet<>(borrows ? Set.of("key", "other") : Set.of("key"));
        CompletableFuture<String> script = stage.send(leader, Requests.longScript(keys, List.of("INCR key"), 2000));
        stage.pass(50);
        CompletableFuture<String> behind = stage.send(leader, "INCR key");

        takeLeadFrom(leader);
        assertThat(stage.ask((leader + 1) % 3, "INCR key")).isEqualTo("1");
        stage.passUntil(() -> script.isDone() && behind.isDone());

        assertThat(stage.ask(0, "GET key"))
                .as("after %s and %s", script.join(), behind.join())
                .isEqualTo("3");
    }

    @Test
    void aNodeWithoutAMajorityWaitsForNoElection() {
        begin("3", 3);
        stage.crash(1, 60_000);
        stage.crash(2, 60_000);
        stage.pass(100);

        countAt(0);
        stage.pass(100);

        assertThat(numbers).hasSizeGreaterThan(2 * KEYS);
        assertAllHasCounted();
    }

    @Test
    void anElectionThatNeverEndsFailsNoCommand() {
        begin("3", 3);
        IntStream.range(0, 3).forEach(this::countAt);
        stage.holdUpElections(true);

        takeLeadFrom(leaderOf("key0"));
        stage.pass(100);

        assertAllHasCounted();
    }

    /** With two data centers, a node is a primary as soon as it is reached. */
    @Test
    void aStartingNodeGivesNoRefusalToTheClientsOfOthers() {
        begin("a:1,b:1", 2);
        stage.crash(0, 200);
        stage.pass(190);

        countAt(1);
        // Gossip tells a node the cluster's time.
        stage.lose((_, _, type) -> type == MessageType.GOSSIP);
        stage.passUntil(stage.node(1)::reachesAll);
        stage.pass(200);
        stage.lose((_, _, _) -> false);
        stage.pass(500);

        stopCounting();
        assertThat(mistakes).as("errors").allMatch(mistake -> mistake.matches(".* -> \\d+"));
    }
}
