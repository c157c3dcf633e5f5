package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each rule of the leaders is needed: something goes wrong without it that goes well with it. Node A leads at first.
 */
class LeaderRulesTest {

    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;

    @ParameterizedTest
    @CsvSource({
        "NO_LEADERS, 9002",
        "BLIND_WRITE_UNLED, 1",
        "END_NOT_WRITTEN, 2",
        "MOMENT_UNCHECKED, 6",
        "LEADER_READS_ALONE, 12",
        "OLD_TERM_ACCEPTED, 18",
        "STORED_BEFORE_COMMITTED, 17",
        "UNKNOWN_WRITE_REPEATED, 34"
    })
    void randomRunsFind(Flaw flaw, long knownSeed) {
        SimulationOptions options = SimulationOptions.DEFAULT.withNodes(3).withFlaws(Set.of(flaw))
                .withWorkloads(Set.of(StrictWorkload.Kind.FAMILIES));
        SeedRange.assertFindsInStrictRun("Linearizability", knownSeed, options);
    }

    @Test
    void anExpiryThatOnlyAnErrorHasToldOfIsWritten() {
        play(Flaw.END_NOT_WRITTEN, "ERR no such key, then 0", "ERR no such key, then 1", (stage, keys) -> {
            String key = keys.getFirst();
            String ignored = stage.insist(A, "SET " + key + " v PX 500");
            stage.pass(600);
            String error = stage.insist(A, "RENAME " + key + " {" + key + "}other");
            List.of(0, 1, 2).forEach(node -> stage.setClockAhead(node, -400));
            return error + ", then " + stage.insist(B, "EXISTS " + key);
        });
    }

    /** The story gets keys that A leads, and returns what clients were told. */
    private static void play(Flaw flaw, String right, String wrong, BiFunction<Stage, List<String>, String> story) {
        play(flaw, 3, right, wrong, story);
    }

    private static void play(
            Flaw flaw, int nodes, String right, String wrong, BiFunction<Stage, List<String>, String> story) {
        for (Set<Flaw> flaws : List.of(Set.<Flaw>of(), Set.of(flaw))) {
            try (Stage stage = new Stage(flaws, nodes)) {
                assertThat(story.apply(stage, stage.keysLedBy(A))).as("with " + flaws)
                        .matches(flaws.isEmpty() ? right : wrong);
            }
        }
    }

    private static String both(String command, List<String> keys) {
        return command + " " + keys.get(0) + " 1 " + keys.get(1) + " 1";
    }

    /** A proposes two keys. Only B gets the entry, and A does not hear of that. */
    private static void commitAtB(Stage stage, List<String> keys) {
        stage.cut(A, C, true);
        stage.cut(B, A, true);
        var unused = stage.send(A, both("MSET", keys));
        stage.pass(30);
        stage.breakLinks(A, C);
    }

    /** What A has sent is lost with it. */
    private static void killA(Stage stage) {
        stage.breakLinks(A, B);
        stage.breakLinks(A, C);
        stage.crash(A, 2000);
        stage.heal();
        stage.pass(1000);
    }

    @Test
    void aReaderSeesNoHalfOfAnEntry() {
        play(Flaw.READ_PASSES_ENTRY, "1 (1|TIMEOUT.*)", "1 nil", (stage, keys) -> {
            commitAtB(stage, keys);
            stage.cut(A, C, false);
            String first = stage.ask(B, "GET " + keys.get(0));
            stage.cut(B, C, true);
            stage.pass(450);
            return first + " " + stage.insist(C, "GET " + keys.get(1));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"ENTRIES_NOT_ADOPTED", "APPLIED_ENTRY_NOT_KEPT"})
    void theNextLeaderFinishesWhatOneReplicaHasStored(Flaw flaw) {
        play(flaw, "1 1", "1 nil", (stage, keys) -> {
            stage.holdUpComparisons(true);
            commitAtB(stage, keys);
            killA(stage);
            String first = stage.ask(B, "GET " + keys.get(0));
            // B is gone before A is back, or A would fetch the entry's keys from it.
            stage.crash(B, 60_000);
            stage.pass(3000);
            return first + " " + stage.insist(C, "GET " + keys.get(1));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"VOID_ENTRY_ADOPTED", "PROMISE_NOT_LOGGED"})
    void anEntryThatALeaderHasPassedOverStaysVoid(Flaw flaw) {
        play(flaw, "2 nil", "2 1", (stage, keys) -> {
            stage.cut(A, B, true);
            stage.cut(A, C, true);
            var unused = stage.send(A, both("MSET", keys));
            stage.pass(30);
            killA(stage);
            assertThat(stage.ask(B, "SETNX " + keys.get(0) + " 2")).isEqualTo("1");
            stage.pass(100);
            stage.crash(B, 60_000);
            stage.crash(C, 1000);
            stage.pass(4000);
            return stage.insist(C, "MGET " + keys.get(0) + " " + keys.get(1));
        });
    }

    @Test
    void theNextLeaderWritesAboveAClockThatWasAhead() {
        play(Flaw.CLOCK_NOT_TOLD, "[2 ]+", ".*1.*", (stage, keys) -> {
            stage.holdUpComparisons(true);
            // One clock alone would be overruled by the others.
            setAllClocksAhead(stage, 300_000);
            stage.cut(A, C, true);
            assertThat(stage.ask(A, "SET " + String.join(" 1;SET ", keys) + " 1")).isEqualTo("OK");
            setAllClocksAhead(stage, -300_000);
            killA(stage);
            assertThat(stage.ask(C, "SET " + String.join(" 2;SET ", keys) + " 2")).isEqualTo("OK");
            return stage.ask(B, "MGET " + String.join(" ", keys));
        });
    }

    private static void setAllClocksAhead(Stage stage, long millis) {
        List.of(A, B, C).forEach(node -> stage.setClockAhead(node, millis));
        stage.pass(3000);
    }

    @Test
    void aLeaderThatIsDeposedUnawaresDoesNotCallALockTaken() {
        play(Flaw.UNCHANGED_UNCONFIRMED, "NOREPLICAS.*", "0", (stage, keys) -> {
            assertThat(stage.ask(A, "SETNX " + keys.get(0) + " 1")).isEqualTo("1");
            stage.pass(50);
            for (int other : List.of(B, C)) {
                stage.cut(other, A, true);
                stage.crash(other, 1);
                // The node learns the time from the other follower, and need not wait for A's clock.
                stage.pass(150);
            }
            assertThat(stage.insist(B, "DEL " + keys.get(0))).isEqualTo("1");
            return stage.ask(A, "SETNX " + keys.get(0) + " 2");
        });
    }

    @Test
    void aLeaderThatHasMissedAWholeTermStandsAgain() {
        try (Stage stage = new Stage(Set.of())) {
            List<String> keys = stage.keysLedBy(A);
            stage.pause(A, 1200);
            stage.cut(A, B, true);
            stage.cut(A, C, true);
            stage.pass(800);
            // The others hear A again, and give its shards back. It reads their claims and the end of them at once.
            stage.cut(A, B, false);
            stage.cut(A, C, false);
            stage.pass(2000);
            assertThat(keys).isNotEmpty().allMatch(key -> stage.ask(B, "SET " + key + " 1").equals("OK"));
        }
    }

    @Test
    void aNodeWithAFullDiskDoesNotEndAKeyByItsOwnClock() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(A).getFirst();
            assertThat(stage.ask(A, "SET " + key + " held PX 60000")).isEqualTo("OK");
            stage.fillDisk(C);
            stage.setClockAhead(C, 120_000);
            stage.pass(6000);
            assertThat(List.of(stage.ask(C, "GET " + key), stage.ask(A, "GET " + key))).containsOnly("held");
        }
    }

