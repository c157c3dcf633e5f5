package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A record that was fetched for one read does not answer a later read that asks for more replicas. */
@Timeout(value = Patience.SECONDS, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FetchAheadLevelTest {

    @Test
    void levelThatIsRaisedInAPipelineHoldsForTheNextRead(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster =
                LocalCluster.start(directory, 3, "partitions", "16", "keyspace", "two: replication-factor 2")) {
            cluster.awaitLeaders();
            cluster.stop(2);
            int refusals = 0;
            try (WireClient client = new WireClient(cluster.port(0))) {
                // The client's node lacks some of these keys, and fetches them from their only live replica.
                for (int i = 0; i < 40; i++) {
                    String key = "two:" + i;
                    assertThat(client.text("RT.CONSISTENCY", "READ", "ALL")).isEqualTo("OK");
                    client.add("GET", key);
                    client.flush();
                    boolean isRefused = client.receive() instanceof Reply.Failure;
                    refusals += isRefused ? 1 : 0;

                    client.add("RT.CONSISTENCY", "READ", "ONE");
                    client.add("GET", key);
                    client.add("RT.CONSISTENCY", "READ", "ALL");
                    client.add("GET", key);
                    client.flush();
                    for (String expected : List.of("OK", "(nil)", "OK")) {
                        assertThat(WireClient.text(client.receive())).isEqualTo(expected);
                    }
                    assertThat(client.receive() instanceof Reply.Failure)
                            .as(key)
                            .isEqualTo(isRefused);
                }
            }
            assertThat(refusals).isPositive();
        }
    }
}
