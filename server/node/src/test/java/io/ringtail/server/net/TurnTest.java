package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a turn promises: no acknowledgement of what the log has not taken. */
class TurnTest {
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        server = new TestServer();
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    @Test
    void repliesAreHeldUntilTheLogIsDurableAndKeepTheirOrder() throws IOException {
        server.data.holdReplies = true;
        try (RawClient writer = new RawClient(server.port);
                RawClient reader = new RawClient(server.port)) {
            writer.send("SET a 1\r\n");
            await().until(() -> server.data.loggedPosition() == 1);
            reader.send("GET a\r\n");
            reader.socket().setSoTimeout(150);
            assertThatThrownBy(reader::reply).isInstanceOf(SocketTimeoutException.class);
            writer.send("SET a 2\r\n");
            await().until(() -> server.data.loggedPosition() == 2);
            reader.socket().setSoTimeout(10_000);
            server.data.makeDurable();
            assertThat(writer.reply()).isEqualTo("+OK");
            assertThat(writer.reply()).isEqualTo("+OK");
            assertThat(reader.reply()).isEqualTo("$1");
        }
    }

    @Test
    void whatComesWhileClientsAreServedSharesTheirTurnIfOtherNodesAreToBeTold() throws IOException {
        server.data.hasOtherNodes = true;
        try (RawClient first = new RawClient(server.port);
                RawClient a = new RawClient(server.port);
                RawClient b = new RawClient(server.port);
                RawClient late = new RawClient(server.port)) {
            for (RawClient client : List.of(first, a, b, late)) {
                client.ask("PING");
            }
            // Sent while the loop is busy with this: what it finds next is certain.
            server.data.written = key -> {
                switch (key) {
                    case "first" -> {
                        send(a, "SET a 1\r\n");
                        send(b, "SET b 1\r\n");
                    }
                    case "b" -> send(late, "SET late 1\r\n");
                    default -> {}
                }
            };
            assertThat(first.ask("SET", "first", "1")).isEqualTo("+OK");
            for (RawClient client : List.of(a, b, late)) {
                assertThat(client.reply()).isEqualTo("+OK");
            }
            assertThat(server.data.loggedPosition()).as("turns").isEqualTo(1);
        }
    }

    @Test
    void aRequestThatArrivesLateInATurnSeesWhatHasExpiredMeanwhile() throws IOException {
        server.data.hasOtherNodes = true;
        try (RawClient first = new RawClient(server.port);
                RawClient late = new RawClient(server.port)) {
            late.ask("PING");
            server.data.written = _ -> {
                long expiredMillis = System.currentTimeMillis() + 20;
                await().until(() -> System.currentTimeMillis() > expiredMillis);
                send(late, "EXISTS lock\r\n");
            };

            assertThat(first.ask("SET", "lock", "1", "PX", "20")).isEqualTo("+OK");

            assertThat(late.reply()).isEqualTo(":0");
        }
    }

    @Test
    void shortAndLongRequestsOfOneTurnRunInTheOrderOfTheirArrival() throws IOException {
        try (RawClient first = new RawClient(server.port);
                RawClient brief = new RawClient(server.port);
                RawClient lengthy = new RawClient(server.port)) {
            whileBusy(first, List.of(brief, lengthy), () -> {
                send(brief, "SET k brief\r\n");
                send(lengthy, "PING " + "x".repeat(5000) + "\r\nSTRLEN k\r\n");
            });
            assertThat(lengthy.reply()).contains("xxx");
            assertThat(lengthy.reply()).isEqualTo(":5");
        }
    }

    @Test
    void aLargeReplyDoesNotWaitForTheOtherClientsOfItsTurn() throws IOException {
        try (RawClient first = new RawClient(server.port);
                RawClient reader = new RawClient(server.port);
                RawClient a = new RawClient(server.port);
                RawClient b = new RawClient(server.port)) {
            String value = "v".repeat(20_000);
            assertThat(reader.ask("SET", "large", value)).isEqualTo("+OK");
            whileBusy(first, List.of(reader, a, b), () -> {
                send(reader, "SET read 1\r\nGET large\r\n");
                send(a, "SET a 1\r\n");
                send(b, "SET b 1\r\n");
            });
            for (RawClient client : List.of(reader, a, b)) {
                assertThat(client.reply()).isEqualTo("+OK");
            }
            assertThat(reader.reply()).isEqualTo("$" + value);
            assertThat(server.data.loggedPosition()).as("turns: the value, first, reader, a and b").isEqualTo(4);
        }
    }

