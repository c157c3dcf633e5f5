package io.ringtail.simulation;

import static io.ringtail.cluster.message.MessageType.COMPARE;
import static io.ringtail.cluster.message.MessageType.CONFIRM;
import static io.ringtail.cluster.message.MessageType.PROPOSE;
import static io.ringtail.cluster.message.MessageType.READ;
import static io.ringtail.cluster.message.MessageType.STAMPS;
import static io.ringtail.cluster.message.MessageType.WRITE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each rule of the stamps is needed: a story ends badly without it. All slots are in sync, and node A leads. */
final class StampRulesTest {
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;
    private static final String WEAK = "RT.CONSISTENCY READ ONE WRITE ONE;";

    /** The story gets keys that A leads, and returns what clients were told. */
    private static String play(Set<Flaw> flaws, BiFunction<Stage, List<String>, String> story) {
        try (Stage stage = new Stage(flaws)) {
            List<String> keys = stage.keysLedBy(A);
            stage.awaitSync();
            return story.apply(stage, keys);
        }
    }

    private static void needs(Flaw flaw, String right, String wrong, BiFunction<Stage, List<String>, String> story) {
        assertThat(play(Set.of(), story)).as("as it is").matches(right);
        assertThat(play(Set.of(flaw), story)).as("with " + flaw).matches(wrong);
    }

    /** Another key of the same slot. */
    private static String beside(String key) {
        return "{" + key + "}other";
    }

    private static void set(Stage stage, int node, String key) {
        assertThat(stage.insist(node, "SET " + key + " 1")).isEqualTo("OK");
    }

    /** Neither proposals nor hints arrive. */
    private static void keepBehind(Stage stage, int node) {
        stage.lose((from, to, type) -> to == node && (type == PROPOSE || type == WRITE));
    }

    private static void loseHints(Stage stage) {
        stage.lose((from, to, type) -> type == WRITE && from == A);
    }

    @Test
    void aReplicaThatIsAheadConfirmsNoStamp() {
        needs(Flaw.STAMP_UNCONFIRMED, "1", "nil", (stage, keys) -> {
            keepBehind(stage, C);
            set(stage, A, keys.getFirst());
            return stage.ask(C, "GET " + keys.getFirst());
        });
    }

    @Test
    void aFollowerConfirmsWhatItsLeaderHasReadAlone() {
        needs(Flaw.TRUSTED_READ_UNCONFIRMED, "41 41 42", "nil nil 1", (stage, keys) -> {
            List<String> reads = List.of("EVAL return(redis.call('GET',KEYS[1])) 1 ", "GETDEL ", "INCR ");
            List<String> replies = new ArrayList<>();
            for (int i = 0; i < reads.size(); i++) {
                stage.awaitSync();
                stage.lose((from, to, type) -> to == A && (type == WRITE || type == MessageType.CONFIRM));
                assertThat(stage.ask(B, WEAK + "SET " + keys.get(i) + " 41")).isEqualTo("OK");
                stage.pass(2);
                replies.add(stage.ask(A, reads.get(i) + keys.get(i)));
                stage.lose((from, to, type) -> false);
            }
            return String.join(" ", replies);
        });
    }

    @Test
    void aFollowerThatIsOutOfSyncStillMakesAMajority() {
        String reply = play(Set.of(), (stage, keys) -> {
            stage.lose((from, to, type) -> from == B && type == MessageType.STAMPS);
            stage.crash(B, 10);
            stage.pass(3000);
            stage.cut(C, A, true);
            return stage.ask(A, "INCR " + keys.getFirst());
        });

        assertThat(reply).isEqualTo("1");
    }

    /** The follower misses a write, and then begins a comparison that never ends. */
    private static void takeOutOfSync(Stage stage, int follower, String key) {
        stage.lose((from, to, type) -> type == COMPARE || type == WRITE || (to == follower && type == PROPOSE));
        set(stage, A, key);
        stage.lose((from, to, type) -> type == COMPARE || type == WRITE);
        set(stage, A, key);
        stage.pass(500);
        assertThat(stage.ask(follower, "INFO cluster")).contains("cluster_slots_out_of_sync:1");
    }

