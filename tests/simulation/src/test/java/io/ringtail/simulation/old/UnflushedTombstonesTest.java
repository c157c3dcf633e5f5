package io.ringtail.simulation.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.simulation.SimulatedNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A tombstone settles while it is still in the memtable, and the record that it hides is in a table. */
final class UnflushedTombstonesTest {
    @Test
    void aMemberThatIsAddedAndRemovedAgainStaysGone() throws IOException {
        try (ScriptedCluster cluster = new ScriptedCluster()) {
            cluster.join();
            cluster.join();
            List<String> keys = List.of("{set}0", "{set}1", "{set}2");
            for (int node = 0; node < keys.size(); node++) {
                // A transaction on two slots runs at the client's node, which for two sets is not the leader.
                cluster.ask(node, "MULTI", "SADD " + keys.get(node) + " a b c d e", "SET other 1", "EXEC");
            }
            cluster.awaitSync();
            flush(cluster);
            keys.forEach(key -> cluster.ask(0, "SREM " + key + " a"));
            long removedMillis = cluster.members.nowMillis();
            for (SimulatedNode node : cluster.members.running()) {
                cluster.members.await("removals settle", () -> AgingCluster.isSettledAt(node, "{set}", removedMillis));
            }

            keys.forEach(key -> cluster.ask(0, "SADD " + key + " a"));
            keys.forEach(key -> cluster.ask(0, "SREM " + key + " a"));
            flush(cluster);

            assertThat(keys)
                    .map(key -> cluster.ask(0, "SISMEMBER " + key + " a"))
                    .containsOnly("0");
        }
    }

    private static void flush(ScriptedCluster cluster) throws IOException {
        for (SimulatedNode node : cluster.members.running()) {
            node.store().flush();
        }
    }
}
