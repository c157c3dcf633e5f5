package io.ringtail.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.engine.record.Key;
import io.ringtail.simulation.old.PlannedRun;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Elections and stops that nothing has forced fail no command. */
final class PlannedChangesTest {

    /** A short part of {@code ./ringtail simulate --planned}. */
    @Test
    void clientsNoticeNoChange() {
        SeedRange.assertThirdIsGood(6, seed -> PlannedRun.run(seed, SimulationOptions.DEFAULT));
    }

    @Test
    void aCandidateThatFindsAnEntryLeavesTheLeaderOfItsOtherShardInOffice() {
        try (Stage stage = Stage.withReplicas(5, 5)) {
            String first = stage.keysLedBy(0).getFirst();
            String second = stage.keysLedBy(1).getFirst();
            stage.lose((_, _, type) -> type == MessageType.FORGET);
            assertThat(stage.ask(0, incrementing(first, second))).isEqualTo("1 1");
            long secondTerm = shard(stage, 1, second).term();

            renew(stage, 0, first);
            stage.pass(300);

            assertThat(shard(stage, 1, second).term()).isEqualTo(secondTerm);
            stage.lose((_, _, _) -> false);
            assertThat(stage.ask(2, incrementing(first, second))).isEqualTo("2 2");
        }
    }

    @Test
    void thatLeaderIsDeposedInTheEndIfNobodyCanAskItToEndItsTerm() {
        try (Stage stage = Stage.withReplicas(5, 5)) {
            String first = stage.keysLedBy(0).getFirst();
            String second = stage.keysLedBy(1).getFirst();
            // The second leader does not get the entry, so it has no reason of its own to end its term.
            stage.lose((_, to, type) -> type == MessageType.FORGET || (type == MessageType.PROPOSE && to == 1));
            assertThat(stage.ask(0, incrementing(first, second))).isEqualTo("1 1");
            stage.pass(100);
            stage.lose((_, _, type) -> type == MessageType.RENEW);

            renew(stage, 0, first);

            assertThat(stage.ask(0, "INCR " + first)).isEqualTo("2");
        }
    }

    @Test
    void aWinnerWhoseClaimHasNotComeYetGetsNoRival() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(0).getFirst();
            long formerTerm = shard(stage, 0, key).term();
            // The winner asks for stamps between its election and its claim.
            stage.lose((from, _, type) -> from == 0 && type == MessageType.STAMPS);
            renew(stage, 0, key);
            stage.passUntil(() -> shard(stage, 2, key).established() > formerTerm);
            long term = shard(stage, 2, key).established();

            stage.node(0).leadership().warmsUp(true);
            stage.pass(20);

