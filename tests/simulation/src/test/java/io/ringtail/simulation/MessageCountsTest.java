package io.ringtail.simulation;

import static io.ringtail.cluster.message.MessageType.CONFIRM;
import static io.ringtail.cluster.message.MessageType.PROPOSE;
import static io.ringtail.cluster.message.MessageType.READ;
import static io.ringtail.cluster.message.MessageType.SCAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a command costs among three nodes that are in sync. Node A leads its key. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MessageCountsTest {
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;
    private static final int READS = 60;

    private final Stage stage = new Stage(Set.of());
    private final String tag = stage.keysLedBy(A).getFirst();
    private final List<MessageType> requests = new ArrayList<>();
    private String key = "";
    private int keys;

    @BeforeEach
    void begin() {
        key = "{" + tag + "}" + keys++;
        stage.awaitSync();
    }

    @AfterEach
    void heal() {
        stage.lose((from, to, type) -> false);
        stage.heal();
    }

    @AfterAll
    void close() {
        stage.close();
    }

    private void noteRequests() {
        requests.clear();
        stage.lose((from, to, type) -> {
            requests.add(type);
            return false;
        });
    }

    private long lookups() {
        return IntStream.of(A, B, C)
                .mapToLong(node -> stage.node(node).confirmationLookups())
                .sum();
    }

    @ParameterizedTest
    @CsvSource({
        "SET %s v, GET %s, v",
        "SET %s v, GET %s-missing, nil",
        "HSET %s f v, HGET %s f, v",
        "SADD %s m, SISMEMBER %s m, 1",
        "RPUSH %s v, LINDEX %s 0, v",
        "ZADD %s 1 m, ZRANK %s m, 0"
    })
    void noSecondNodeLooksUpWhatIsRead(String write, String read, String reply) {
        String ignored = stage.ask(A, write.formatted(key));
        stage.pass(100);
        long before = lookups();
        noteRequests();

        assertThat(IntStream.range(0, READS))
                .allMatch(i -> stage.ask(i % 3, read.formatted(key)).equals(reply));

        assertThat(lookups()).isEqualTo(before);
        // The network has jitter, and a read whose confirmation is slow asks the third replica.
        assertThat(Collections.frequency(requests, READ)).isLessThanOrEqualTo(READS / 10);
        assertThat(requests).contains(CONFIRM).doesNotContain(SCAN);
    }

    /** Returns the lookups that a read at C costs, if the replica that it asks has a write that C still lacks. */
    private long lookupsOfOvertakenRead(String write, String reply) {
        assertThat(stage.ask(A, "SADD " + key + " first")).isEqualTo("1");
        stage.pass(100);
        stage.cut(A, C, true);
        assertThat(stage.ask(A, write)).isEqualTo("1");
        long before = lookups();
        requests.clear();
        stage.lose((from, to, type) -> {
            stage.cut(A, C, false);
            return from == C && !requests.add(type);
        });

        assertThat(stage.ask(C, "SCARD " + key)).isEqualTo(reply);
        assertThat(requests).containsSubsequence(CONFIRM, CONFIRM);
        return lookups() - before;
    }

    @Test
    void aReadOfTheKeyThatIsBeingWrittenStaysWithTheStamp() {
        assertThat(lookupsOfOvertakenRead("SADD " + key + " second", "2")).isZero();
    }

    @Test
    void aReadGoesByVersionsWhileAnotherKeyOfItsSlotIsBeingWritten() {
        assertThat(lookupsOfOvertakenRead("SADD " + key + "-other member", "1")).isPositive();
    }

    /** The client is answered although its node hears nothing after the first message that the leader sends it. */
    @ParameterizedTest
    @CsvSource({"SET %s v, OK", "INCR %s, 1", "HSET %s f v, 1", "SADD %s m, 1", "RPUSH %s v, 1", "ZADD %s 1 m, 1"})
    void aForwardedWriteTakesOneRoundTrip(String write, String reply) {
        requests.clear();
        stage.lose((from, to, type) -> {
            if (to == B && type == PROPOSE) {
                stage.cut(A, B, true);
            }
            requests.add(type);
            return false;
        });
        CompletableFuture<String> written = stage.send(B, write.formatted(key));
        stage.pass(100);

        assertThat(written).isCompletedWithValue(reply);
        assertThat(requests).doesNotContain(READ, SCAN, CONFIRM);
    }
}
