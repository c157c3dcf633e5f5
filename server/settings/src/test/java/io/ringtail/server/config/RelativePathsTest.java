package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where included files are found, and where the log goes. */
class RelativePathsTest {
    private final Configuration configuration = new Configuration();
    private final SettingsReader reader = new SettingsReader(configuration);

    private void read(String text) {
        reader.text("redis.conf", text.getBytes(StandardCharsets.UTF_8));
        reader.finish();
    }

    @Test
    void relativeIncludeIsLookedForInDir(@TempDir Path temporary) throws IOException {
        // The name of the directory is no pattern.
        Path dir = Files.createDirectory(temporary.resolve("d[1]"));
        Files.writeString(Files.createDirectory(dir.resolve("conf.d")).resolve("a.conf"), "requirepass x\n");
        Files.writeString(dir.resolve("plain.conf"), "timeout 7\n");
        read("dir " + dir + "\ninclude conf.d/*.conf\ninclude plain.conf\n");
        assertThat(reader.problems()).isEmpty();
        assertThat(configuration.text(Settings.REQUIREPASS)).isEqualTo("x");
        assertThat(configuration.integer(Settings.TIMEOUT)).isEqualTo(7);
    }

    @Test
    void includeThatDirLacksIsFoundInTheWorkingDirectory(@TempDir Path temporary) throws IOException {
        Files.writeString(temporary.resolve("a.conf"), "requirepass x\n");
        Path relative = Path.of("").toAbsolutePath().relativize(temporary);
        read("dir " + temporary.resolve("not/yet") + "\ninclude " + relative + "/*.conf\n");
        assertThat(configuration.text(Settings.REQUIREPASS)).isEqualTo("x");
    }

    @Test
    void aFileWhoseNameLooksLikeAPatternIsRead(@TempDir Path dir) throws IOException {
        read("include " + Files.writeString(dir.resolve("secret[1].conf"), "requirepass x\n") + "\n");
        assertThat(configuration.text(Settings.REQUIREPASS)).isEqualTo("x");
    }

    @Test
    void patternWithoutAMatchIsSaid(@TempDir Path dir) {
        read("dir " + dir + "\ninclude absent/*.conf\n");
        assertThat(reader.problems()).isEmpty();
        assertThat(reader.remarks()).singleElement().asString().contains("absent/*.conf matches no file in " + dir);
    }

    @Test
    void matchThatCannotBeReadStopsTheStart(@TempDir Path dir) throws IOException {
        Files.createSymbolicLink(dir.resolve("password.conf"), dir.resolve("not-mounted"));
        read("include " + dir + "/*.conf\n");
        assertThat(reader.problems()).singleElement().asString().contains("cannot read", "password.conf");
    }

    @Test
    void logAndPidFileAreWrittenInDir(@TempDir Path dir) throws IOException {
        Files.createDirectory(dir.resolve("run"));
        read("logfile redis.log\npidfile run/redis.pid\ndir " + dir + "\n");
        assertThat(configuration.outputFile(Settings.LOGFILE)).isEqualTo(dir + "/redis.log");
        assertThat(configuration.outputFile(Settings.PIDFILE)).isEqualTo(dir + "/run/redis.pid");
    }

    @Test
    void namesThatAreNotForDirStayInTheWorkingDirectory(@TempDir Path dir) {
        read("data-dir " + dir + "\nlogfile ringtail.log\n");
        assertThat(configuration.outputFile(Settings.LOGFILE)).isEqualTo("ringtail.log");
        read("dir " + dir + "\nlogfile data/ringtail.log\n");
        assertThat(configuration.outputFile(Settings.LOGFILE)).isEqualTo("data/ringtail.log");
        // The commit log has this name.
        read("logfile log\n");
        assertThat(configuration.outputFile(Settings.LOGFILE)).isEqualTo("log");
    }

    @Test
    void rewrittenValueIsNotLostToALaterInclude(@TempDir Path dir) throws IOException {
        Path included = Files.writeString(dir.resolve("more.conf"), "requirepass second\n");
        Path file = Files.writeString(dir.resolve("main.conf"), "requirepass first\ninclude " + included + "\n");
        reader.file(file);
        configuration.change(Map.of("requirepass", "third"));
        new ConfigurationFile(file, List.of()).rewrite(configuration);
        Configuration restarted = new Configuration();
        new SettingsReader(restarted).file(file);
        assertThat(restarted.text(Settings.REQUIREPASS)).isEqualTo("third");
    }
}
