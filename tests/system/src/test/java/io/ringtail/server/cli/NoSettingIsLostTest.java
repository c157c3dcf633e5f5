package io.ringtail.server.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.PipedFiles;
import io.ringtail.server.config.Settings;
import io.ringtail.server.process.ServerProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** The ways by which settings reach a server. */
class NoSettingIsLostTest {
    private static ServerArguments arguments(String... words) {
        return ServerArguments.of(List.of(words));
    }

    private static InputStream bytes(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Three processes read these settings: the launcher's, the server's, and the one in the background. */
    @Test
    @Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void pipesOfAllKindsReachAServerInTheBackground(@TempDir Path dir) throws Exception {
        int port = ServerProcess.freePort();
        String script = """
            . "$LAUNCHER"
            cache=''
            class_path() { reply=$JARS; }
            mkdir data && mkfifo data/named
            timeout 170 sh -c 'echo timeout 77 > data/named' > /dev/null 2>&1 &
            run server <(printf 'dir data\\ninclude nam*\\npidfile pid\\nlogfile a.log\\n') --daemonize yes \\
              --include /dev/stdin --config <(echo memory-limit 128mb) --port "$PORT" --node-port 0 \\
              --cluster-client-port off --aclfile <(echo 'user app on >pw ~* +@all') <<< 'requirepass x'
            """;
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script).directory(dir.toFile());
        builder.environment()
                .put(
                        "LAUNCHER",
                        Path.of("../../ringtail").toAbsolutePath().normalize().toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("PORT", Integer.toString(port));
        builder.environment()
                .put("JARS", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
        Process launcher = builder.redirectErrorStream(true).start();
        String said = new String(launcher.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(launcher.waitFor()).as(said).isZero();
        Matcher background = Pattern.compile("Process (\\d+) goes on").matcher(said);
        assertThat(background.find()).as(said).isTrue();
        long pid = Long.parseLong(background.group(1));
        ProcessHandle server = ProcessHandle.of(pid).orElseThrow();
        try (Jedis client = new Jedis("127.0.0.1", port, 60_000)) {
            assertThat(client.auth("x")).isEqualTo("OK");
            assertThat(client.configGet("timeout")).containsEntry("timeout", "77");
            assertThat(client.aclUsers()).contains("app");
            assertThat(Files.readString(Path.of("/proc/" + pid + "/cmdline"))).contains("-Xmx256m");
            assertThat(dir.resolve("data/a.log")).exists();
            assertThat(dir.resolve("data/pid")).hasContent(Long.toString(pid));
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void everyFileIsRead(@TempDir Path dir) throws IOException {
        Path first = Files.writeString(dir.resolve("a.conf"), "requirepass x\ntimeout 1\n");
        Path second = Files.writeString(dir.resolve("b.conf"), "timeout 2\n");
        Configuration configuration = new Configuration();
        ServerArguments arguments = arguments(first.toString(), "--config", second.toString());
        assertThat(arguments.read(configuration).problems()).isEmpty();
        assertThat(configuration.text(Settings.REQUIREPASS)).isEqualTo("x");
        assertThat(configuration.integer(Settings.TIMEOUT)).isEqualTo(2);
        assertThat(requireNonNull(arguments.rewritable()).path()).isEqualTo(second);
    }

    /** A user in both files would stop the next start, and the last file may be less private than the first. */
    @Test
    void rewriteAddsOnlyWhatTheEarlierFilesDoNotSay(@TempDir Path dir) throws IOException {
        Path first = Files.writeString(dir.resolve("a.conf"), "requirepass x\nuser app on\ntimeout 1\n");
        Path second = Files.writeString(dir.resolve("b.conf"), "");
        Configuration configuration = new Configuration();
        ServerArguments arguments = arguments(first.toString(), "--config", second.toString());
        assertThat(arguments.read(configuration).problems()).isEmpty();
        configuration.start("timeout", "0");
        requireNonNull(arguments.rewritable()).rewrite(configuration);
        assertThat(second).hasContent("timeout 0");
    }

    @Test
    void hyphenAtTheEndIsStandardInputUnlessItIsTheOnlyValue() {
        assertThat(arguments("a.conf", "--hz", "10", "-").files()).containsExactly("a.conf", "-");
        assertThat(arguments("--requirepass", "-").files()).isEmpty();
    }

    @Test
    void fileBehindAnOptionWithoutEffectIsRefused(@TempDir Path dir) throws IOException {
        String file =
                Files.writeString(dir.resolve("a.conf"), "requirepass x\n").toString();
        for (ServerArguments wrong : List.of(
                arguments("--appendonly", "yes", file),
                arguments("--hz", "10", file),
                arguments("--loadmodule", "x.so", file),
                arguments("--save", file))) {
            assertThat(wrong.read(new Configuration()).problems())
                    .singleElement()
                    .asString()
                    .contains(file);
        }
        assertThat(arguments("--cluster-config-file", file)
                        .read(new Configuration())
                        .problems())
                .isEmpty();
    }

    @Test
    void descriptorsAndDevicesAreNeitherRewrittenNorSharedByNodes(@TempDir Path dir) throws IOException {
        Path link = Files.createSymbolicLink(dir.resolve("my.conf"), Path.of("/dev/stdin"));
        assertThat(arguments(link.toString()).rewritable()).isNull();
        assertThat(arguments("/dev/null").rewritable()).isNull();
        assertThat(arguments("--include", "/dev/stdin").namesPipe()).isTrue();
        assertThat(arguments("--include", "plain.conf").namesPipe()).isFalse();
    }

    @Test
    void handoverThatIsMissingOrUnusedStopsTheStart() throws IOException {
        assertThatIOException().isThrownBy(() -> new PipedFiles().takeOver(bytes("\n")));
        PipedFiles launcher = new PipedFiles();
        launcher.readAhead(Path.of("/dev/null"));
        PipedFiles server = new PipedFiles();
        server.takeOver(bytes(launcher.handover()));
        assertThatIOException().isThrownBy(server::checkAllRead).withMessageContaining("/dev/null");
    }
}