    @Test
    void followersThatAreOutOfSyncInDifferentSlotsConfirmAProposalTogether() {
        List<MessageType> sent = new ArrayList<>();
        String reply = play(Set.of(), (stage, keys) -> {
            takeOutOfSync(stage, B, keys.get(0));
            takeOutOfSync(stage, C, keys.get(1));
            stage.lose((from, to, type) -> (from == A && !sent.add(type)) || type == COMPARE || type == WRITE);
            return stage.ask(A, "INCR " + keys.get(0) + ";INCR " + keys.get(1));
        });

        assertThat(reply).isEqualTo("2");
        assertThat(sent).contains(PROPOSE).doesNotContain(COMPARE, READ);
    }

    @Test
    void aFollowerThatIsOnlyBusyCausesNoComparison() {
        List<MessageType> sent = new ArrayList<>();
        String reply = play(Set.of(), (stage, keys) -> {
            takeOutOfSync(stage, B, keys.getFirst());
            stage.lose((from, to, type) -> (from == A && !sent.add(type)) || type == COMPARE || type == WRITE);
            stage.pause(C, 60);
            return stage.ask(A, "INCR " + keys.getFirst());
        });

        assertThat(reply).isEqualTo("2");
        assertThat(sent).contains(PROPOSE).doesNotContain(COMPARE);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void slotsStayInSyncThroughAClearing(int nodes) {
        try (Stage stage = new Stage(Set.of(), nodes)) {
            String key = stage.keysLedBy(A).getFirst();
            set(stage, A, key);
            stage.awaitSync();
            List<MessageType> sent = new ArrayList<>();
            stage.lose((from, to, type) -> !sent.add(type));
            assertThat(stage.ask(B, "FLUSHDB;INCR " + key)).isEqualTo("1");
            stage.pass(1000);
            for (int node = 0; node < nodes; node++) {
                assertThat(stage.ask(node, "GET " + key)).isEqualTo("1");
            }
            assertThat(sent).contains(MessageType.CLEAR).doesNotContain(COMPARE, READ);
        }
    }

    @Test
    void aClearingGivesItsSlotsAnotherBase() {
        needs(Flaw.CLEARING_KEEPS_BASE, "nil", "1", (stage, keys) -> {
            set(stage, A, keys.getFirst());
            stage.pass(30);
            stage.lose((from, to, type) -> to == C && (type == PROPOSE || type == MessageType.CLEAR));
            assertThat(stage.ask(A, "FLUSHDB")).isEqualTo("OK");
            return stage.ask(C, "GET " + keys.getFirst());
        });
    }

    /** The followers would refuse what it reads alone, but a later leader may commit its entry without asking them. */
    @Test
    void aLeaderThatHasMissedAClearingGivesUpItsStamps() {
        needs(Flaw.MISSED_CLEARING_KEEPS_TRUST, "given up", "kept", (stage, keys) -> {
            Key key = new Key().set(0, keys.getFirst().getBytes(UTF_8));
            SlotStamp stamp = Objects.requireNonNull(
                    stage.node(A).leadership().stamps.layout().of(key));
            long base = stamp.base();
            stage.lose(
                    (from, to, type) -> type == COMPARE || (to == A && (type == PROPOSE || type == MessageType.CLEAR)));
            assertThat(stage.ask(B, "FLUSHDB")).isEqualTo("OK");
            stage.pass(5);
            return stamp.knows(base) ? "kept" : "given up";
        });
    }

    @Test
    void aCountStopsAtAGap() {
        needs(Flaw.GAP_IGNORED, "1", "nil", (stage, keys) -> {
            keepBehind(stage, C);
            set(stage, A, keys.getFirst());
            stage.pass(30);
            loseHints(stage);
            set(stage, A, beside(keys.getFirst()));
            stage.pass(30);
            return stage.ask(C, "GET " + keys.getFirst());
        });
    }

    @Test
    void noSecondNodeIsAskedForTheElementsOfALargeSet() {
        String requests = play(Set.of(), (stage, keys) -> {
            String key = keys.getFirst();
            assertThat(stage.ask(A, "SADD " + key + " a b c d e f g h i")).isEqualTo("9");
            stage.pass(100);
            // The first read has them packed.
            String members = stage.ask(C, "SMEMBERS " + key);
            stage.pass(1000);
            List<MessageType> sent = new ArrayList<>();
            stage.lose((from, to, type) -> from == C && !sent.add(type));
            assertThat(stage.ask(C, "SMEMBERS " + key)).isEqualTo(members);
            return sent.toString();
        });
        assertThat(requests).contains("CONFIRM").doesNotContain("SCAN");
    }

    /** C learns of the write from the replica that it asks, and has the proposal by then. */
    @Test
    void aReadThatAWriteHasOvertakenIsShownAgain() {
        String reply = play(Set.of(), (stage, keys) -> {
            stage.cut(A, C, true);
            set(stage, A, keys.getFirst());
            List<MessageType> requests = new ArrayList<>();
            stage.lose((from, to, type) -> {
                stage.cut(A, C, false);
                return from == C && !requests.add(type);
            });
            String read = stage.ask(C, "GET " + keys.getFirst());
            assertThat(requests).containsSubsequence(CONFIRM, CONFIRM).doesNotContain(READ);
            return read;
        });
        assertThat(reply).isEqualTo("1");
    }

    @Test
    void aLeaderKeepsAShardUntilItsSuccessorIsInSync() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(A).getFirst();
            stage.awaitSync();
            stage.holdUpComparisons(true);
            stage.crash(A, 3000);
            stage.pass(15_000);
            assertThat(stage.keysLedBy(A)).isEmpty();

            stage.holdUpComparisons(false);
            stage.awaitSync();
            stage.pass(1000);
            assertThat(stage.keysLedBy(A)).contains(key);
        }
    }

    @Test
    void aWeakWriteTakesItsSlotOutOfSync() {
        needs(Flaw.STRAY_KEEPS_SYNC, "1", "nil", (stage, keys) -> {
            keepBehind(stage, C);
            assertThat(stage.ask(A, WEAK + "SET " + keys.getFirst() + " 1")).isEqualTo("OK");
            stage.pass(30);
            return stage.ask(C, "GET " + keys.getFirst());
        });
    }

    @Test
    void aLeaderDoesNotTrustAStoreThatLacksTheEntryOfABorrower() {
        needs(Flaw.LOAN_KEEPS_TRUST, "2", "1", (stage, keys) -> {
            keepBehind(stage, A);
            assertThat(stage.ask(B, "MSETNX " + keys.get(0) + " 1 " + keys.get(1) + " 1"))
                    .isEqualTo("1");
            return stage.ask(A, "INCR " + keys.getFirst());
        });
    }

    @Test
    void aBorrowerInSyncFetchesNeitherRecordsNorElements() {
        List<MessageType> sent = new ArrayList<>();
        String count = play(Set.of(), (stage, keys) -> {
            assertThat(stage.ask(A, "SADD " + keys.get(0) + " a b c d e f g h i"))
                    .isEqualTo("9");
            assertThat(stage.ask(A, "SADD " + keys.get(1) + " j k l m n o p q r"))
                    .isEqualTo("9");
            stage.awaitSync();
            stage.lose((from, to, type) -> from == B && !sent.add(type));
            // Nothing tells beforehand which elements a script reads.
            String script = "return(redis.call('SMOVE',KEYS[1],KEYS[2],'a'))";
            assertThat(stage.ask(B, "EVAL " + script + " 2 " + keys.get(0) + " " + keys.get(1)))
                    .isEqualTo("1");
            return stage.ask(C, "SCARD " + keys.get(1));
        });
        assertThat(count).isEqualTo("10");
        assertThat(sent).containsOnlyOnce(CONFIRM).doesNotContain(READ);
    }

    @Test
    void aBorrowerThatIsBehindReadsAtAQuorumAtOnce() {
        List<MessageType> sent = new ArrayList<>();
        String reply = play(Set.of(), (stage, keys) -> {
            keepBehind(stage, B);
            set(stage, A, keys.get(0));
            set(stage, A, keys.get(1));
            stage.lose((from, to, type) -> (from == B && !sent.add(type)) || type == WRITE);
            return stage.ask(B, "BITOP OR " + keys.get(0) + " " + keys.get(1));
        });
        assertThat(reply).isEqualTo("1");
        // It learns that it is behind only with the locks, and has no stamp confirmed from then on.
        assertThat(sent).contains(READ).containsOnlyOnce(CONFIRM);
    }

    /** A lends the locks to itself, so only the others can tell it of the write. */
    @Test
    void aBorrowerHasItsStampConfirmed() {
        needs(Flaw.STRAY_KEEPS_SYNC, "2", "0", (stage, keys) -> {
            stage.lose((from, to, type) -> to == A && type == WRITE);
            assertThat(stage.ask(B, WEAK + "SET " + keys.get(1) + " 41")).isEqualTo("OK");
            stage.pass(2);
            return stage.ask(A, "BITOP OR " + keys.get(0) + " " + keys.get(1));
        });
    }

    /** The script names the key only while it runs, after the borrower has had its stamp confirmed for others. */
    @Test
    void aBorrowerHasEachKeyOfASlotConfirmed() {
        List<MessageType> sent = new ArrayList<>();
        String reply = play(Set.of(), (stage, keys) -> {
            set(stage, A, beside(keys.get(1)));
            stage.awaitSync();
            stage.lose((from, to, type) -> from == B && !sent.add(type));
            String script = "return(redis.call('INCR','" + beside(keys.get(1)) + "'))";
            return stage.ask(B, "EVAL " + script + " 2 " + keys.get(0) + " " + keys.get(1));
        });
        assertThat(reply).isEqualTo("2");
        assertThat(sent).filteredOn(type -> type == CONFIRM).hasSize(2);
    }

    /** Only a quorum read counts its records toward the memory of clients before it keeps them. */
    @Test
    void aBorrowerReadsALargeRecordAtAQuorum() {
        List<MessageType> sent = new ArrayList<>();
        String reply = play(Set.of(), (stage, keys) -> {
            assertThat(stage.ask(A, "SETRANGE " + keys.get(1) + " 19999 x")).isEqualTo("20000");
            stage.awaitSync();
            stage.lose((from, to, type) -> from == B && !sent.add(type));
            return stage.ask(B, "BITOP OR " + keys.get(0) + " " + keys.get(1));
        });
        assertThat(reply).isEqualTo("20000");
        assertThat(sent).contains(READ);
    }

    /** Which of the two others follows A is not the story's business, so each of them is behind once. */
    @Test
    void aNewLeaderThatIsBehindGivesOutNoStampTwice() {
        assertThat(List.of(B, C))
                .allMatch(node -> readAfterFailover(Set.of(), node).equals("1"));
        assertThat(List.of(B, C))
                .anyMatch(node -> readAfterFailover(Set.of(Flaw.BASE_CONTINUED_UNTRUSTED), node)
                        .equals("nil"));
    }

    private static String readAfterFailover(Set<Flaw> flaws, int behind) {
        return play(flaws, (stage, keys) -> {
            keepBehind(stage, behind);
            set(stage, A, keys.getFirst());
            stage.pass(100);
            stage.lose((from, to, type) -> type == STAMPS);
            stage.crash(A, 60_000);
            stage.pass(1000);
            set(stage, behind, beside(keys.getFirst()));
            return stage.insist(behind, "GET " + keys.getFirst());
        });
    }

    @Test
    void aFollowerComparesBeforeItTakesTheStampOfItsLeader() {
        needs(Flaw.SYNC_UNCOMPARED, "1", "nil", (stage, keys) -> {
            keepBehind(stage, C);
            assertThat(stage.ask(A, WEAK + "SET " + keys.getFirst() + " 1")).isEqualTo("OK");
            set(stage, A, beside(keys.getFirst()));
            stage.pass(30);
            loseHints(stage);
            set(stage, A, beside(keys.getFirst()));
            stage.pass(1000);
            return stage.ask(C, "GET " + keys.getFirst());
        });
    }

    @Test
    void aFollowerWaitsForWhatWasProposedDuringItsComparison() {
        needs(Flaw.SYNC_WITHOUT_TAIL, "1", "nil", (stage, keys) -> {
            AtomicBoolean isCompared = new AtomicBoolean();
            stage.lose((from, to, type) -> {
                isCompared.compareAndSet(false, from == C && type == COMPARE);
                return false;
            });
            assertThat(stage.ask(A, WEAK + "SET " + beside(keys.getFirst()) + " 1"))
                    .isEqualTo("OK");
            stage.passUntil(isCompared::get);
            stage.cut(C, A, true);
            stage.pass(30);
            keepBehind(stage, C);
            set(stage, A, keys.getFirst());
            stage.cut(C, A, false);
            stage.pass(30);
            return stage.ask(C, "GET " + keys.getFirst());
        });
    }

    @Test
    void aRecordThatComesLateIsMerged() {
        needs(Flaw.REPLACED_OUT_OF_ORDER, "2", "1", (stage, keys) -> {
            stage.repeat(PROPOSE, true);
            keepBehind(stage, C);
            assertThat(stage.ask(A, "HSET " + keys.getFirst() + " field 1")).isEqualTo("1");
            stage.pass(30);
            stage.repeat(PROPOSE, false);
            stage.lose((from, to, type) -> type == STAMPS || type == WRITE);
            assertThat(stage.ask(A, "HSET " + keys.getFirst() + " field 2")).isEqualTo("0");
            stage.pass(2500);
            return stage.ask(C, "HGET " + keys.getFirst() + " field");
        });
    }

    /** B has shown the write. A reader that C has answered before C had it relies on A, which never stored it. */
    @Test
    void aReplicaFetchesWhatItHasAcceptedBeforeItForgetsIt() {
        needs(Flaw.DROPPED_UNFETCHED, "1 1", "1 nil", (stage, keys) -> {
            stage.lose((from, to, type) -> (to == A || from == A) && (type == WRITE || type == STAMPS));
            stage.cut(B, A, true);
            stage.cut(A, C, true);
            var unused = stage.send(A, "SET " + keys.getFirst() + " 1");
            stage.pass(30);
            String shown = stage.ask(B, "GET " + keys.getFirst());
            stage.crash(A, 1500);
            stage.cut(B, A, false);
            stage.cut(A, C, false);
            stage.pass(6000);
            return shown + " " + stage.ask(A, WEAK + "GET " + keys.getFirst());
        });
    }

    @Test
    void aFollowerThatRefusesAProposalKeepsItsAnswersBack() {
        needs(Flaw.REPLY_BEFORE_ACCEPTANCE, "1 1|[A-Z].*", "1 nil", (stage, keys) -> {
            stage.fillDisk(B);
            keepBehind(stage, C);
            String reply = stage.ask(B, "INCR " + keys.getFirst());
            stage.crash(A, 60_000);
            stage.pass(3000);
            return reply + " " + stage.insist(B, "GET " + keys.getFirst());
        });
    }

    /** Each hand-over of a partition sends the floors of all databases again. */
    @Test
    void aClearingThatIsKnownAlreadyTakesNoSlotOutOfSync() {
        try (Stage stage = new Stage(Set.of())) {
            assertThat(stage.insist(A, "FLUSHDB")).isEqualTo("OK");
            stage.awaitSync();
            Store store = stage.node(C).store();

            try (StoreSession session = store.session()) {
                store.writeLock().runLocked(() -> session.clear(0, store.floor(0)));
            }

            assertThat(stage.ask(C, "INFO cluster")).contains("cluster_slots_out_of_sync:0");
        }
    }

    @Test
    void afterAClearingAReadRepairAheadOfItsProposalNeedsNoComparison() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(A).getFirst();
            assertThat(stage.insist(A, "FLUSHALL")).isEqualTo("OK");
            stage.awaitSync();
            assertThat(stage.insist(A, "HSET " + key + " field 1")).isEqualTo("1");
            stage.awaitSync();
            stage.holdUpComparisons(true);
            stage.cut(A, C, true);
            assertThat(stage.ask(A, "HSET " + key + " field 2")).isEqualTo("0");
            // A traced read asks a quorum, and is not forwarded.
            assertThat(stage.ask(C, "RT.TRACE HGET " + key + " field")).contains("repair");
            stage.cut(A, C, false);
            stage.pass(3000);

            assertThat(stage.ask(C, "INFO cluster")).contains("cluster_slots_out_of_sync:0");
        }
    }
}
