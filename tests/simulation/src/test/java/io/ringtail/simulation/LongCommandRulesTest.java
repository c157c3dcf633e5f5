package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Long scripts and entries in chunks, one step after the other. */
final class LongCommandRulesTest {
    @Test
    void aLongScriptFindsTheFieldsOfAHashThatExpiresWhileItRuns() {
        try (Stage stage = new Stage(Set.of())) {
            String ignored = stage.insist(0, "MULTI;HSET h a 1 b 1 c 1 d 1 e 1;PEXPIRE h 500;EXEC");
            String reply = stage.ask(0, Requests.longScript(Set.of("h"), List.of("HLEN h", "HVALS h"), 2000));

            assertThat(reply).isEqualTo("5 1 1 1 1 1");
            assertThat(stage.ask(0, "EXISTS h")).isEqualTo("0");
        }
    }

    /** After a timeout the entries would be gone, or pending for a consumer that has never seen them. */
    @Test
    void aForwardedCommandThatTakesManyElementsIsAwaitedBeyondTheTimeouts() {
        try (Stage stage = new Stage(Set.of())) {
            String tag = "{" + stage.keysLedBy(0).getFirst() + "}";
            String fill = "XADD @s 1-# f v;RPUSH @l 1-#;ZADD @z # 1-#".replace("@", tag);
            IntStream.rangeClosed(1, 150).forEach(i -> stage.insist(0, fill.replace("#", Integer.toString(i))));
            assertThat(stage.insist(0, "XGROUP CREATE " + tag + "s g 0")).isEqualTo("OK");

            for (String command : List.of(
                    "XREADGROUP GROUP g a BLOCK 1 STREAMS @s >",
                    "XREADGROUP GROUP g a STREAMS @s 0",
                    "XAUTOCLAIM @s g b 0 0 COUNT 149",
                    "LPOP @l 149",
                    "BZMPOP 1 1 @z MIN COUNT 149")) {
                // Simulated work takes no time, so scripts keep the threads for the background busy.
                for (String key : stage.keysLedBy(0).subList(1, 9)) {
                    var _ = stage.send(0, Requests.longScript(Set.of(key), List.of("INCR " + key, "GET " + key), 6000));
                }
                stage.pass(50);
                var reply = stage.send(1, command.replace("@", tag));
                stage.pass(4500);
                assertThat(reply).as(command).isNotDone();
                stage.passUntil(reply::isDone);
                assertThat(reply.join()).as(command).contains("1-1 ", "1-149");
            }
        }
    }

    @Test
    void aBlockedClientTakesManyElementsBeforeTheNextCommand() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(0).getFirst();
            var blocked = stage.send(0, "BLMPOP 0 1 " + key + " LEFT COUNT 30");
            stage.pass(500);
            assertThat(stage.ask(0, "RPUSH " + key + " e".repeat(30) + " last;LPOP " + key))
                    .isEqualTo("last");
            stage.passUntil(blocked::isDone);
            assertThat(blocked).isCompletedWithValue(key + " e".repeat(30));
        }
    }

    /** Reads leave the queue of a slot whose first job is suspended. If that job is a read itself, it must stay. */
    @Test
    void aSuspendedReadLeavesNoSuspensionToTheNextJobsOfItsSlot() {
        try (Stage stage = new Stage(Set.of())) {
            assertThat(stage.insist(0, "TOPK.RESERVE top 10 1000 4 0.9")).isEqualTo("OK");
            String ignored = stage.insist(0, "TOPK.INCRBY top a 9");

            // The read queues behind a write of its pipeline, and is long enough for the background.
            var read = stage.send(0, "INCR {top}count;TOPK.COUNT top" + " a".repeat(40));
            stage.pass(3000);
            var next = stage.send(0, "INCR {top}count");
            stage.pass(3000);

            assertThat(read).isCompletedWithValue("9 ".repeat(40).strip());
            assertThat(next).isCompletedWithValue("2");
        }
    }

    /** Another leader finishes an entry in chunks. Its proposer then changes the same tree past the leaders. */
    @Test
    void aWeakWriteFollowsTheChunksThatItsNodeHasProposed() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(0).getFirst();
            assertThat(stage.insist(0, "ZADD " + key + " 1 first")).isEqualTo("1");
            boolean[] isProposed = {false};
            boolean[] hasChunks = {false};
            stage.lose((from, _, type) -> {
                hasChunks[0] |= from == 0 && type == MessageType.WRITE;
                isProposed[0] |= hasChunks[0] && type == MessageType.PROPOSE;
                return false;
            });
            String many = "MSET {k}1 1 {k}2 1 {k}3 1 {k}4 1 {k}5 1".replace("k", key);
            var _ = stage.send(0, Requests.transaction("ZADD " + key + " 2 chunked", many));
            stage.passUntil(() -> isProposed[0]);
            isolateFirst(stage);
            assertThat(stage.insist(1, "ZRANGE " + key + " 0 -1")).isEqualTo("first chunked");
            stage.heal();
            // Neither a hint nor a comparison brings the proposer its own change.
            stage.lose((_, to, type) -> type == MessageType.COMPARE || (to == 0 && type == MessageType.WRITE));
            stage.pass(10_000);
            // Alone, the proposer runs the weak write itself.
            isolateFirst(stage);

            assertThat(stage.ask(0, "RT.CONSISTENCY READ ONE WRITE ONE;ZADD " + key + " 3 weak"))
                    .isEqualTo("1");

            stage.heal();
            stage.holdUpComparisons(false);
            stage.pass(10_000);
            assertThat(stage.insist(1, "ZRANGE " + key + " 0 -1")).isEqualTo("first chunked weak");
        }
    }

    private static void isolateFirst(Stage stage) {
        for (int other : List.of(1, 2)) {
            stage.cut(other, 0, true);
            stage.cut(0, other, true);
            stage.breakLinks(0, other);
        }
        stage.pass(10_000);
    }
}
