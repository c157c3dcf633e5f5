package io.ringtail.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the files in {@code /proc} that have a name and a number on each line. Stateless. */
public final class ProcFile {
    private ProcFile() {}

    /** The number without its unit; NaN where the system does not tell. */
    public static double number(long pid, String fileName, String field) throws IOException {
        Path file = Path.of("/proc", Long.toString(pid), fileName);
        List<String> lines = Files.isReadable(file) ? Files.readAllLines(file) : List.of();
        for (String line : lines) {
            if (line.startsWith(field + ":")) {
                return Long.parseLong(line.replaceAll("[^0-9]", ""));
            }
        }
        return Double.NaN;
    }
}
