package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.server.session.Session;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What all clients together may occupy, and how those are told that it cannot be had for. */
class ClientMemoryTest {
    private static final int MEBIBYTE = 1 << 20;

    private static TestServer server(int budgetMebibytes, String... settings) throws IOException {
        HeapData data = new HeapData();
        data.memory = new MemoryBudget((long) budgetMebibytes * MEBIBYTE);
        return new TestServer(data, settings);
    }

    /** As many clients do: redis-py, phpredis, Jedis. */
    @Test
    void aPipelineMayBeWrittenBeforeItsFirstReplyIsRead() throws IOException {
        try (TestServer server = server(64);
                RawClient client = new RawClient(server.port)) {
            // More requests than the buffers of two sockets take.
            String value = "v".repeat(60);
            assertThat(client.ask("SET", "a", value)).isEqualTo("+OK");
            int count = 600_000;
            byte[] get = RawClient.encode("GET", "a");
            ByteArrayOutputStream pipeline = new ByteArrayOutputStream();
            for (int i = 0; i < count; i++) {
                pipeline.writeBytes(get);
            }
            client.send(pipeline.toByteArray());
            for (int i = 0; i < count; i++) {
                assertThat(client.reply()).isEqualTo("$" + value);
            }
        }
    }

    @Test
    void aValueThatCouldNotBeReadAgainIsRefusedByNameAndTheConnectionGoesOn() throws IOException {
        try (TestServer server = server(20);
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("SET", "a", "v".repeat(13 * MEBIBYTE)))
                    .startsWith("-ERR an argument of 13631488 bytes cannot be taken")
                    .contains("up to 12582912 bytes");
            assertThat(client.ask("GET", "a")).isEqualTo("nil");
            assertThat(client.ask("SET", "a", "v".repeat(12 * MEBIBYTE))).isEqualTo("+OK");
            assertThat(client.ask("STRLEN", "a")).isEqualTo(":" + 12 * MEBIBYTE);
            assertThat(client.ask("GET", "a")).hasSize(1 + 12 * MEBIBYTE);
        }
    }

    @Test
    void aTransactionWithARequestThatWasRefusedIsNotRun() throws IOException {
        try (TestServer server = server(20);
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("MULTI")).isEqualTo("+OK");
            assertThat(client.ask("SET", "a", "1")).isEqualTo("+QUEUED");
            assertThat(client.ask("SET", "b", "v".repeat(13 * MEBIBYTE))).startsWith("-ERR an argument");
            assertThat(client.ask("EXEC")).startsWith("-EXECABORT");
            assertThat(client.ask("GET", "a")).isEqualTo("nil");
        }
    }

    @Test
    void anErrorThatEndsTheConnectionIsSeenByAClientThatWritesAllBeforeItReads() throws IOException {
        try (TestServer server = server(64, "proto-max-bulk-len", "1mb");
                RawClient client = new RawClient(server.port)) {
            client.send(RawClient.encode("SET", "a", "v".repeat(30 * MEBIBYTE)));
            assertThat(client.reply()).isEqualTo("-ERR Protocol error: invalid bulk length");
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void unfinishedRequestsOfManyClientsHaveOneBoundAndOthersAreServed() throws IOException {
        try (TestServer server = server(16);
                RawClient honest = new RawClient(server.port)) {
            MemoryBudget budget = server.data.memory;
            List<RawClient> clients = new ArrayList<>();
            try {
                byte[] half = ("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + 3 * MEBIBYTE + "\r\n" + "v".repeat(2 * MEBIBYTE))
                        .getBytes(StandardCharsets.ISO_8859_1);
                for (int i = 0; i < 20; i++) {
                    RawClient client = new RawClient(server.port);
                    clients.add(client);
                    client.send(half);
                    assertThat(honest.ask("SET", "small", "v".repeat(100_000))).isEqualTo("+OK");
                    assertThat(budget.occupiedBytes()).isLessThan(budget.limitBytes() + 2 * MEBIBYTE);
                }
                int refused = 0;
                byte[] rest = ("v".repeat(MEBIBYTE) + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
                for (RawClient client : clients) {
                    client.send(rest);
                    String reply = client.reply();
                    if (!reply.equals("+OK")) {
                        refused++;
                        assertThat(reply).startsWith("-OOM ").contains("all clients together may occupy 16777216 bytes");
                    }
                    assertThat(client.ask("PING")).isEqualTo("+PONG");
                }
                assertThat(refused).isBetween(10, 19);
            } finally {
                for (RawClient client : clients) {
                    client.close();
                }
            }
            await().until(() -> budget.occupiedBytes() < MEBIBYTE);
        }
    }

    @Test
    void aReplyThatIsLargerThanAllMayOccupyIsRefusedByNameAndTheConnectionGoesOn() throws IOException {
        try (TestServer server = server(20);
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("SET", "a", "v".repeat(MEBIBYTE))).isEqualTo("+OK");
            client.send("MGET" + " a".repeat(30) + "\r\n");
            assertThat(client.reply()).startsWith("-OOM ").contains("all clients together may occupy 20971520 bytes");
            assertThat(client.ask("PING")).isEqualTo("+PONG");
            await().until(() -> server.data.memory.occupiedBytes() < MEBIBYTE);
        }
    }

    /** As {@code MSET} of a million pairs has; Redis takes as many as an {@code int} counts. */
    @Test
    void argumentsAreBoundedByTheirBytesAlone() throws IOException {
        int count = 1_200_000;
        try (TestServer server = server(64);
                RawClient client = new RawClient(server.port)) {
            // The store of this test reads each key through reflection, which takes seconds on an idle machine.
            client.socket().setSoTimeout(100_000);
            client.send("*" + (1 + count) + "\r\n$6\r\nEXISTS\r\n" + "$1\r\na\r\n".repeat(count));
            assertThat(client.reply()).isEqualTo(":0");
        }
    }

    @Test
    void theClientWithMostUnreadRepliesGoesWhenAllTogetherAreTooMany() throws IOException {
        try (TestServer server = server(40);
                RawClient modest = new RawClient(server.port);
                RawClient greedy = new RawClient(server.port)) {
            assertThat(modest.ask("SET", "a", "v".repeat(MEBIBYTE))).isEqualTo("+OK");
            // The sockets' own buffers take some of it.
            greedy.send("MGET" + " a".repeat(35) + "\r\n");
            await().until(() -> server.data.memory.occupiedBytes() > 21 * MEBIBYTE);
            modest.send("MGET" + " a".repeat(20) + "\r\n");
            assertThat(modest.reply()).hasSize(20 * (MEBIBYTE + 3));
            assertThat(server.server.services().sessions().all()).hasSize(1);
            await().until(() -> server.data.memory.occupiedBytes() < MEBIBYTE);
        }
    }

    @Test
    void aReadWaitsWhileRepliesOfOthersAreSent() throws IOException {
        try (TestServer server = server(20);
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("SET", "a", "v".repeat(8 * MEBIBYTE))).isEqualTo("+OK");
            server.data.memory.add(15 * MEBIBYTE);
            client.send(RawClient.encode("GET", "a"));
            await().until(() -> server.server.services().sessions().all().stream().anyMatch(Session::isPostponed));
            server.data.memory.add(-15 * MEBIBYTE);
            assertThat(client.reply()).hasSize(1 + 8 * MEBIBYTE);
        }
    }

    @Test
    void aReadForWhichTheHeapIsTooFullIsTriedAgain() throws IOException {
        try (TestServer server = server(20);
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("OUTOFMEMORY", "3")).isEqualTo("+OK");
            assertThat(client.ask("OUTOFMEMORY", "1000")).isEqualTo("-OOM there is no memory for this command now");
            assertThat(client.ask("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void clientsAreShownWithWhatTheirRequestsOccupy() throws IOException {
        try (TestServer server = server(64);
                RawClient half = new RawClient(server.port);
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("CLIENT", "INFO")).contains(" qbuf=26 ");
            half.send("*2\r\n$3\r\nGET\r\n$10\r\n12345");
            await().until(() -> client.ask("CLIENT", "LIST").contains(" qbuf=23 "));
        }
    }

    @Test
    void queuedCommandsArePartOfWhatAClientHolds() throws IOException {
        try (TestServer server = server(20);
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("MULTI")).isEqualTo("+OK");
            String reply = "+QUEUED";
            int queued = 0;
            for (; reply.equals("+QUEUED") && queued < 10; queued++) {
                reply = client.ask("SET", "a", "v".repeat(4 * MEBIBYTE));
            }
            assertThat(reply).startsWith("-OOM ");
            assertThat(queued).isLessThan(6);
            assertThat(client.ask("EXEC")).startsWith("-EXECABORT");
            await().until(() -> server.data.memory.occupiedBytes() < MEBIBYTE);
        }
    }
}
