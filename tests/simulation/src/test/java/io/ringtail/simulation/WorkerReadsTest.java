package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read may leave its event loop before it has come to all of its keys. */
final class WorkerReadsTest {
    @ParameterizedTest
    @ValueSource(strings = {"LCS text #", "SORT_RO list ALPHA LIMIT 0 1 GET *", "SORT list ALPHA LIMIT 0 1 GET *"})
    void aReadOnAWorkerSeesTheEarlierWriteOfItsPipeline(String read) {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(0).getFirst();
            assertThat(stage.ask(0, "SET text " + "x".repeat(40_000))).isEqualTo("OK");
            assertThat(stage.ask(0, "RPUSH list " + key + " z".repeat(9999))).isEqualTo("10000");
            stage.awaitSync();
            stage.cut(1, 0, true);
            CompletableFuture<String> reply = stage.send(1, "SET " + key + " xxx;" + read.replace("#", key));
            stage.pass(200);
            stage.cut(1, 0, false);
            stage.passUntil(reply::isDone);
            assertThat(reply.join()).isEqualTo("xxx");
        }
    }
}
