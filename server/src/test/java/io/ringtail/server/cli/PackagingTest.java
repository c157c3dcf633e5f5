package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SettingsReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The files that packages are made of. {@code ./ringtail package test} makes the packages, installs them and runs them.
 */
class PackagingTest {
    private static final Path PACKAGING = Path.of("../packaging").toAbsolutePath().normalize();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private String output(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }

    private void executable(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void installedCommandFindsItsProgramThroughALink() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/env")));
        Path program = directory.resolve("a program");
        executable(program.resolve("bin/ringtail"), Files.readString(PACKAGING.resolve("launcher.sh")));
        executable(program.resolve("runtime/bin/java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        Files.createDirectories(program.resolve("lib"));
        Files.copy(PACKAGING.resolve("jvm.sh"), program.resolve("lib/jvm.sh"));
        Files.writeString(program.resolve("lib/jvm.flags"), "-Dfirst=1 -Dsecond=2");
        for (String file : List.of("a.jar", "ringtail-server-1.jar", "ringtail.aot")) {
            Files.writeString(program.resolve("lib").resolve(file), "content");
        }
        Path link = Files.createSymbolicLink(directory.resolve("ringtail"), program.resolve("bin/ringtail"));

        String lib = program.resolve("lib").toString();
        assertThat(output(List.of(link.toString(), "server", "--memory-limit", "1gb", "--rack", "a b")).lines())
                .startsWith("-Dfirst=1", "-Dsecond=2")
                .contains("-Xmx704m", "-XX:AOTCache=" + lib + "/ringtail.aot")
                .endsWith("-cp", lib + "/ringtail-server-1.jar:" + lib + "/a.jar", "io.ringtail.server.cli.Main",
                        "server", "--memory-limit", "1gb", "--rack", "a b");
    }

    @Test
    void sampleConfigurationAndAllItsExamplesAreUnderstood() throws Exception {
        String sample = Files.readString(PACKAGING.resolve("ringtail.conf"));
        for (String text : List.of(sample, sample.replaceAll("(?m)^#(?=[a-z])", ""))) {
            Configuration configuration = new Configuration();
            SettingsReader reader = new SettingsReader(configuration);
            reader.text("ringtail.conf", text.getBytes(StandardCharsets.UTF_8));
            reader.finish();
            assertThat(reader.problems()).isEmpty();
            assertThat(reader.remarks()).allMatch(remark -> remark.endsWith("*.conf matches no file"));
            assertThat(configuration.text(Settings.REQUIREPASS)).isEqualTo(text.equals(sample) ? "" : "a long password");
        }
    }

    @Test
    void systemdUnderstandsEveryLineOfTheUnit() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/systemd-analyze")));
        // The command need not be installed here.
        String unit = Files.readString(PACKAGING.resolve("debian/ringtail.service")).replaceFirst("(?m)^ExecStart=\\S+", "ExecStart=/bin/true");
        Path file = Files.writeString(directory.resolve("ringtail.service"), unit);
        assertThat(output(List.of("systemd-analyze", "verify", file.toString()))).isEmpty();
    }
}
