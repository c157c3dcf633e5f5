package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of a pipeline are answered, counted and checked as if each had come alone. */
final class PipelinedCommandsTest {
    private static List<String> pipeline(WireClient client, String lines) throws IOException {
        List<String> requests = List.of(lines.split(";", -1));
        requests.forEach(line -> client.add(line.split(" ", -1)));
        client.flush();
        List<String> replies = new ArrayList<>();
        while (replies.size() < requests.size()) {
            replies.add(WireClient.text(client.receive()).split(" ", -1)[0]);
        }
        return replies;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void eachIsACommandOfItsOwn(int nodes, @TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, nodes, "partitions", "16",
                        "keyspace", "sib conflict siblings; all write-consistency ALL");
                WireClient client = new WireClient(cluster.port(0))) {
            assertThat(pipeline(client, "SET a 1;".repeat(199) + "SET a 2")).hasSize(200).containsOnly("OK");
            assertThat(client.text("INFO", "commandstats")).contains("cmdstat_set:calls=200,");
            assertThat(pipeline(client, "GET a;SET b 1;SET a 3;SET sib 4;SET b 5;SET b 6 NX;GET a;GET sib;GET b"))
                    .containsExactly("2", "OK", "OK", "OK", "OK", "(nil)", "3", "4", "5");
            if (nodes > 1) {
                long stopped = cluster.node(2).selfId();
                cluster.stop(2);
                cluster.await("the link is down", () -> cluster.node(0).liveness().isDown(stopped));
                assertThat(pipeline(client, "SET a 1;SET b 1;SET all 1;SET b 2;GET b"))
                        .containsExactly("OK", "OK", "-NOREPLICAS", "OK", "2");
            }
            assertThat(pipeline(client, "ACL SETUSER u on >p ~a +@all;AUTH u p;SET a 1;SET b 1"))
                    .containsExactly("OK", "OK", "OK", "-NOPERM");
        }
    }

    @Test
    void oneThatFailsIsAnsweredOnceAndUndoesNothing(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 1);
                WireClient client = new WireClient(cluster.port(0))) {
            assertThat(pipeline(client, "SET text x;INCR n;INCR n;INCR text;INCR n;INCR n"))
                    .containsExactly("OK", "1", "2", "-ERR", "3", "4");
            assertThat(pipeline(client, "HSET h a 1;HSET h b 2;HSET h a 3;HSET n a 4;HSET h b 5"))
                    .containsExactly("1", "1", "0", "-WRONGTYPE", "0");
            assertThat(pipeline(client, "HGET h a;HGET h b;HGET n a;HGET h c;HGET h a"))
                    .containsExactly("3", "5", "-WRONGTYPE", "(nil)", "3");
            assertThat(client.text("INFO", "commandstats"))
                    .containsPattern("cmdstat_incr:calls=5,.*failed_calls=1")
                    .containsPattern("cmdstat_hset:calls=5,.*failed_calls=1")
                    .containsPattern("cmdstat_hget:calls=5,.*failed_calls=1");
        }
    }

    @Test
    void longWorkBehindAWriteGoesToAWorker(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 1);
                WireClient client = new WireClient(cluster.port(0))) {
            assertThat(client.text("SET", "large", "x".repeat(8 << 20))).isEqualTo("OK");
            assertThat(client.text("CONFIG", "RESETSTAT")).isEqualTo("OK");

            assertThat(pipeline(client, "APPEND a x;APPEND a x;APPEND large 0123456789;APPEND a x"))
                    .containsExactly("1", "2", Integer.toString((8 << 20) + 10), "3");
            assertThat(client.text("INFO", "stats")).contains("cold_reads:1\r");
        }
    }
}
