package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.node.DataLoop;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** A loop's clock stands still during a turn, and must not stand still between two turns. */
final class TurnClockTest {
    @Test
    void aLookAtTheClockBetweenTurnsDoesNotShortenTheNextLifetime(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 1, "io-threads", "1");
                Jedis client = new Jedis("127.0.0.1", cluster.port(0), Patience.MILLIS)) {
            client.set("key", "value");
            DataLoop links = cluster.node(0).dataLoops().getFirst();
            long seenMillis = CompletableFuture.supplyAsync(
                            () -> links.execution().view().nowMillis(), links.loop()::execute)
                    .join();
            cluster.await("time to pass", () -> System.currentTimeMillis() > seenMillis + 5);

            client.pexpire("key", 1_000_000);

            assertThat(client.pexpireTime("key")).isGreaterThan(seenMillis + 1_000_000);
        }
    }
}
