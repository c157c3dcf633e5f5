package io.ringtail.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.server.cli.Main;
import io.ringtail.server.loop.NodeThreads;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DyingServerTest {
    /** A server with one more thread, which fills the heap for good when the standard input ends. */
    static final class LeakingServer {
        static Object[] leaked = {};

        public static void main(String[] arguments) throws InterruptedException {
            NodeThreads.start("leaking", () -> {
                var _ = new Scanner(System.in, StandardCharsets.UTF_8).hasNext();
                while (true) {
                    leaked = new Object[] {leaked, new byte[1024]};
                }
            });
            Main.main(arguments);
        }
    }

    @Test
    void aServerWhoseThreadDiesOfAFullHeapSaysSoAndExits(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process server = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx48m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        LeakingServer.class.getName(),
                        "server",
                        "--port=" + ServerProcess.freePort(),
                        "--memory-limit=64mb",
                        "--data-dir=" + directory.resolve("data"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> Files.readString(log).contains("Ready.") || !server.isAlive());
            server.getOutputStream().close();

            assertThat(server.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(Files.readString(log)).contains("died, and the node ends with it", "OutOfMemoryError");
            assertThat(server.exitValue()).isEqualTo(70);
        } finally {
            server.destroyForcibly().waitFor();
        }
    }
}
