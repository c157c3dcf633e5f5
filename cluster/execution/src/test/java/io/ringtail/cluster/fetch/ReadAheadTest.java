package io.ringtail.cluster.fetch;

import static io.ringtail.cluster.execution.ExecutionLayer.executionOf;
import static io.ringtail.cluster.quorum.QuorumWorld.hlc;
import static io.ringtail.cluster.quorum.QuorumWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.execution.ExecutionLayer;
import io.ringtail.cluster.quorum.QuorumWorld;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import org.junit.jupiter.api.Test;

/** What was read for a pipeline serves the commands it was read for, and shows what they have changed. */
class ReadAheadTest {
    private final ClientState client = new ClientState();

    @Test
    void commandsThatCameLaterReadAnew() {
        client.fetched.add(key("a"));
        client.fetched.keepFor(2);
        client.nextCommand();
        client.nextCommand();
        assertThat(client.hasFetched()).isTrue();
        client.nextCommand();
        assertThat(client.hasFetched()).isFalse();
    }

    @Test
    void aDatabaseThatIsClearedIsEmptyForTheCommandsBehind() {
        try (QuorumWorld world = ExecutionLayer.world(3)) {
            QuorumWorld.Node node = world.node(1);
            Key[] keys = {key("a")};
            for (QuorumWorld.Node each : world.nodes) {
                each.put(keys[0], hlc(-1000), "v");
            }
            assertThat(executionOf(node).begin(client)).isTrue();
            assertThat(executionOf(node).fetcher().fetch(client, keys, 1, -1, () -> {}))
                    .isFalse();
            world.pass(10);
            Record found = new Record();
            assertThat(executionOf(node).view().read(keys[0], found)).isTrue();
            node.beginTurn();
            executionOf(node).enter(Stripes.ALL);
            executionOf(node).view().clearDatabase(0);
            executionOf(node).commit();
            executionOf(node).exit();
            assertThat(executionOf(node).view().read(keys[0], found)).isFalse();
            world.pass(10);
        }
    }
}
