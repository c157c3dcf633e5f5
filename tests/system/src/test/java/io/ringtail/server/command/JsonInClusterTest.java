package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JSON on three nodes, with a leader and without. {@code -Dringtail.json.commands=N} lengthens the random runs. */
class JsonInClusterTest {
    @TempDir
    static Path directory;

    private static LocalCluster cluster;

    private RespSocket left;
    private RespSocket right;

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(directory, 3, "keyspace", "cut: quorum sloppy");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @BeforeEach
    void connect() throws IOException {
        left = new RespSocket(cluster.port(0));
        right = new RespSocket(cluster.port(2));
    }

    @AfterEach
    void close() throws IOException {
        left.close();
        right.close();
    }

    @Test
    void commandsAnswerAsInTheTranscript() throws IOException {
        JsonTest.checkTranscript(left, "led:");
        JsonTest.checkTranscript(right, "cut:{one}");
    }

    @Test
    void randomCommandsAnswerAsTheModelDoes() throws IOException {
        for (String key : List.of("model", "cut:model")) {
            JsonModel model = new JsonModel(key, JsonTest.seed());
            JsonTest.check(left, List.of(model.restart()));
            for (RespSocket client : List.of(left, right)) {
                JsonTest.checkRandomCommands(client, model, Integer.getInteger("ringtail.json.commands", 200) / 2);
            }
        }
    }

    @Test
    void whatTwoSidesOfACutHaveChangedIsMerged() throws IOException {
        succeed(right, "RT.CONSISTENCY READ QUORUM WRITE QUORUM");
        succeed(
                left,
                "RT.CONSISTENCY READ ALL WRITE ALL",
                "JSON.SET cut:doc $ {\"l\":0,\"r\":0,\"both\":0,\"kept\":0,\"gone\":{\"x\":0},\"list\":[1,2]}",
                "JSON.SET cut:deleted $ {\"a\":1}",
                "JSON.SET cut:replaced $ {\"a\":1}");
        cluster.cutOff(2);
        succeed(
                left,
                "JSON.SET cut:doc l 1",
                "JSON.SET cut:doc both {\"lost\":[1]}",
                "JSON.DEL cut:doc kept",
                "JSON.DEL cut:doc gone",
                "JSON.ARRAPPEND cut:doc list \"l\"",
                "JSON.ARRPOP cut:doc list 0",
                "JSON.SET cut:doc new {\"side\":\"l\"}",
                "DEL cut:deleted",
                "JSON.SET cut:replaced $ {\"b\":1}",
                "JSON.SET cut:new $ {\"side\":\"l\"}");
        long leftMillis = System.currentTimeMillis();
        cluster.await("the clock has moved on", () -> System.currentTimeMillis() > leftMillis + 1);
        succeed(
                right,
                "JSON.SET cut:doc r 2",
                "JSON.SET cut:doc both [2]",
                "JSON.SET cut:doc kept 2",
                "JSON.SET cut:doc gone.y 2",
                "JSON.ARRAPPEND cut:doc list \"r\"",
                "JSON.SET cut:doc new {\"other\":\"r\"}",
                "JSON.SET cut:deleted a 2",
                "JSON.SET cut:replaced a 2",
                "JSON.SET cut:new $ {\"other\":\"r\"}");
        cluster.mend();

        succeed(right, "RT.CONSISTENCY READ ALL WRITE ALL");
        checkMerged();
        // Now the merge is stored.
        succeed(left, "JSON.NUMINCRBY cut:doc l 0");
        checkMerged();
        succeed(left, "JSON.SET cut:deleted $ [3]");
        assertThat(right.ask("JSON.GET cut:deleted")).isEqualTo("\"[3]\"");
    }

    /** The array is written with a leader, so it has runs. */
    @Test
    void changesOfRunsWithoutALeaderReplaceTheArrayOnce() throws IOException {
        String numbers = JsonTest.numbers(1000);
        succeed(left, "JSON.SET runs $ {\"a\":[" + numbers + "," + numbers.substring(1) + ",\"b\":" + numbers + "}");
        long withRuns = storedSize("a");
        assertThat(withRuns).isLessThan(3L * numbers.length());
        succeed(
                right,
                "RT.CONSISTENCY READ ALL WRITE ONE",
                "JSON.NUMINCRBY runs $.*[0][500] 1",
                "JSON.ARRPOP runs a 1");
        assertThat(right.ask("JSON.GET runs a"))
                .isEqualTo("\"[" + numbers.replace(",500,", ",501,") + numbers.substring(2) + '"');
        succeed(left, "RT.CONSISTENCY READ ALL WRITE ALL");
        assertThat(storedSize("a")).isGreaterThan(3 * withRuns);
        assertThat(storedSize("b")).isLessThan(withRuns);
    }

    private long storedSize(String path) throws IOException {
        return Long.parseLong(left.ask("JSON.DEBUG MEMORY runs " + path).substring(1));
    }

    private void checkMerged() throws IOException {
        assertThat(left.ask("JSON.GET cut:doc").replace("\"r\",\"l\"", "\"l\",\"r\""))
                .isEqualTo("\"{\"l\":1,\"r\":2,\"both\":[2],\"kept\":2,\"list\":[2,\"l\",\"r\"],"
                        + "\"new\":{\"other\":\"r\"}}\"");
        assertThat(right.ask("JSON.GET cut:doc")).isEqualTo(left.ask("JSON.GET cut:doc"));
        assertThat(right.ask("JSON.MGET cut:deleted cut:replaced cut:new ."))
                .isEqualTo("[\"null\" \"{\"b\":1}\" \"{\"other\":\"r\"}\"]");
    }

    private static void succeed(RespSocket client, String... commands) throws IOException {
        for (String command : commands) {
            assertThat(client.ask(command)).as(command).doesNotStartWith("-").isNotEqualTo("nil");
        }
    }
}