    @ParameterizedTest
    @CsvSource({"SET %s 1, OK", "INCR %s, 1", "MSETNX %s 1 %s 1, 1"})
    void aWriteWaitsForASilentReplicaWhileAnotherIsFull(String command, String reply) {
        try (Stage stage = new Stage(Set.of())) {
            List<String> keys = stage.keysLedBy(A);
            stage.fillDisk(C);
            stage.pass(6000);
            stage.cut(B, A, true);
            stage.pass(800);
            CompletableFuture<String> written = stage.send(A, command.formatted(keys.toArray()));
            stage.pass(100);
            stage.cut(B, A, false);
            stage.passUntil(written::isDone);
            assertThat(written).isCompletedWithValue(reply);
        }
    }

    @Test
    void aWriteIsRefusedAtOnceWhileOneReplicaIsFullAndAnotherIsDown() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(A).getFirst();
            stage.fillDisk(C);
            stage.crash(B, 60_000);
            stage.pass(6000);
            CompletableFuture<String> written = stage.send(A, "INCR " + key);
            stage.pass(100);
            assertThat(written).isCompletedWithValueMatching(reply -> reply.matches("NOREPLICAS .*disk.*"));
        }
    }

    @Test
    void keysExpireForReadersWhileMostDisksStayFull() {
        try (Stage stage = new Stage(Set.of())) {
            assertThat(stage.ask(A, "SET key held PX 3000")).isEqualTo("OK");
            stage.fillDisk(B);
            stage.fillDisk(C);
            stage.pass(6000);
            assertThat(List.of(A, B, C)).extracting(node -> stage.ask(node, "GET key")).containsOnly("nil");
        }
    }

    @Test
    void anOldStatusThatArrivesLateHidesNoLeaderForGood() {
        try (Stage stage = new Stage(Set.of())) {
            List<String> keys = stage.keysLedBy(A);
            stage.repeatStatuses(true);
            stage.crash(A, 1000);
            stage.pass(2000);
            stage.repeatStatuses(false);
            stage.pass(5000);
            for (int node : List.of(A, B, C)) {
                assertThat(stage.node(node).leftovers()).containsEntry("shards without a leader", 0L);
                assertThat(keys).isNotEmpty().allMatch(key -> stage.ask(node, "SET " + key + " 1").equals("OK"));
            }
        }
    }

    @Test
    void aBorrowerThatHasLostItsLocksCommitsNothingBesideTheNextHolder() {
        play(Flaw.TERM_OUTLIVES_DOUBT, "1 [A-Z].*|0 .*", "1 1", (stage, keys) -> {
            stage.cut(B, C, true);
            CompletableFuture<String> borrower = stage.send(B, both("MSETNX", keys));
            stage.passUntil(() -> stage.node(B).leftovers().get("proposals held") > 0);
            stage.breakLinks(A, B);
            stage.cut(B, A, true);
            String next = stage.ask(A, "SETNX " + keys.get(0) + " 2");
            stage.cut(B, C, false);
            stage.passUntil(borrower::isDone);
            return next + " " + borrower.join();
        });
    }

    /** It may hold an entry that no store has. */
    @Test
    void aNodeDoesNotLeaveBeforeAnElection() {
        play(Flaw.HANDOVER_UNLED, 4, "true false", "false false", (stage, _) -> {
            long leaving = stage.node(A).memberId();
            stage.holdUpElections(true);
            stage.node(C).sendAway(leaving);
            stage.pass(20_000);
            boolean hasStayed = stage.node(C).knows(leaving);
            stage.holdUpElections(false);
            stage.pass(20_000);
            return hasStayed + " " + stage.node(C).knows(leaving);
        });
    }
}
