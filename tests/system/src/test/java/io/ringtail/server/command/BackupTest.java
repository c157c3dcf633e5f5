package io.ringtail.server.command;

import static io.ringtail.server.command.Tools.ringtail;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.local.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of running nodes are restored, and the new nodes are asked. */
class BackupTest {
    @TempDir
    Path directory;

    private final Clients clients = new Clients();

    @AfterEach
    void close() throws IOException {
        clients.close();
    }

    private int backUp(LocalCluster cluster, Object... options) {
        Stream<Object> words = Stream.of("backup", directory.resolve("backups"), "--port", cluster.port(0));
        return ringtail(Stream.concat(words, Stream.of(options)).toArray());
    }

    private int restore(String into, Object... options) {
        Stream<Object> words =
                Stream.of("restore", directory.resolve("backups"), "--data-dir", directory.resolve(into));
        return ringtail(Stream.concat(words, Stream.of(options)).toArray());
    }

    /** A moment after all earlier writes and before all later ones. */
    private static Instant moment(LocalCluster cluster) {
        long millis = System.currentTimeMillis();
        cluster.await("the next millisecond", () -> System.currentTimeMillis() > millis);
        return Instant.ofEpochMilli(millis);
    }

    /** Has the log go on in other segments, and lets go of the old ones. */
    private static void fillSegments(RespSocket client) throws IOException {
        client.askAll(Collections.nCopies(3, List.of("SET", "filler", "x".repeat(3 << 20))));
        client.ask("DEL filler");
        client.ask("SAVE");
    }

