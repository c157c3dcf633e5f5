package io.ringtail.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.stream.Collectors.joining;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What servers of tests are started from: the classes under test in jars, and the JVM's AOT cache of those that a
 * server loads, which it takes from jars only. A start then takes a third of the time, and
 * tests start hundreds of servers.
 *
 * <p>Made by the first JVM that calls {@link #get}, and shared with the others until a class changes. Immutable. Safe
 * for concurrent use.
 */
public final class ServerImage {
    private static final Logger LOG = LoggerFactory.getLogger(ServerImage.class);

    /** A server of a test ends before the JVM's second compiler pays. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            // A small young generation is used again and again, and a large one costs a page fault for each page.
            "-Xmn32m",
            "-XX:-UsePerfData",
            "-Dio.netty.leakDetection.level=simple",
            // Else every start compiles all that the training run has used.
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTReplayTraining",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
            "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED");

    private static final List<String> TRAINING = List.of(
            "SET a 1", "GET a", "INCR a", "INCR b", "INCR c", "MSET d 1 e 2", "SADD f 1", "HSET g 1 2", "DEL a",
            "DBSIZE", "CLUSTER NODES", "CLUSTER SLOTS", "RT.NODES", "RT.TRANSFERS", "INFO", "HELLO 3");

    private final String classPath;
    private final List<String> jvmOptions;

    private ServerImage(String classPath, List<String> jvmOptions) {
        this.classPath = classPath;
        this.jvmOptions = jvmOptions;
    }

    private static final class Holder {
        private static final ServerImage IMAGE = make();
    }

    public static ServerImage get() {
        return Holder.IMAGE;
    }

    public String classPath() {
        return classPath;
    }

    /** All options of a server's JVM but the size of its heap. */
    public List<String> jvmOptions() {
        return jvmOptions;
    }

    private static ServerImage make() {
        Path directory = Path.of("target", "server-image").toAbsolutePath();
        try (FileChannel lock = FileChannel.open(Path.of("target", "server-image.lock"), CREATE, WRITE);
                FileLock _ = lock.lock()) {
            Path madeOf = directory.resolve("made-of");
            Path cache = directory.resolve("server.aot");
            String fingerprint = fingerprint();
            ServerImage bare = new ServerImage(classPath(directory), JVM_OPTIONS);
            if (!Files.exists(madeOf) || !Files.readString(madeOf).equals(fingerprint)) {
                delete(directory);
                Files.createDirectories(directory);
                packDirectories(directory);
                List<String> output = bare.train(directory, cache);
                if (!Files.exists(cache)) {
                    LOG.warn("no cache of the server's classes was made, and servers start more slowly: {}", output);
                    return bare;
                }
                Files.writeString(madeOf, fingerprint);
            }
            return bare.with("-XX:AOTCache=" + cache, "-Xlog:cds=off", "-Xlog:aot=off");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Changes when the JDK, its options or a file of the class path changes. */
    private static String fingerprint() throws IOException {
        CRC32C content = new CRC32C();
        for (Path entry : entries()) {
            try (Stream<Path> found = Files.walk(entry)) {
                for (Path file : found.filter(Files::isRegularFile).sorted().toList()) {
                    // Maven copies resources in each run, so the times of files in directories tell nothing.
                    content.update(file.equals(entry)
                            ? Files.getLastModifiedTime(file).toString().getBytes(UTF_8)
                            : Files.readAllBytes(file));
                }
            }
        }
        return Runtime.version() + " " + JVM_OPTIONS + " " + entries() + " " + content.getValue();
    }

    private ServerImage with(String... moreOptions) {
        return new ServerImage(classPath, Stream.concat(jvmOptions.stream(), Stream.of(moreOptions)).toList());
    }

    /**
     * Runs a server that lets a second node join and serves a little, so that it loads the classes of a cluster too.
     * The server writes the cache as it ends. Returns what it has printed.
     */
    private List<String> train(Path directory, Path cache) throws IOException {
        String nodePort = Integer.toString(ServerProcess.freePort());
        String small = "--memory-limit 64mb --partitions 16 ";
        String[] first = (small + "--node-port " + nodePort).split(" ");
        String[] second = (small + "--join 127.0.0.1:" + nodePort).split(" ");
        ServerImage recording = with("-XX:AOTCacheOutput=" + cache);
        try (ServerProcess server = ServerProcess.start(recording, directory.resolve("first"), first)) {
            try (ServerProcess _ = ServerProcess.start(this, directory.resolve("second"), second);
                    WireClient wire = new WireClient(server.port())) {
                await("the second node").atMost(Patience.LIMIT)
                        .until(() -> wire.text("CLUSTER", "INFO").contains("cluster_known_nodes:2"));
                for (String command : TRAINING) {
                    wire.call(command.split(" "));
                }
                server.terminate();
            }
            return server.output();
        }
    }

    /** The class path of this JVM, without the tests. */
    private static List<Path> entries() {
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return Stream.of(all.split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> Files.exists(entry) && !entry.endsWith("test-classes"))
                .filter(entry -> !entry.toString().endsWith("-tests.jar"))
                .toList();
    }

    private static Path asJar(Path entry, Path directory) {
        return Files.isDirectory(entry) ? directory.resolve(entries().indexOf(entry) + ".jar") : entry;
    }

    private static String classPath(Path directory) {
        return entries().stream().map(entry -> asJar(entry, directory).toString()).collect(joining(File.pathSeparator));
    }

    private static void packDirectories(Path directory) throws IOException {
        for (Path entry : entries()) {
            if (Files.isDirectory(entry)) {
                pack(entry, asJar(entry, directory));
            }
        }
    }

    private static void pack(Path classes, Path jar) throws IOException {
        try (OutputStream file = Files.newOutputStream(jar);
                ZipOutputStream zip = new ZipOutputStream(file);
                Stream<Path> found = Files.walk(classes)) {
            zip.setLevel(Deflater.NO_COMPRESSION);
            for (Path each : found.filter(Files::isRegularFile).sorted().toList()) {
                zip.putNextEntry(new ZipEntry(classes.relativize(each).toString()));
                Files.copy(each, zip);
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> found = Files.walk(directory)) {
            for (Path each : found.sorted((one, other) -> other.compareTo(one)).toList()) {
                Files.delete(each);
            }
        }
    }
}
