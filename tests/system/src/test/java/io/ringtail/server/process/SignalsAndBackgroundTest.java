package io.ringtail.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a server's process behaves towards terminals, scripts and {@code logrotate}. */
class SignalsAndBackgroundTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void hangupOpensTheLogAnewAndLeavesTheServerRunning() throws IOException {
        Path log = directory.resolve("ringtail.log");
        // Tests that run under nohup ignore the signal, and their children would inherit that.
        List<String> heedsHangup = List.of("env", "--default-signal=HUP");
        try (ServerProcess server = ServerProcess.start(
                Map.of(), heedsHangup, directory.resolve("data"),
                "--memory-limit", "64mb", "--logfile", log.toString())) {
            Files.move(log, directory.resolve("ringtail.log.1"));
            server.signal("HUP");
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(log) && Files.readString(log).contains("SIGHUP"));
            try (WireClient client = new WireClient(server.port())) {
                assertThat(client.call("PING").toString()).contains("PONG");
            }
            assertThat(server.terminate()).isZero();
        }
    }

    @Test
    void commandReturnsWhenTheServerInTheBackgroundServes() throws IOException {
        Path pidFile = directory.resolve("ringtail.pid");
        try (ServerProcess foreground = ServerProcess.launch(
                Map.of(), List.of(), directory.resolve("data"), "--memory-limit", "64mb", "--daemonize", "yes", "--pidfile", pidFile.toString())) {
            assertThat(foreground.awaitExit()).as(String.join("\n", foreground.output())).isZero();
            ProcessHandle background = ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip())).orElseThrow();
            try (WireClient client = new WireClient(foreground.port())) {
                assertThat(client.call("PING").toString()).contains("PONG");
                assertThat(background.pid()).isNotEqualTo(foreground.pid());
                background.destroy();
                background.onExit().orTimeout(1, TimeUnit.MINUTES).join();
                assertThat(pidFile).doesNotExist();
            } finally {
                background.destroyForcibly();
            }
        }
    }

    /** Java can hand the process in the background text only. */
    @Test
    void aPasswordOfAnyBytesIsTheOneInTheBackgroundToo() throws IOException {
        Path pidFile = directory.resolve("ringtail.pid");
        List<String> shell = List.of("sh", "-c", "exec \"$@\" --requirepass \"$(printf 'p\\344?\\377')\"", "sh");
        try (ServerProcess foreground = ServerProcess.launch(
                Map.of("LC_ALL", "C"), shell, directory.resolve("data"), "--memory-limit", "64mb", "--daemonize", "yes", "--pidfile", pidFile.toString())) {
            assertThat(foreground.awaitExit()).as(String.join("\n", foreground.output())).isZero();
            ProcessHandle background = ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip())).orElseThrow();
            try (WireClient client = new WireClient(foreground.port())) {
                client.add("AUTH".getBytes(StandardCharsets.US_ASCII), new byte[] {'p', (byte) 0344, '?', (byte) 0377}).flush();
                assertThat(WireClient.text(client.receive())).isEqualTo("OK");
            } finally {
                background.destroyForcibly();
            }
        }
    }

    @Test
    void commandSaysWhyTheServerInTheBackgroundDoesNotServe() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        try (ServerProcess foreground = ServerProcess.launch(
                Map.of(), List.of(), file.resolve("data"), "--memory-limit", "64mb", "--daemonize", "yes")) {
            assertThat(foreground.awaitExit()).isEqualTo(1);
            assertThat(String.join("\n", foreground.output())).contains(file.toString());
        }
    }
}