    @Test
    void whatAClientHasSentBeforeItResetsItsConnectionIsRun() throws IOException {
        try (RawClient first = new RawClient(server.port);
                RawClient hasty = new RawClient(server.port)) {
            hasty.socket().setSoLinger(true, 0);
            whileBusy(first, List.of(hasty), () -> {
                send(hasty, "SET k 1\r\n");
                assertThatCode(hasty::close).doesNotThrowAnyException();
            });
            await().until(() -> first.ask("EXISTS", "k").equals(":1"));
        }
    }

    @Test
    void aClientThatIsKilledEarlierInTheTurnRunsNothing() throws IOException {
        try (RawClient first = new RawClient(server.port);
                RawClient killer = new RawClient(server.port);
                RawClient killed = new RawClient(server.port)) {
            String id = killed.ask("CLIENT", "ID").substring(1);
            whileBusy(first, List.of(killer, killed), () -> {
                send(killer, "CLIENT KILL ID " + id + "\r\n");
                send(killed, "SET k 1\r\n");
            });
            assertThat(killer.reply()).isEqualTo(":1");
            assertThat(killer.ask("EXISTS", "k")).isEqualTo(":0");
        }
    }

    /** Has others send while the loop runs a command of one client, so that the loop reads them in one turn. */
    private void whileBusy(RawClient client, List<RawClient> others, Runnable sending) throws IOException {
        for (RawClient other : others) {
            other.ask("PING");
        }
        // The system lists a socket that was read last ahead of others, until the loop has looked once more.
        client.ask("PING");
        server.data.written = key -> {
            if (key.equals("busy")) {
                sending.run();
            }
        };
        assertThat(client.ask("SET", "busy", "1")).isEqualTo("+OK");
    }

    /** Returns when the server's system has it. */
    private void send(RawClient client, String command) {
        try {
            client.send(command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        await().until(() -> isUnread(client.socket().getLocalPort(), server.port));
    }

    /** Whether a connection of this machine has bytes that its receiver has not read yet, by proc(5). */
    private static boolean isUnread(int from, int to) throws IOException {
        List<String> connections = new ArrayList<>(Files.readAllLines(Path.of("/proc/net/tcp")));
        connections.addAll(Files.readAllLines(Path.of("/proc/net/tcp6")));
        return connections.stream()
                .map(line -> line.strip().split("\\s+"))
                .anyMatch(fields -> fields[1].endsWith(String.format(":%04X", to))
                        && fields[2].endsWith(String.format(":%04X", from))
                        && !fields[4].endsWith(":00000000"));
    }

    @Test
    void connectionThatQuitsIsClosedOnlyAfterItsHeldReplies() throws IOException {
        server.data.holdReplies = true;
        try (RawClient client = new RawClient(server.port)) {
            client.send("SET a 1\r\nQUIT\r\n");
            await().until(() -> server.data.loggedPosition() == 1);
            server.data.makeDurable();
            assertThat(client.reply()).isEqualTo("+OK");
            assertThat(client.reply()).isEqualTo("+OK");
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void refusedTurnAnswersEveryCommandOfWhoeverWroteInItWithTheReason() throws IOException {
        server.data.refuseTurns = "MISCONF the disk is full";
        try (RawClient client = new RawClient(server.port)) {
            client.send("PING\r\nSET a 1\r\nGET a\r\n");
            for (int i = 0; i < 3; i++) {
                assertThat(client.reply()).isEqualTo("-MISCONF the disk is full");
            }
            assertThat(client.ask("PING")).isEqualTo("+PONG");
            server.data.refuseTurns = null;
            assertThat(client.ask("SET", "a", "2")).isEqualTo("+OK");
        }
    }

    @Test
    void refusedWriteOnAWorkerIsAnsweredWithTheReason() throws IOException {
        server.data.coldPrefix = "cold";
        server.data.refuseTurns = "MISCONF the disk is full";
        try (RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("APPEND", "cold", "x")).isEqualTo("-MISCONF the disk is full");
        }
    }

    @Test
    void writesAreRefusedAtOnceWhileTheStoreTakesNoneAndReadsGoOn() throws IOException {
        try (RawClient client = new RawClient(server.port)) {
            client.ask("SET", "a", "1");
            server.data.refusal = "MISCONF the last sync failed";
            assertThat(client.ask("SET", "a", "2")).isEqualTo("-MISCONF the last sync failed");
            assertThat(client.ask("GET", "a")).isEqualTo("$1");
        }
    }
}
