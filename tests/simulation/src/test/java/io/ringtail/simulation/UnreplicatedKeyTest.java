package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command joins a key that has one replica with a key that has three. */
class UnreplicatedKeyTest {
    private static final Keyspace SINGLE =
            new Keyspace("single:", 1, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false);

    /** Messages between nodes take less. */
    private static final long TRAVEL_MILLIS = 5;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void afterTheReplyTheOtherKeyOutlivesThatReplica(int leaderOfOther) {
        try (Stage stage = Stage.syncingEverySecond(List.of(Keyspace.DEFAULT, SINGLE), 3)) {
            String single = IntStream.range(0, 100)
                    .mapToObj(number -> "single:" + number)
                    .filter(key -> stage.replicasOf(key).equals(List.of(0)))
                    .findFirst()
                    .orElseThrow();
            String other = stage.keysLedBy(leaderOfOther).getFirst();
            String ignored = stage.insist(0, "SET " + single + " v");
            stage.pass(100);

            assertThat(stage.insist(0, "RENAMENX " + single + " " + other)).isEqualTo("1");
            stage.pass(TRAVEL_MILLIS);
            stage.crash(0, 3_600_000);
            stage.pass(10_000);

            assertThat(stage.ask(1, "APPEND " + other + " w")).isEqualTo("2");
        }
    }
}
