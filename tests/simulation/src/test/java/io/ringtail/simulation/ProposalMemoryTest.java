package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How much memory a proposal takes, and what its writes are told when there is none. Node A leads. */
class ProposalMemoryTest {
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;
    private static final int NODES_MAX = 5;
    private static final int WRITE_COUNT = 40;
    private static final int PROPOSAL_BYTES_MAX = 256 << 10;
    private static final int VALUE_BYTES = 20_000;

    private static String value(int index) {
        return Character.toString('a' + index % 26).repeat(VALUE_BYTES) + index;
    }

    /** Has node A take {@value #WRITE_COUNT} large writes in one turn. Returns the prefix of their keys. */
    private static String writeInSeveralProposals(Stage stage) {
        String prefix = "{" + stage.keysLedBy(A).getFirst() + "}";
        int[] proposalsByReceiver = new int[NODES_MAX];
        stage.lose((_, to, type) -> {
            proposalsByReceiver[to] += type == MessageType.PROPOSE ? 1 : 0;
            return false;
        });
        List<String> requests = IntStream.range(0, WRITE_COUNT)
                .mapToObj(i -> "SET " + prefix + i + " " + value(i))
                .toList();

        List<String> replies = stage.sendInOneTurn(A, requests);
        stage.passUntil(() -> replies.size() == WRITE_COUNT);
        stage.pass(100);

        assertThat(replies).containsOnly("OK");
        assertThat(IntStream.of(proposalsByReceiver).max().orElseThrow())
                .isBetween(Math.ceilDiv(WRITE_COUNT * VALUE_BYTES, PROPOSAL_BYTES_MAX), WRITE_COUNT / 4);
        return prefix;
    }

    private static void assertThatAllAreRead(Stage stage, String prefix, IntUnaryOperator nodeOfRead) {
        for (int i = 0; i < WRITE_COUNT; i++) {
            assertThat(stage.insist(nodeOfRead.applyAsInt(i), "GET " + prefix + i))
                    .isEqualTo(value(i));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, NODES_MAX})
    void theLargeWritesOfOneTurnGoInSeveralProposalsAndSurviveTheCrashOfAllNodes(int nodes) {
        try (Stage stage = new Stage(Set.of(), nodes)) {
            String prefix = writeInSeveralProposals(stage);

            IntStream.range(0, nodes).forEach(node -> stage.crash(node, 10));
            stage.pass(3000);

            assertThatAllAreRead(stage, prefix, i -> i % nodes);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {11, 12, 13})
    void followersOfAnOlderReleaseKeepThemWithoutTheLeader(int version) {
        try (Stage stage = new Stage(Set.of(), List.of(ProtocolVersion.NEWEST, version, version))) {
            String prefix = writeInSeveralProposals(stage);

            stage.crash(A, 600_000);
            stage.pass(3000);

            assertThatAllAreRead(stage, prefix, i -> B + i % 2);
        }
    }

    @Test
    void theySurviveARestartOfTheLeaderWhileTheDiskOfAFollowerIsFull() {
        try (Stage stage = new Stage(Set.of())) {
            stage.fillDisk(C);
            stage.pass(6000);
            String prefix = writeInSeveralProposals(stage);

            stage.crash(A, 10);
            stage.pass(3000);

            assertThatAllAreRead(stage, prefix, i -> i % 3);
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
