package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.ConflictPolicy;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Five nodes are cut into two and three. With four replicas, both sides hold each key and one node does not. */
final class HyperLogLogsInCutTest {
    private static final int NODES = 5;
    private static final int LEFT = 0;
    private static final int RIGHT = 2;

    private Stage stage;

    private void start(ConflictPolicy policy) {
        ConsistencyLevel level = ConsistencyLevel.QUORUM;
        stage = Stage.withKeyspace(new Keyspace("", Replication.of(4), level, level, true, policy), NODES, 1);
    }

    @AfterEach
    void close() {
        stage.close();
    }

    private void cut(boolean isCut) {
        stage.pass(100);
        cutAtOnce(isCut);
        stage.pass(10_000);
    }

    private void cutAtOnce(boolean isCut) {
        for (int left = LEFT; left < RIGHT; left++) {
            for (int right = RIGHT; right < NODES; right++) {
                stage.cut(left, right, isCut);
                stage.cut(right, left, isCut);
            }
        }
    }

    private void run(int node, String... commands) {
        for (String command : commands) {
            assertThat(stage.ask(node, command)).as(command).isIn("1", "OK");
            stage.pass(50);
        }
    }

    private static String elements(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> " " + prefix + i).collect(Collectors.joining());
    }

    private void assertCount(String keys, int count) {
        for (int node = 0; node < NODES; node++) {
            assertThat(stage.ask(node, "PFCOUNT " + keys))
                    .as("%s at node %d", keys, node)
                    .isEqualTo("" + count);
        }
    }

    @ParameterizedTest
    @EnumSource
    void additionsOfBothSidesCount(ConflictPolicy policy) {
        start(policy);
        run(LEFT, "PFADD sparse old", "PFADD dense old", "PFDEBUG TODENSE dense", "PFADD reused old", "DEL reused");
        run(LEFT, "PFADD expired old", "PEXPIRE expired 10");
        cut(true);
        for (int side : new int[] {LEFT, RIGHT}) {
            for (String key : new String[] {"sparse", "dense", "new", "reused", "expired"}) {
                run(side, "PFADD " + key + elements("side" + side, 20));
            }
            run(side, "PFMERGE {new}merged new");
        }
        cut(false);

        assertCount("sparse", 41);
        assertCount("dense", 41);
        assertCount("new", 40);
        assertCount("reused", 40);
        assertCount("expired", 40);
        assertCount("{new}merged", 40);
        assertCount("new sparse", 41);
        assertThat(stage.ask(RIGHT, "PFADD sparse side00")).isEqualTo("0");
        run(LEFT, "PFADD sparse more", "PFADD dense more", "PFMERGE new", "RENAME new {new}renamed");
        assertCount("sparse", 42);
        assertCount("dense", 42);
        assertCount("{new}renamed", 40);
    }

    @ParameterizedTest
    @EnumSource
    void expiriesOnBothSidesKeepTheUnion(ConflictPolicy policy) {
        start(policy);
        run(LEFT, "PFADD visitors old", "PFADD kept old", "EXPIRE kept 1000");
        cut(true);
        for (int side : new int[] {LEFT, RIGHT}) {
            run(
                    side,
                    "PFADD visitors a" + side,
                    "EXPIRE visitors 100",
                    "PFADD visitors b" + side,
                    "EXPIRE visitors 40",
                    "PFADD kept a" + side);
        }
        cut(false);
        assertCount("visitors", 5);
        run(LEFT, "PERSIST kept", "PFADD kept more", "PFADD visitors more");
        assertThat(stage.ask(RIGHT, "TTL kept")).isEqualTo("-1");
        assertCount("kept", 4);
        assertCount("visitors", 6);
        stage.pass(40_000);
        assertCount("visitors", 0);
        run(RIGHT, "PFADD visitors anew");
        assertCount("visitors", 1);
    }

    @ParameterizedTest
    @EnumSource
    void laterWritesReplaceAllSiblings(ConflictPolicy policy) {
        start(policy);
        run(LEFT, "PFADD deleted old", "FLUSHALL");
        cut(true);
        for (String key : new String[] {"deleted", "set", "expired"}) {
            run(LEFT, "PFADD " + key + " a");
            run(RIGHT, "PFADD " + key + " b");
        }
        run(LEFT, "PFADD text a", "SET counter text", "PFADD short a", "PEXPIRE short 10");
        run(RIGHT, "SET text later", "PFADD counter b", "PFADD short b");
        cut(false);
        assertCount("deleted", 2);
        run(LEFT, "DEL deleted", "PFADD deleted c", "SET set text", "PEXPIRE expired 10");

        assertCount("deleted", 1);
        assertCount("expired", 0);
        assertCount("counter", 1);
        assertCount("short", 1);
        assertThat(stage.ask(RIGHT, "PFCOUNT set")).startsWith("WRONGTYPE");
        assertThat(stage.ask(LEFT, "PFCOUNT text")).startsWith("WRONGTYPE");
    }

    @ParameterizedTest
    @EnumSource
    void keyThatOneSideFillsAnewGetsNoOldRegistersBack(ConflictPolicy policy) {
        start(policy);
        String[] keys = {"early", "late", "expired", "{late}merged"};
        for (String key : keys) {
            run(LEFT, "PFADD " + key + elements("old", 10));
        }
        cut(true);
        run(RIGHT, "PFADD early b", "PFADD expired b", "PFADD {late}merged b");
        run(LEFT, "DEL early", "PFADD early a", "DEL late", "PFADD late a", "PEXPIRE expired 10", "PFADD expired a");
        run(LEFT, "DEL {late}merged", "PFMERGE {late}merged late");
        run(RIGHT, "PFADD late b");
        cut(false);

        for (String key : keys) {
            // Where the last write wins, an addition that is later than the deletion stays, with all that it has seen.
            int count = policy == ConflictPolicy.LWW && key.equals("late") ? 12 : 1;
            assertCount(key, count);
            run(RIGHT, "PFADD " + key + " c");
            assertCount(key, count + 1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void noAdditionIsLostWhileCutsComeAndGo(ConflictPolicy policy) {
        start(policy);
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        List<CompletableFuture<String>> replies = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            cutAtOnce(round % 2 == 0);
            for (int i = 0; i < 200; i++) {
                replies.add(stage.send(random.nextInt(NODES), "PFADD k e" + replies.size()));
                stage.pass(random.nextBoolean() ? 0 : random.nextInt(100));
            }
        }
        stage.pass(10_000);

        List<String> acknowledged = IntStream.range(0, replies.size())
                .filter(i -> replies.get(i).getNow("").equals("1"))
                .mapToObj(i -> "e" + i)
                .toList();
        assertThat(acknowledged).as("seed %d", seed).hasSizeGreaterThan(replies.size() / 2);
        assertThat(stage.ask(LEFT, "PFADD k " + String.join(" ", acknowledged)))
                .as("seed %d", seed)
                .isEqualTo("0");
    }
}
