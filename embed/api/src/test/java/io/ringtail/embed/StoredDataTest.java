package io.ringtail.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.server.data.NodeCheck;
import io.ringtail.server.local.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What earlier versions have stored opens whole. Each folder of {@code src/test/resources/stored} is named for the
 * commit whose program has written it: a node that was killed, a cluster that was stopped while one of its nodes was
 * dead, and what that program said of all keys.
 *
 * <p>A new format of files needs another folder, made by the program that is the first to write it. This makes one with
 * the program of the checkout it is run in, or of another one with {@code -Dringtail.stored.by=DIRECTORY}:
 *
 * <pre>
 * mvn -pl embed/api -am test -Dtest=StoredDataTest -Dsurefire.failIfNoSpecifiedTests=false -Dringtail.stored.by=.
 * </pre>
 */
class StoredDataTest {
    private static final Path STORED = Path.of("src/test/resources/stored");
    private static final Duration PATIENCE = Duration.ofSeconds(300);
    private static final int PATIENCE_MILLIS = (int) PATIENCE.toMillis();

    @TempDir
    Path directory;

    @BeforeAll
    static void makeAnother() throws IOException, InterruptedException {
        String program = System.getProperty("ringtail.stored.by", "");
        if (!program.isEmpty()) {
            Path checkout = Path.of("../..").resolve(program).toAbsolutePath().normalize();
            Path work = Files.createTempDirectory("ringtail-stored-");
            StoredDataMaker.make(checkout, work, STORED.resolve(commit(checkout)));
            new DataFolder(work, true).release();
        }
    }

    static List<Path> versions() throws IOException {
        try (Stream<Path> found = Files.list(STORED)) {
            return found.filter(Files::isDirectory).sorted().toList();
        }
    }

    private static String commit(Path checkout) throws IOException, InterruptedException {
        Process git = new ProcessBuilder("git", "-C", checkout.toString(), "rev-parse", "--short=7", "HEAD").start();
        String name = new String(git.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
        if (git.waitFor() != 0) {
            throw new IOException("no commit in " + checkout);
        }
        return name;
    }

    @ParameterizedTest
    @MethodSource("versions")
    void nodeThatWasKilledHasAll(Path stored) throws IOException {
        unzip(stored.resolve("node.zip"), directory);
        try (Ringtail ringtail = Ringtail.builder().dataDirectory(directory).start();
                BlockingClient client = new BlockingClient(ringtail.port(), PATIENCE_MILLIS)) {
            assertThat(StoredData.describe(client)).isEqualTo(Files.readAllLines(stored.resolve("node.txt")));
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void clusterHasAllAndBringsTheNodeThatWasDeadWhatItMissed(Path stored) throws Exception {
        unzip(stored.resolve("cluster.zip"), directory);
        List<String> expected = Files.readAllLines(stored.resolve("cluster.txt"));
        List<Ringtail> nodes = startAll(3);
        try (BlockingClient first = new BlockingClient(nodes.get(0).port(), PATIENCE_MILLIS);
                BlockingClient missing = new BlockingClient(nodes.get(2).port(), PATIENCE_MILLIS)) {
            // Nothing but hints brings it anything: replicas are not compared, and nobody has read yet.
            missing.text("RT.CONSISTENCY", "READ", "ONE");
            await("hints").atMost(PATIENCE).untilAsserted(() -> assertThat(StoredData.describe(missing)).isEqualTo(expected));
            assertThat(StoredData.describe(first)).isEqualTo(expected);
        } finally {
            new RingtailCluster(nodes).close();
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void checkFindsNothingWrong(Path stored) throws IOException {
        unzip(stored.resolve("node.zip"), directory.resolve("node"));
        unzip(stored.resolve("cluster.zip"), directory);
        for (String node : List.of("node", "node-0", "node-2")) {
            assertThat(NodeCheck.run(directory.resolve(node), new StringBuilder())).as(node).isEmpty();
        }
    }

    @Test
    void checkNamesEveryFileThatHasAFlippedBit() throws IOException {
        unzip(STORED.resolve("8a937f3/cluster.zip"), directory);
        Path node = directory.resolve("node-0");
        Path segment = filesWithContent(node.resolve("log")).getFirst();
        Files.copy(segment, Files.createDirectory(node.resolve("archive")).resolve(segment.getFileName()));
        List<Path> files = filesWithContent(node);
        assertThat(files.stream().map(file -> node.relativize(file).getName(0).toString()))
                .contains("archive", "cluster-version", "functions", "hints", "log", "peers", "topology", "users");
        for (Path file : files) {
            byte[] content = Files.readAllBytes(file);
            byte[] damaged = content.clone();
            damaged[damaged.length / 2] ^= 1;
            Files.write(file, damaged);
            assertThat(NodeCheck.run(node, new StringBuilder())).anyMatch(line -> line.contains(file.toString()));
            Files.write(file, content);
        }
        Files.writeString(node.resolve("bootstrap"), "no vote");
        Files.writeString(node.resolve("notes.txt"), "of an operator");
        StringBuilder out = new StringBuilder();
        assertThat(NodeCheck.run(node, out)).singleElement().asString().contains("bootstrap");
        assertThat(out).endsWith("no data of the node: notes.txt\n");
    }

    /** Leaves out the lock, the reserve, and segments that were made ahead of time. */
    private static List<Path> filesWithContent(Path folder) throws IOException {
        try (Stream<Path> found = Files.walk(folder)) {
            return found.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 64)
                    .filter(file -> !file.getParent().endsWith("reserve"))
                    .sorted()
                    .toList();
        }
    }

    /** At other ports than they had: each is told where the others are now. */
    private List<Ringtail> startAll(int count) throws Exception {
        int[] ports = FreePorts.several(count);
        try (ExecutorService starting = Executors.newFixedThreadPool(count)) {
            List<Callable<Ringtail>> starts = new ArrayList<>();
            for (int node = 0; node < count; node++) {
                int self = node;
                String others = String.join(
                        ",", IntStream.range(0, count).filter(other -> other != self).mapToObj(other -> "127.0.0.1:" + ports[other]).toList());
                starts.add(Ringtail.builder()
                        .dataDirectory(directory.resolve("node-" + node))
                        .setting("node-port", Integer.toString(ports[node]))
                        .setting("join", others)
                        .setting("repair-interval", "0")
                        // The stored hints are as old as the files; by default they would be dropped.
                        .setting("hint-age-max", Integer.toString(Integer.MAX_VALUE))
                        ::start);
            }
            List<Ringtail> started = new ArrayList<>();
            for (Future<Ringtail> each : starting.invokeAll(starts)) {
                started.add(each.get());
            }
            return started;
        }
    }

    private static void unzip(Path file, Path into) throws IOException {
        try (InputStream in = Files.newInputStream(file);
                ZipInputStream zip = new ZipInputStream(in, StandardCharsets.UTF_8)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = into.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                Files.copy(zip, target);
            }
        }
    }
}
