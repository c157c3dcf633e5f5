package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ServerCommandTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    /** Runs a command line whose data cannot be opened; answers the exit code. */
    private int run(String... arguments) {
        PrintStream errors = new PrintStream(err, true, StandardCharsets.UTF_8);
        ServerCommand command = new ServerCommand(
                configuration -> {
                    throw new IOException("data directory " + configuration.text(Settings.DATA_DIR) + " is not writable");
                },
                errors,
                errors);
        try {
            return command.run(List.of(arguments));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private String said() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void badValueIsSaidInOneLineThatNamesTheSetting() {
        assertThat(run("--port", "many")).isEqualTo(1);
        assertThat(said())
                .isEqualTo("ringtail: bad value 'many' for 'port': argument couldn't be parsed into an integer"
                        + System.lineSeparator());
    }

    @Test
    void unusableDirectoryIsSaidInOneLineThatNamesIt() {
        assertThat(run("--data-dir", "/nowhere")).isEqualTo(1);
        assertThat(said()).isEqualTo("ringtail: data directory /nowhere is not writable" + System.lineSeparator());
    }

    @Test
    void fileComesFirstAndTheCommandLineOverrulesIt() throws IOException {
        Path file = directory.resolve("ringtail.conf");
        Files.writeString(file, "data-dir /from-file\nport nonsense\n");
        assertThat(run("--config", file.toString())).isEqualTo(1);
        assertThat(said()).contains("line 2: bad value 'nonsense' for 'port'");
        err.reset();
        Files.writeString(file, "data-dir /from-file\n");
        run("--config", file.toString());
        assertThat(said()).contains("/from-file");
        err.reset();
        run("--config", file.toString(), "--data-dir", "/from-line");
        assertThat(said()).contains("/from-line");
        err.reset();
        run("--config", "/no/such/file");
        assertThat(said()).startsWith("ringtail: cannot read configuration file /no/such/file: no such file");
    }

    @Test
    void wordsAreThoseOfRedisServer() throws IOException {
        Path file = directory.resolve("my.conf");
        Files.writeString(file, "dir /from-file\nport 1\n");
        assertThat(run(file.toString())).isEqualTo(1);
        assertThat(said()).contains("/from-file");
        err.reset();
        assertThat(run(file.toString(), "--port", "7000", "--bind", "127.0.0.1", "-::1", "--save", "900", "1", "--appendonly", "yes", "--dir=/from-line")).isEqualTo(1);
        assertThat(said()).contains("data directory /from-line is not writable");
    }

    @Test
    void allThatIsWrongIsSaidAtOnce() throws IOException {
        Path file = directory.resolve("my.conf");
        Files.writeString(file, "prot 7000\nmasterauth x\n");
        assertThat(run(file.toString(), "--timeout", "soon", "--bogus", "1")).isEqualTo(1);
        assertThat(said().lines())
                .hasSize(4)
                .allMatch(line -> line.startsWith("ringtail: "))
                .anyMatch(line -> line.startsWith("ringtail: " + file + ", line 2: 'masterauth' cannot be ignored"));
    }

    @Test
    void unwritableLogfileStopsTheStartAndIsNamedAsGiven() {
        assertThat(run("--logfile", "/proc/no/../such.log")).isEqualTo(1);
        assertThat(said()).startsWith("ringtail: cannot").contains("logfile /proc/no/../such.log: ");
        err.reset();
        assertThat(run("--logfile", directory.toString())).isEqualTo(1);
        assertThat(said()).contains("cannot write to logfile " + directory + ": ");
    }

    @Test
    void helpNamesEverySetting() {
        StringWriter help = new StringWriter();
        new CommandLine(ServerCommand.spec()).usage(new PrintWriter(help));
        for (Setting setting : Settings.settable()) {
            assertThat(help.toString()).contains("--" + setting.name() + "=");
        }
    }
}
