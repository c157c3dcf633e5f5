package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.cluster.memory.MemoryBudget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More clients than the budget could serve at once. {@code ringtail bench clients} does the same at full size. */
class ManyClientsTest {
    private static final int CLIENTS = 150;
    private static final int SETS = 50;
    private static final String PIPELINE =
            ("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1000\r\n" + "v".repeat(1000) + "\r\n").repeat(SETS);

    private final MemoryBudget budget = new MemoryBudget(4 << 20);
    private final List<RawClient> clients = new ArrayList<>();
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        HeapData data = new HeapData();
        data.memory = budget;
        server = new TestServer(data, "io-threads", "1");
    }

    @AfterEach
    void stop() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        server.close();
        // A loop tells the budget in steps.
        assertThat(Math.abs(budget.occupiedBytes())).isLessThan(256 << 10);
    }

    private List<RawClient> connect(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            clients.add(new RawClient(server.port));
            assertThat(clients.getLast().ask("PING")).isEqualTo("+PONG");
        }
        return List.copyOf(clients.subList(clients.size() - count, clients.size()));
    }

    @Test
    void pipelinesThatCannotRunWaitInTheirSocketsWhileShortRequestsAreServed() throws IOException {
        RawClient operator = connect(1).getFirst();
        List<RawClient> writers = connect(CLIENTS);
        assertThat(operator.ask("CLIENT", "PAUSE", "600000", "WRITE")).isEqualTo("+OK");
        for (RawClient writer : writers) {
            writer.send(PIPELINE);
            assertThat(operator.ask("PING")).isEqualTo("+PONG");
        }
        long occupied = budget.occupiedBytes();
        assertThat(operator.ask("CLIENT", "UNPAUSE")).isEqualTo("+OK");

        assertThat(occupied).isLessThan(budget.limitBytes());
        for (RawClient writer : writers) {
            for (int i = 0; i < SETS; i++) {
                assertThat(writer.reply()).isEqualTo("+OK");
            }
        }
    }

    @Test
    void aClientThatWaitsInLineIsAnsweredAfterItHasShutItsOutput() throws IOException {
        List<RawClient> all = connect(CLIENTS);
        budget.add(5 << 19);
        all.getFirst().send("PING\r\n".repeat(SETS));
        assertThat(all.getLast().ask("PING")).isEqualTo("+PONG");
        all.getFirst().socket().shutdownOutput();
        assertThat(all.getLast().ask("PING")).isEqualTo("+PONG");
        budget.add(-5 << 19);

        for (int i = 0; i < SETS; i++) {
            assertThat(all.getFirst().reply()).isEqualTo("+PONG");
        }
    }

    @Test
    void clientsThatStopWithinARequestKeepLittleAndHoldUpNobody() throws IOException {
        for (RawClient client : connect(CLIENTS)) {
            client.send(PIPELINE + "*1\r\n");
            for (int i = 0; i < SETS; i++) {
                assertThat(client.reply()).isEqualTo("+OK");
            }
        }
        assertThat(budget.occupiedBytes()).isLessThan(budget.limitBytes() / 2);
    }

    @Test
    void aClientThatTricklesALargeRequestHoldsUpNobody() throws IOException {
        List<RawClient> all = connect(CLIENTS);
        RawClient slow = all.getFirst();
        slow.send("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$900000\r\n" + "v".repeat(100_000));
        assertThat(all.get(1).ask("PING")).isEqualTo("+PONG");
        all.getLast().send("ECHO " + "e".repeat(300) + "\r\n");
        await().pollInterval(Duration.ofMillis(5)).until(() -> {
            slow.send("v");
            return all.getLast().socket().getInputStream().available() > 0;
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"WATCH", "SUBSCRIBE", "BLPOP", "CLIENT TRACKING ON\r\nMGET"})
    void whatACommandLeavesBehindIsCounted(String command) throws IOException {
        int count = command.equals("WATCH") ? 8000 : 2500;
        String keys = IntStream.range(0, count).mapToObj(i -> " " + i).collect(Collectors.joining());
        connect(1).getFirst().send(command + keys + " 0\r\n");

        await().until(() -> budget.occupiedBytes() > 600_000);
    }

    @Test
    void connectionsLeaveSomeMemoryToRequests() throws IOException {
        RawClient first = connect(1).getFirst();
        long others = budget.limitBytes() / 8 * 7;
        budget.addLasting(others);
        try (RawClient refused = new RawClient(server.port)) {
            assertThat(refused.reply()).isEqualTo("-ERR max number of clients reached");
        }
        assertThat(first.ask("PING")).isEqualTo("+PONG");
        budget.addLasting(-others);
    }
}