            assertThat(shard(stage, 0, key).term())
                    .as("the term that is served")
                    .isZero();
            assertThat(shard(stage, 2, key).promised()).isEqualTo(term);
            assertThat(stage.ask(2, "INCR " + key)).isEqualTo("1");
        }
    }

    @Test
    void aTransactionRunsAgainIfPromisesToLostCandidatesAddUpToAMajority() {
        try (Stage stage = Stage.withReplicas(5, 5)) {
            String first = stage.keysLedBy(0).getFirst();
            String second = stage.keysLedBy(1).getFirst();
            promiseNextTerm(stage, 2, first);
            promiseNextTerm(stage, 3, second);
            promiseNextTerm(stage, 4, second);

            assertThat(stage.ask(0, incrementing(first, second))).isEqualTo("1 1");
        }
    }

    /** Otherwise the first write would find the promise, and the second would wait for an election. */
    @Test
    void aPromiseToALostCandidateIsOvertakenWithoutAWrite() {
        try (Stage stage = Stage.withReplicas(5, 5)) {
            String key = stage.keysLedBy(0).getFirst();
            promiseNextTerm(stage, 4, key);
            long promised = shard(stage, 4, key).promised();

            // In a real race the winner's claim comes after the promise, and has the voter look at all claims.
            local(stage, 4).reconsider();
            stage.pass(200);

            assertThat(shard(stage, 0, key).term()).isGreaterThanOrEqualTo(promised);
        }
    }

    @Test
    void aStopWaitsForACommandThatIsOnItsWay() {
        try (Stage stage = Stage.withReplicas(5, 5)) {
            String key = stage.keysLedBy(0).getFirst();
            stage.cut(4, 0, true);
            CompletableFuture<String> reply = stage.send(4, "INCR " + key);

            CompletableFuture<?> retirement = stage.node(0).retire();
            stage.pass(300);

            assertThat(retirement).isNotDone();
            stage.cut(4, 0, false);
            stop(stage, 0, retirement);
            stage.passUntil(reply::isDone);
            assertThat(reply).isCompletedWithValue("1");
        }
    }

    @Test
    void aStopWaitsForACommandThatHasComeFromAnotherMember() {
        try (Stage stage = Stage.withReplicas(5, 5)) {
            String source = stage.keysLedBy(0).getFirst();
            String destination = stage.keysLedBy(1).getFirst();
            // This keeps the destination without a leader for a moment.
            stage.lose((from, _, type) -> from == 1 && type == MessageType.STAMPS);
            List<String> replies =
                    stage.pipeline(2, "RPUSH " + source + " job;LMOVE " + source + " " + destination + " LEFT RIGHT");
            renew(stage, 1, destination);
            stage.pass(2);

            stop(stage, 0, stage.node(0).retire());

            stage.passUntil(() -> replies.size() == 2);
            assertThat(replies).containsExactly("1", "job");
        }
    }

    /** Of three replicas, the client's node gets its answer inside the proposal, and has to log that first. */
    @Test
    void aStopWaitsForAFollowerThatHasYetToPassOnAnAnswer() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(0).getFirst();
            stage.awaitSync();
            stage.stallDisk(1, 300);
            CompletableFuture<String> reply = stage.send(1, "INCR " + key);
            stage.pass(20);
            assertThat(reply).isNotDone();

            stop(stage, 0, stage.node(0).retire());
            stage.breakLinks(0, 1);

            stage.passUntil(reply::isDone);
            assertThat(reply).isCompletedWithValue("1");
        }
    }

    /** A SET is not repeated if another client has written its key meanwhile. */
    @Test
    void aStopWaitsForAFollowerThatHasYetToPassOnTheAnswerToASet() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(0).getFirst();
            stage.awaitSync();
            stage.stallDisk(1, 300);
            CompletableFuture<String> reply = stage.send(1, "SET " + key + " first");
            stage.pass(20);
            assertThat(stage.ask(2, "SET " + key + " second")).isEqualTo("OK");

            stop(stage, 0, stage.node(0).retire());
            stage.breakLinks(0, 1);

            stage.passUntil(reply::isDone);
            assertThat(reply).isCompletedWithValue("OK");
        }
    }

    @Test
    void oneElectionOvertakesAHighPromiseOfAVoterWhoseVotesDoNotCome() {
        try (Stage stage = Stage.withReplicas(5, 5)) {
            String key = stage.keysLedBy(0).getFirst();
            long formerTerm = shard(stage, 0, key).term();
            IntStream.range(0, 50).forEach(_ -> promiseNextTerm(stage, 4, key));
            stage.lose((_, to, type) -> to == 4 && type == MessageType.ELECT);

            local(stage, 4).reconsider();
            stage.passUntil(() -> shard(stage, 0, key).term() > formerTerm);

            assertThat(shard(stage, 0, key).term()).isGreaterThanOrEqualTo(formerTerm + 50);
        }
    }

    private static String incrementing(String first, String second) {
        return "MULTI;INCR " + first + ";INCR " + second + ";EXEC";
    }

    private static LocalShards local(Stage stage, int node) {
        return stage.node(node).leadership().local;
    }

    private static Shard shard(Stage stage, int node, String key) {
        return local(stage, node).shards().of(new Key().set(0, key.getBytes(UTF_8)));
    }

    private static void renew(Stage stage, int leader, String key) {
        Shard shard = shard(stage, leader, key);
        local(stage, leader).endTerm(shard, shard.term());
    }

    private static void promiseNextTerm(Stage stage, int node, String key) {
        Shard shard = shard(stage, node, key);
        local(stage, node)
                .locked(() -> assertThat(shard.grant(shard.promised() + 1)).isTrue());
    }

    private static void stop(Stage stage, int node, CompletableFuture<?> retirement) {
        stage.passUntil(retirement::isDone);
        stage.crash(node, 60_000);
    }
}
