package io.ringtail.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The program in {@code examples/embedding}, built and run as by somebody who has nothing but the artifacts that are
 * installed. Whatever else Maven needs for that comes from where the build has downloaded it to, and not from a
 * network.
 */
class ExampleProgramIT {
    private static final Path EXAMPLE = Path.of("../../examples/embedding");
    private static final int PATIENCE_SECONDS = 300;

    @TempDir
    Path directory;

    @Test
    void isBuiltWithWhatIsInstalledAndGoesOnCounting() throws Exception {
        copyExample();
        Path settings = Files.writeString(directory.resolve("settings.xml"), """
                <settings>
                  <mirrors>
                    <mirror>
                      <id>downloaded</id>
                      <mirrorOf>*</mirrorOf>
                      <url>%s</url>
                    </mirror>
                  </mirrors>
                </settings>
                """.formatted(Path.of(System.getProperty("downloaded.repository")).toUri()));
        String built = run(
                Path.of(System.getProperty("maven.home"), "bin", "mvn").toString(),
                "-B", "-s", settings.toString(), "-gs", settings.toString(), "-Dmaven.repo.local=" + System.getProperty("example.repository"), "package");
        assertThat(built).contains("BUILD SUCCESS").containsPattern("Tests run: 3, Failures: 0, Errors: 0, Skipped: 0");

        assertThat(run(java(), "-jar", "target/visits.jar", "ann")).endsWith("Visit 1 of ann, one of 1.\n");
        String again = run(java(), "-jar", "target/visits.jar", "ann");
        assertThat(again).endsWith("Visit 2 of ann, one of 1.\n");
        assertThat(again).as("the program has its own logging").doesNotContain("SLF4J").doesNotContainIgnoringCase("logback");
    }

    private static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    private void copyExample() throws IOException {
        try (Stream<Path> found = Files.walk(EXAMPLE)) {
            for (Path each : found.filter(Files::isRegularFile).filter(path -> !path.startsWith(EXAMPLE.resolve("target"))).toList()) {
                Path copy = directory.resolve(EXAMPLE.relativize(each));
                Files.createDirectories(copy.getParent());
                Files.copy(each, copy);
            }
        }
    }

    /** All that a command has printed, once it has ended well. */
    private String run(String... command) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(List.of(command))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        Process process = builder.start();
        boolean hasEnded = process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS);
        process.destroyForcibly();
        String said = Files.readString(output);
        assertThat(hasEnded && process.exitValue() == 0).as("%s:%n%s", String.join(" ", command), said).isTrue();
        return said;
    }
}
