package io.ringtail.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.lock.SlotLocks;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.engine.record.Key;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Chunks go to the stores without stamps. Node 1 borrows the locks of source and target from node 0. */
final class ChunkStampsTest {
    @Test
    void aLenderThatMissesTheChunksStopsTrustingOnlyTheSlotsThatTheyChange() {
        try (Stage stage = new Stage(Set.of())) {
            List<String> keys = stage.keysLedBy(0);
            String members = IntStream.range(0, 100).mapToObj(i -> " m" + i).collect(joining());
            assertThat(stage.insist(0, "SADD " + keys.get(0) + members)).isEqualTo("100");
            stage.pass(500);
            stage.awaitSync();
            SlotStamp source = stampOf(stage, keys.get(0));
            SlotStamp target = stampOf(stage, keys.get(1));
            long sourceBase = source.base();
            long targetBase = target.base();
            stage.lose((from, to, type) -> to == 0 && (type == MessageType.WRITE || type == MessageType.PROPOSE));

            assertThat(stage.ask(1, "SUNIONSTORE " + keys.get(1) + " " + keys.get(0)))
                    .isEqualTo("100");
            SlotLocks locks = stage.node(0).leadership().local.locks;
            stage.passUntil(() -> !locks.isHeldAlone(source.slot()) && !locks.isHeldAlone(target.slot()));

            assertThat(source.isStill(sourceBase)).as("source").isTrue();
            assertThat(target.isStill(targetBase)).as("target").isFalse();
            stage.lose((from, to, type) -> false);
            assertThat(stage.insist(0, "SADD " + keys.get(1) + " m7")).isEqualTo("0");
            stage.awaitSync();
        }
    }

    private static SlotStamp stampOf(Stage stage, String key) {
        return Objects.requireNonNull(
                stage.node(0).leadership().stamps.layout().of(new Key().set(0, key.getBytes(UTF_8))));
    }
}
