package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How much memory a proposal takes, and what its writes are told when there is none. Node A leads. */
class ProposalMemoryTest {
    private static final int A = 0;
    private static final int FOLLOWERS = 2;
    private static final int PROPOSAL_BYTES_MAX = 256 << 10;
    private static final int VALUE_BYTES = 20_000;

    private static String value(int index) {
        return Character.toString('a' + index % 26).repeat(VALUE_BYTES) + index;
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void theLargeWritesOfOneTurnGoInSeveralProposalsAndSurviveTheCrashOfAllNodes(int nodes) {
        try (Stage stage = new Stage(Set.of(), nodes)) {
            String prefix = "{" + stage.keysLedBy(A).getFirst() + "}";
            int count = 40;
            AtomicInteger proposals = new AtomicInteger();
            stage.lose((_, _, type) -> {
                proposals.addAndGet(type == MessageType.PROPOSE ? 1 : 0);
                return false;
            });
            List<String> requests = IntStream.range(0, count)
                    .mapToObj(i -> "SET " + prefix + i + " " + value(i))
                    .toList();

            List<String> replies = stage.sendInOneTurn(A, requests);
            stage.passUntil(() -> replies.size() == count);
            stage.pass(100);

            assertThat(replies).containsOnly("OK");
            assertThat(proposals.get() / FOLLOWERS)
                    .isBetween(Math.ceilDiv(count * VALUE_BYTES, PROPOSAL_BYTES_MAX), count / 4);
            IntStream.range(0, nodes).forEach(node -> stage.crash(node, 10));
            stage.pass(3000);
            for (int i = 0; i < count; i++) {
                assertThat(stage.insist(i % nodes, "GET " + prefix + i)).isEqualTo(value(i));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aWriteThatHasLeftBeforeTheHeapRanOutIsNotCalledRefused(int nodes) {
        try (Stage stage = new Stage(Set.of(), nodes)) {
            String key = stage.keysLedBy(A).getFirst();
            stage.ask(A, "SET " + key + " 1");
            stage.pass(200);
            stage.exhaustHeapAfterProposals(true);

            String reply = stage.ask(A, "INCR " + key);

            assertThat(reply).startsWith("TIMEOUT");
            stage.exhaustHeapAfterProposals(false);
            stage.pass(3000);
            for (int node = 0; node < nodes; node++) {
                assertThat(stage.insist(node, "GET " + key)).isEqualTo("2");
            }
        }
    }
}
