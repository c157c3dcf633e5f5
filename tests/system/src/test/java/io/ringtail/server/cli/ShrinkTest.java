package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ringtail shrink} and {@code ringtail recycle}. All cases share one cluster, to save its starts. */
class ShrinkTest {
    private static final int KEYS = 50;

    @TempDir
    Path directory;

    private final List<String> said = new ArrayList<>();

    @Test
    void onlyTheNodesThatAreNotNamedLeaveAndTheirDirectoriesCanServeAgain() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 3, "partitions", "8", "replication-factor", "2");
                RemoteServer first =
                        RemoteServer.connect(new Endpoint("127.0.0.1", cluster.port(0), null, null, null, 60_000))) {
            for (int i = 0; i < KEYS; i++) {
                first.call("SET", "key" + i, i);
            }
            Shrink shrink = new Shrink(first, said::add);
            refusesNonsense(cluster, first, shrink);

            shrink.run(List.of("127.0.0.1"));
            assertThat(said).containsExactly("there is no node to remove");
            shrink.run(names(cluster, 0, 1));
            assertThat(said).endsWith("removed 127.0.0.1:" + cluster.port(2));
            assertThat(cluster.node(0).ring().topology().members()).hasSize(2);
            for (int i = 0; i < KEYS; i++) {
                assertThat(Replies.text(first.call("GET", "key" + i))).isEqualTo(Integer.toString(i));
            }

            cluster.await("the removed node to know it", () -> !cluster.node(2).isMember());
            assertThat(recycle("node2")).as("while its server runs").isEqualTo(1);
            cluster.stop(2);
            cluster.stop(1);
            recyclesOnlyTheRemoved();
        }
    }

    private void refusesNonsense(LocalCluster cluster, RemoteServer first, Shrink shrink) throws IOException {
        assertThatThrownBy(() -> shrink.run(List.of("127.0.0.1:" + cluster.port(0), "misspelt")))
                .hasMessageContaining("'misspelt' is no member");
        assertThatThrownBy(() -> shrink.run(names(cluster, 0))).hasMessageContaining("replication factor 2");
        assertThatThrownBy(() -> shrink.run(names(cluster, 1, 2))).hasMessageContaining("connect to a node that stays");
        first.call("RT.TRANSFERS", "PAUSE");
        assertThatThrownBy(() -> shrink.run(names(cluster, 0, 1))).hasMessageContaining("paused");
        assertThat(cluster.node(0).ring().topology().transition().departures()).isEmpty();
        first.call("RT.TRANSFERS", "RESUME");
    }

    private void recyclesOnlyTheRemoved() throws IOException {
        List<String> member = files("node1");
        assertThat(recycle("node1")).isZero();
        assertThat(files("node1")).isEqualTo(member).contains("topology");
        assertThat(recycle("missing")).isZero();

        Files.createDirectory(directory.resolve("node2/lost+found"));
        Files.createSymbolicLink(directory.resolve("node2/link"), directory.resolve("node1"));
        assertThat(recycle("node2")).isZero();
        assertThat(files("node2")).containsExactly("LOCK", "lost+found");
        assertThat(files("node1")).isEqualTo(member);
    }

    private static List<String> names(LocalCluster cluster, int... indexes) {
        return IntStream.of(indexes)
                .mapToObj(i -> "127.0.0.1:" + cluster.port(i))
                .toList();
    }

    private int recycle(String node) {
        NodeTools.RecycleTool tool = new NodeTools.RecycleTool();
        tool.directory = directory.resolve(node);
        return tool.call();
    }

    private List<String> files(String node) throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve(node))) {
            return all.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }
}
