package io.ringtail.bench.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.bench.load.ServerUnderTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class PacedClientsTest {
    private final Dataset dataset = new Dataset(500, 64);

    @Test
    void clientsTellRightAnswersFromWrongOnesAndFromLostConnections() throws IOException {
        try (ServerUnderTest server = ServerUnderTest.ringtail(-1, 64, List.of())) {
            List<Integer> ports = List.of(server.port(), server.port());
            assertThat(dataset.sendAll(ports, false)).isEqualTo(500);
            assertThat(dataset.sendAll(ports, true)).isZero();
            assertThat(dataset.sendAll(ports, false)).isZero();

            try (PacedClients clients = new PacedClients(dataset, 2, 200, ports)) {
                PacedClients.Felt quiet = feel(clients, felt -> felt.latencies.getTotalCount() > 20);
                assertThat(quiet.lastError).isEmpty();
                server.request("FLUSHALL");
                feel(clients, felt -> felt.wrong > 0);
                server.request("CLIENT", "KILL", "TYPE", "normal");
                feel(clients, felt -> felt.lost >= 2);
                feel(clients, felt -> felt.latencies.getTotalCount() > 20);
            }
        }
    }

    private static PacedClients.Felt feel(PacedClients clients, Predicate<PacedClients.Felt> isEnough) {
        PacedClients.Felt felt = new PacedClients.Felt();
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            felt.add(clients.take());
            return isEnough.test(felt);
        });
        return felt;
    }
}
