package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What streams remember of producers and of pending entries, on three nodes. */
class StreamsInClusterTest {
    private static final String[] SETTINGS = {"partitions", "16", "warm-up-max", "0", "keyspace", "cut: quorum sloppy"};

    @TempDir
    static Path directory;

    @AutoClose
    private static LocalCluster cluster;

    @AutoClose
    private final Clients clients = new Clients();

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(directory.resolve("shared"), 3, SETTINGS);
    }

    private static void succeed(RespSocket client, String... commands) throws IOException {
        for (String command : commands) {
            assertThat(client.ask(command)).as(command).doesNotStartWith("-");
        }
    }

    private static void await(RespSocket client, String command, String part) {
        cluster.await(command + " answers " + part, () -> {
            try {
                return client.ask(command).contains(part);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void theNextLeaderKnowsTheMessagesOfTheLast() throws IOException {
        try (LocalCluster own = LocalCluster.start(directory.resolve("own"), 3, SETTINGS)) {
            own.awaitLeaders();
            int leader = own.leaderOf("s");
            RespSocket client = clients.open(own.port((leader + 1) % 3));
            String id = client.ask("XADD s IDMP p a * f v");
            own.stop(leader);
            await(client, "XADD s IDMP p a * f v", id);
            assertThat(client.ask("XLEN s")).isEqualTo(":1");
        }
    }

    @Test
    void aReaderThatWaitsClaimsAnEntryWhenItIsIdleThoughOthersWaitBeforeIt() throws IOException {
        RespSocket client = clients.open(
                cluster.port(0), "XADD idle 1 f v", "XGROUP CREATE idle g 0", "XREADGROUP GROUP g a STREAMS idle >");
        clients.open(cluster.port(0)).send("XREADGROUP GROUP g plain BLOCK 0 STREAMS idle >");
        RespSocket patient = clients.open(cluster.port(0));
        patient.send("XREADGROUP GROUP g patient BLOCK 0 CLAIM 9999999 STREAMS idle >");
        // Its timeout is shorter than the time after which a place in a line is renewed.
        RespSocket eager = clients.open(cluster.port(0));
        eager.send("XREADGROUP GROUP g eager BLOCK 20000 CLAIM 600000 STREAMS idle >");
        await(client, "INFO clients", "blocked_clients:3");

        succeed(client, "XCLAIM idle g a 0 1 IDLE 599300");
        assertThat(eager.read()).matches(".*\"1-0\" \\[\"f\" \"v\"] :6\\d{5} :2]]]]");
        succeed(client, "XNACK idle g FAIL IDS 1 1");
        assertThat(patient.read()).contains("\"1-0\"").endsWith(" :3]]]]");
    }

    @Test
    void whatTwoSidesOfACutRememberIsMerged() throws IOException {
        RespSocket all = clients.open(cluster.port(0), "RT.CONSISTENCY READ ALL WRITE ALL");
        RespSocket left = clients.open(cluster.port(0));
        RespSocket right = clients.open(cluster.port(2));
        for (int id = 1; id <= 4; id++) {
            succeed(all, "XADD cut:work " + id + " f v");
        }
        succeed(all, "XGROUP CREATE cut:work g 0", "XREADGROUP GROUP g a STREAMS cut:work >");
        cluster.cutOff(2);
        succeed(left, "XCLAIM cut:work g b 0 1", "XCLAIM cut:work g b 0 3");
        succeed(left, "XADD cut:once IDMP p left * f v", "XADD cut:once IDMP p both * f v");
        // Entries of one millisecond could get the same id on both sides.
        long leftMillis = System.currentTimeMillis();
        cluster.await("the clock has moved on", () -> System.currentTimeMillis() > leftMillis + 1);
        // Only this side gives the group an index by time.
        succeed(right, "XNACK cut:work g FAIL IDS 2 2 1", "XADD cut:once IDMP p right * f v");
        String later = right.ask("XADD cut:once IDMP p both * f v");
        cluster.mend();

        assertThat(all.ask("XPENDING cut:work g")).endsWith("[[\"a\" \"1\"] [\"b\" \"1\"]]]");
        assertThat(all.ask("XINFO STREAM cut:work FULL")).contains("\"pel-count\" :4 \"nacked-count\" :2");
        assertThat(all.ask("XREADGROUP GROUP g c CLAIM 0 STREAMS cut:work >"))
                .containsSubsequence("\"2-0\"", "\"1-0\"", "\"4-0\"", "\"3-0\"");
        assertThat(all.ask("XADD cut:once IDMP p both * f v")).isEqualTo(later);
        succeed(all, "XADD cut:once IDMP p left * f v", "XADD cut:once IDMP p right * f v");
        assertThat(all.ask("XINFO STREAM cut:once")).contains("\"length\" :4", "\"iids-tracked\" :3");
    }
}
