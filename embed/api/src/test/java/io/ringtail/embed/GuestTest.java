package io.ringtail.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import redis.clients.jedis.RedisClient;

/** What a node leaves of itself in the process that it was a guest of: nothing. */
class GuestTest {
    private static final Duration PATIENCE = Duration.ofSeconds(300);
    /** Netty's own, for all who use Netty in this process. It ends when it had nothing to do for a second. */
    private static final String NETTYS = "globalEventExecutor";

    /** Uses a bit of everything: workers, a flush, other nodes' ports. */
    private static void use(Ringtail ringtail) {
        try (RedisClient client = RedisClient.create(ringtail.uri())) {
            for (int i = 0; i < 100; i++) {
                client.set("key:" + i, "value");
            }
            assertThat(client.keys("*")).hasSize(100);
            client.sendCommand(() -> "SAVE".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
            assertThat(client.get("key:7")).isEqualTo("value");
        }
    }

    private static Stream<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getThreadGroup() != null && thread.getThreadGroup().getName().startsWith("ringtail-"))
                .filter(thread -> !thread.getName().startsWith(NETTYS));
    }

    @Test
    void itsThreadsKeepNoJvmAliveAndEndWithIt() {
        try (Ringtail ringtail = Ringtail.start()) {
            use(ringtail);
            assertThat(threads()).hasSizeGreaterThan(5).allMatch(Thread::isDaemon);
        }
        assertThat(threads()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void itsPortsAndFilesAreFree() throws IOException {
        Ringtail ringtail = Ringtail.start();
        use(ringtail);
        String folder = ringtail.dataDirectory().toString();
        assertThat(openFiles()).anyMatch(file -> file.startsWith(folder));
        ringtail.close();
        ringtail.close();
        assertThat(openFiles()).noneMatch(file -> file.startsWith(folder));
        assertThat(Files.readString(Path.of("/proc/self/maps"))).doesNotContain(folder);
        try (ServerSocket again = new ServerSocket(ringtail.port(), 1, InetAddress.getLoopbackAddress())) {
            assertThat(again.getLocalPort()).isEqualTo(ringtail.port());
        }
    }

    private static List<String> openFiles() throws IOException {
        List<String> files = new ArrayList<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    files.add(Files.readSymbolicLink(descriptor).toString());
                } catch (IOException e) {
                    // Closed since, as the one that lists them is.
                }
            }
        }
        return files;
    }

    @Test
    void whatTheWholeProcessSharesIsAsItWas() {
        Properties properties = (Properties) System.getProperties().clone();
        Map<String, Object> before = shared();
        try (Ringtail ringtail = Ringtail.start()) {
            use(ringtail);
            assertThat(shared()).isEqualTo(before);
        }
        assertThat(System.getProperties()).isEqualTo(properties);
    }

    private static Map<String, Object> shared() {
        return Map.of(
                "language", Locale.getDefault(),
                "out", System.out,
                "err", System.err,
                "handler", String.valueOf(Thread.getDefaultUncaughtExceptionHandler()));
    }

    @Test
    void aStoreThatDiesTakesTheNodeWithItAndNotTheProcess() {
        Ringtail ringtail = Ringtail.start();
        use(ringtail);
        ringtail.host().storeDied();
        await().atMost(PATIENCE).until(() -> threads().findAny().isEmpty());
        assertThat(ringtail.dataDirectory()).doesNotExist();
        ringtail.close();
    }

    /** Log lines go where the program's go, and a program may have none. */
    @Test
    void bringsNothingThatOnlyTheCommandLineNeeds() {
        for (String name : List.of("/ch/qos/logback/classic/Logger.class", "/picocli/CommandLine.class", "/net/openhft/chronicle/bytes/Bytes.class")) {
            assertThat(Ringtail.class.getResource(name)).as(name).isNull();
        }
    }
}
