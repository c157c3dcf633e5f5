package io.ringtail.simulation;

import static io.ringtail.cluster.message.MessageType.PROPOSE;
import static io.ringtail.cluster.message.MessageType.SCAN;
import static io.ringtail.cluster.message.MessageType.WRITE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower has no resident of a list with a long chain, and runs a command under locks that it has borrowed. */
final class LongChainReadsTest {
    private static final int LEADER = 0;
    private static final int FOLLOWER = 2;
    private static final int COUNT = 60;
    private static final int CHANGES = 8;
    private static final String ON_LOOP = "LMOVE %s %s LEFT RIGHT";
    private static final String IN_BACKGROUND = "SORT %s ALPHA LIMIT 0 20 STORE %s";

    @AutoClose
    private final Stage stage = new Stage(Set.of());

    private final List<MessageType> requests = new ArrayList<>();
    private String list = "";
    private String target = "";

    @BeforeEach
    void makePages() {
        list = stage.keysLedBy(LEADER).getFirst();
        target = stage.keysLedBy(FOLLOWER).getFirst();
        String elements = IntStream.range(0, COUNT).mapToObj(i -> "old" + i).collect(joining(" "));
        assertThat(stage.ask(LEADER, "RPUSH " + list + " " + elements)).isEqualTo(String.valueOf(COUNT));
        stage.pass(500);
        stage.awaitSync();
    }

    /** Each change is a delta, and they change too many leaves for a checkpoint to be due. */
    private void change(int from, int to) {
        for (int i = from; i < to; i++) {
            assertThat(stage.ask(LEADER, "LSET " + list + " " + 7 * i + " new" + i))
                    .isEqualTo("OK");
        }
    }

    private void assertThatItSeesTheChanges(String command) {
        String ignored = stage.ask(FOLLOWER, command.formatted(list, target));
        stage.lose((_, _, _) -> false);

        assertThat(stage.ask(FOLLOWER, "LINDEX " + target + " 0")).isEqualTo("new0");
    }

    @ParameterizedTest
    @ValueSource(strings = {ON_LOOP, IN_BACKGROUND})
    void itReadsItsOwnDeltas(String command) {
        change(0, CHANGES);
        stage.pass(20);
        stage.lose((_, _, type) -> !requests.add(type));

        assertThatItSeesTheChanges(command);

        assertThat(requests).doesNotContain(SCAN);
    }

    @ParameterizedTest
    @ValueSource(strings = {ON_LOOP, IN_BACKGROUND})
    void itAsksAQuorumIfItLacksADelta(String command) {
        stage.holdUpComparisons(true);
        stage.lose((_, to, type) -> to == FOLLOWER && (type == PROPOSE || type == WRITE));
        change(0, 1);
        stage.pass(20);
        stage.lose((_, to, type) -> to == FOLLOWER && type == WRITE);
        change(1, CHANGES);
        stage.lose((_, _, type) -> !requests.add(type));

        assertThatItSeesTheChanges(command);

        assertThat(requests).contains(SCAN);
    }
}
