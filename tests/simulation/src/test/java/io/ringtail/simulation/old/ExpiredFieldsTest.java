package io.ringtail.simulation.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.Key;
import io.ringtail.simulation.SimulatedNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A hash grows out of its header. One field's value stays there, and only its increments get a record. */
final class ExpiredFieldsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theIncrementsOfAnExpiredFieldAreNotAddedToItsNextValue(boolean isCopiedFirst) throws IOException {
        try (ScriptedCluster cluster = new ScriptedCluster()) {
            cluster.join();
            cluster.join();
            // A transaction on two slots runs at the client's node, so each hash has another writer.
            for (int node = 0; node < 3; node++) {
                String key = "{h}" + node;
                cluster.ask(0, "HSET " + key + " stays 1 counted 3", "HPEXPIRE " + key + " 500 FIELDS 1 counted");
                cluster.ask(
                        node,
                        "MULTI",
                        "HSET " + key + " a 1 b 1 c 1",
                        "HINCRBY " + key + " counted 9",
                        "SET other 1",
                        "EXEC");
            }
            cluster.members.pass(3000);
            long expiredMillis = cluster.members.nowMillis();
            Key slot = new Key().set(0, "{h}".getBytes(StandardCharsets.UTF_8));
            for (SimulatedNode node : cluster.members.running()) {
                cluster.members.await("expiries settle", () -> AgingCluster.isSettledAt(node, "{h}", expiredMillis));
                if (node.leadership().local.shards().of(slot).term() != 0) {
                    node.store().flush();
                    node.store().compact();
                }
            }
            cluster.awaitSync();

            for (int hash = 0; hash < 3; hash++) {
                cluster.ask(0, isCopiedFirst ? "HSET {h}" + hash + " d 1" : "PING", "HSET {h}" + hash + " counted 100");
                for (int node = 0; node < 3; node++) {
                    assertThat(cluster.ask(node, "HGET {h}" + hash + " counted"))
                            .isEqualTo("100");
                }
            }
        }
    }
}
