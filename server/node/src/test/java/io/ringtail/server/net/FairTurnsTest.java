package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Neither deep pipelines nor a slow disk hold back the replies of other clients. */
class FairTurnsTest {
    private final HeapData data = new HeapData();
    private final List<String> written = new CopyOnWriteArrayList<>();

    @BeforeEach
    void noteWrites() {
        data.written = written::add;
    }

    /** Each command uses up a turn. */
    private TestServer serverWithShortTurns() throws IOException {
        data.turnNanosMax = 1;
        return new TestServer(data);
    }

    @Test
    void readersGoOnWhileWritersAreThrottled() throws IOException {
        data.throttleNanos = TimeUnit.HOURS.toNanos(1);
        try (TestServer server = new TestServer(data);
                RawClient writer = new RawClient(server.port);
                RawClient reader = new RawClient(server.port)) {
            assertThat(writer.ask("SET", "k", "first")).isEqualTo("+OK");
            writer.send("MULTI\r\nSET k second\r\nEXEC\r\n");
            assertThat(writer.reply()).isEqualTo("+OK");
            assertThat(writer.reply()).isEqualTo("+QUEUED");
            assertThat(reader.ask("GET", "k")).isEqualTo("$first");
            reader.send("GET k\r\nSET k third\r\n");
            assertThat(reader.reply()).isEqualTo("$first");
            assertThat(data.loggedPosition()).as("turns that wrote").isEqualTo(1);
        }
    }

    @Test
    void throttledWritersTakeTurnsAndKeepTheirOrder() throws IOException {
        data.throttleNanos = TimeUnit.MILLISECONDS.toNanos(1);
        try (TestServer server = serverWithShortTurns();
                RawClient eager = new RawClient(server.port);
                RawClient other = new RawClient(server.port)) {
            sendAtFirstWrite(other, "SET other 1\r\n");
            eager.send("INCR eager\r\n".repeat(100));
            for (int i = 1; i <= 100; i++) {
                assertThat(eager.reply()).isEqualTo(":" + i);
            }
            assertThat(other.reply()).isEqualTo("+OK");
            assertThat(written.getLast()).isEqualTo("eager");
        }
    }

    @Test
    void aShortRequestOvertakesADeepPipeline() throws IOException {
        try (TestServer server = serverWithShortTurns();
                RawClient deep = new RawClient(server.port);
                RawClient brief = new RawClient(server.port)) {
            sendAtFirstWrite(brief, "SET brief 1\r\n");
            deep.send("INCR deep\r\n".repeat(1000));
            for (int i = 1; i <= 1000; i++) {
                assertThat(deep.reply()).isEqualTo(":" + i);
            }
            assertThat(brief.reply()).isEqualTo("+OK");
            assertThat(written.getLast()).isEqualTo("deep");
        }
    }

    @Test
    void aPipelineIsReadNoFasterThanItRuns() throws IOException {
        data.turnNanosMax = 1;
        String request = "SET k " + "v".repeat(4000) + "\r\n";
        try (TestServer server = new TestServer(data, "client-query-buffer-limit", "1mb");
                RawClient client = new RawClient(server.port)) {
            client.send(request.repeat(1500));
            for (int i = 0; i < 1500; i++) {
                assertThat(client.reply()).isEqualTo("+OK");
            }
        }
    }

    @Test
    void theRestOfAPipelineRunsWhenItsClientHasGone() throws IOException {
        try (TestServer server = serverWithShortTurns()) {
            try (RawClient hasty = new RawClient(server.port)) {
                hasty.send("INCR k\r\n".repeat(200));
            }
            await().until(() -> written.size() == 200);
        }
    }

    @Test
    void readersDoNotWaitForALateSyncUnlessEveryWriteIsSynced() throws IOException {
        data.holdReplies = true;
        data.readsAwaitSync = false;
        try (TestServer server = new TestServer(data);
                RawClient writer = new RawClient(server.port);
                RawClient reader = new RawClient(server.port)) {
            // These two requests share the next turn.
            sendAtFirstWrite(writer, "SET other 1\r\n");
            sendAtFirstWrite(reader, "GET k\r\n");
            writer.send("SET k 1\r\n");
            assertThat(reader.reply()).isEqualTo("$1");
            assertThat(reader.ask("GET", "k")).isEqualTo("$1");
            assertThat(writer.socket().getInputStream().available()).isZero();
            data.makeDurable();
            assertThat(writer.reply()).isEqualTo("+OK");
        }
    }

    private void sendAtFirstWrite(RawClient client, String request) throws IOException {
        assertThat(client.ask("PING")).isEqualTo("+PONG");
        Consumer<String> earlier = data.written;
        data.written = key -> {
            earlier.accept(key);
            try {
                if (written.size() == 1) {
                    client.send(request);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }
}
