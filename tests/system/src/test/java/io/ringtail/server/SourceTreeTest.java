package io.ringtail.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The sizes of modules and files, and the list of files that are older than the checks. */
final class SourceTreeTest {
    private static final Path ROOT = Path.of("../..");
    private static final int MODULE_LINES_MAX = 45_000;

    private static final int FILE_LINES_MAX = 500;

    /** Lower this number when a file leaves the list. Never raise it. */
    private static final int OLDER_FILE_COUNT = 1405;

    static List<String> modules() throws IOException {
        return Pattern.compile("<module>(.+)</module>")
                .matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static List<String> olderFiles() throws IOException {
        return Files.readAllLines(ROOT.resolve("tests/lists/older-files.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    private static List<Path> mainFiles(String module) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src"))) {
            return files.map(ROOT::relativize)
                    .filter(file -> file.startsWith(module + "/src/main/java")
                            && file.toString().endsWith(".java"))
                    .toList();
        }
    }

    private static int lineCount(Path file) throws IOException {
        return Files.readAllLines(ROOT.resolve(file)).size();
    }

    @ParameterizedTest
    @MethodSource("modules")
    void modulesAndTheirNewerFilesStaySmall(String module) throws IOException {
        Set<String> older = new HashSet<>(olderFiles());
        int total = 0;
        for (Path file : mainFiles(module)) {
            int lines = lineCount(file);
            total += lines;
            if (!older.contains(file.toString())) {
                assertThat(lines).as("lines of %s", file).isLessThanOrEqualTo(FILE_LINES_MAX);
            }
        }
        assertThat(total).as("lines of the main code of %s", module).isLessThanOrEqualTo(MODULE_LINES_MAX);
    }

    @Test
    void theListOfOlderFilesOnlyShrinks() throws IOException {
        assertThat(olderFiles().stream().filter(file -> !Files.exists(ROOT.resolve(file))))
                .as("entries whose files are gone")
                .isEmpty();
        assertThat(new HashSet<>(olderFiles()).size()).as("older files").isEqualTo(OLDER_FILE_COUNT);
    }
}