    @Test
    void threeNodesComeBackAsFiveAtAMomentChosenAfterwards() throws IOException {
        Instant moment;
        Map<String, String> content;
        try (LocalCluster old = LocalCluster.start(directory, 3, "partitions", "16", "warm-up-max", "0")) {
            Clients.await(clients.open(old.port(0), "RT.CONSISTENCY WRITE ALL"), "SET linked 1", "OK");
            RespSocket client = clients.open(old.port(0), "SET flushed 1", "SAVE", "FLUSHALL", "SET deleted 1");
            Tools.writeAtRandom(client, 1, 200);
            client.ask("SAVE");
            assertThat(backUp(old, "--copy")).isZero();
            clients.open(old.port(2), "FT.CREATE index PREFIX 1 doc: SCHEMA a TAG", "HSET doc:1 a x", "HSET doc:2 a x");
            assertThat(backUp(old)).isZero();
            Tools.writeAtRandom(clients.open(old.port(1), "DEL deleted", "SELECT 1"), 2, 200);
            content = Tools.content(old.port(0));
            moment = moment(old);
            clients.open(old.port(0), "FLUSHALL", "SET later 1");
            old.stop(2);
            assertThat(backUp(old)).isZero();
            old.stop(1);
            assertThat(backUp(old)).isOne();
        }
        int[] free = FreePorts.several(5);
        List<String> nodes = IntStream.of(free).mapToObj(port -> "127.0.0.1:%1$s@%1$s".formatted(port)).toList();
        assertThat(restore("new", "--at", moment, "--nodes", String.join(",", nodes), "--replication-factor", 2))
                .isZero();
        // All at once, because each waits for the others.
        List<CompletableFuture<LocalCluster>> starts = IntStream.range(0, 5)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> start(i + 1, free[i]), Thread.ofPlatform()::start))
                .toList();
        try {
            LocalCluster last = starts.stream().map(CompletableFuture::join).toList().getLast();
            Clients.await(clients.open(last.port(0), "SELECT 2"), "DBSIZE", ":0");
            assertThat(Tools.content(last.port(0))).isEqualTo(content);
            Clients.await(clients.open(last.port(0)), "FT.SEARCH index @a:{x} LIMIT 0 0", "[:2]");
            assertThat(last.node(0).ring().topology().keyspaces().getFirst().replicationFactor()).isEqualTo(2);
        } finally {
            for (CompletableFuture<LocalCluster> start : starts) {
                start.join().close();
            }
        }
    }

    private LocalCluster start(int number, int nodePort) {
        try {
            LocalCluster node = LocalCluster.start(directory, 0);
            node.add("data-dir", directory + "/new/node-" + number + "/data", "warm-up-max", "0",
                    "node-port", "" + nodePort);
            return node;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void archivedSegmentsBridgeTwoBackupsAndAGapIsRefused() throws IOException {
        Instant moment;
        Instant inGap;
        Map<String, String> content;
        try (LocalCluster old = LocalCluster.start(directory, 1, "cluster-secret", "never-told")) {
            RespSocket client = clients.open(old.port(0), "SETRANGE long 9000 a", "SAVE", "ACL SETUSER ann on");
            client.ask(List.of("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() end)"));
            // The last changes of this list are in no record, at the backup and at the moment.
            client.ask("RPUSH resident" + " element".repeat(500));
            client.ask("LSET resident 250 before");
            assertThat(client.ask("RT.BACKUP STATE")).contains("ann").doesNotContain("never-told");
            assertThat(backUp(old)).isZero();
            assertThat(Files.getAttribute(files(".sst").getFirst(), "unix:nlink")).isEqualTo(2);
            client.ask("APPEND long b");
            client.ask("LPOP resident 100");
            fillSegments(client);
            client.ask("RPUSH resident last");
            content = Tools.content(old.port(0));
            moment = moment(old);
            client.ask("RPUSH resident late");
            client.ask("APPEND long c");
            assertThat(backUp(old)).isZero();
            client.ask("CONFIG SET log-archive-bytes-max 0");
            fillSegments(client);
            inGap = moment(old);
            assertThat(backUp(old)).isZero();
            assertThat(restore("new/node0", "--at", inGap)).isOne();
            assertThat(restore("new/node0", "--at", moment)).isZero();
            assertThat(restore("new/node0")).as("into a directory with data").isOne();
            client.ask("SET last 1");
            assertThat(backUp(old, "--keep", 1)).isZero();
        }
        try (LocalCluster restored = LocalCluster.start(directory.resolve("new"), 1)) {
            assertThat(Tools.content(restored.port(0))).isEqualTo(content);
            assertThat(clients.open(restored.port(0), "FCALL f 0").ask("ACL USERS")).contains("ann");
            assertThat(backUp(restored)).as("of another cluster").isOne();
        }
        assertThat(restore("latest")).isZero();
        assertThat(files(".rtl")).hasSize(1);
        try (FileChannel segment = FileChannel.open(files(".rtl").getFirst(), WRITE)) {
            segment.truncate(segment.size() - 1);
        }
        assertThat(restore("damaged")).isOne();
        assertThat(directory.resolve("damaged")).isEmptyDirectory();
    }

    @Test
    void indexesAreBuiltAgainFromTheirDefinitions() throws IOException {
        try (LocalCluster old = LocalCluster.start(directory, 1, "partitions", "16")) {
            RespSocket client = clients.open(old.port(0), "FLUSHALL", "FT.CREATE early SCHEMA a TAG", "HSET doc a x");
            clients.open(old.port(0), "FT.ALIASADD alias early", "FT.SEARCH early *", "SAVE");
            Function<String, FaultyRelay.Fault> creating = request -> {
                try {
                    client.ask("FT.CREATE during" + request.hashCode() + " SCHEMA a TAG");
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return FaultyRelay.Fault.NONE;
            };
            try (FaultyRelay relay = new FaultyRelay(old.port(0), creating)) {
                assertThat(backUp(old, "--nodes", "127.0.0.1:" + relay.port())).isZero();
            }
            assertThat(client.ask("FT._LIST")).contains("during");
        }
        assertThat(ToolRun.of("check", "--data-dir", directory.resolve("node0")).output())
                .contains("the node can build them again: changes, search")
                .doesNotContain("hold no data");
        assertThat(files("")).isNotEmpty().allMatch(file -> file.toString().matches(".*\\.(sst|rtl)"));

        assertThat(restore("new/node0")).isZero();
        assertThat(directory.resolve("new/node0")).isDirectoryNotContaining("glob:**/{search*,changes}");
        try (LocalCluster restored = LocalCluster.start(directory.resolve("new"), 1)) {
            Clients.await(clients.open(restored.port(0)), "FT.SEARCH alias @a:{x} NOCONTENT", "[:1 \"doc\"]");
        }
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve("backups/files"))) {
            return all.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
