package io.ringtail.server.local;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What the system tells of a process: Linux in {@code /proc}, and macOS through {@code ps}. Java itself cannot tell
 * whether a process is stopped. Immutable.
 *
 * @param state the system's letter, such as {@code T} for stopped
 * @param startTicks when the process began; only good for comparing with another entry of the same machine
 */
record ProcessEntry(char state, long startTicks) {
    private static final boolean IS_LINUX = System.getProperty("os.name", "").equals("Linux");
    /** Fields of {@code /proc/PID/stat} behind the name, which may hold spaces. */
    private static final int STATE = 0;

    private static final int START_TICKS = 19;

    /** Null if there is no such process. */
    static @Nullable ProcessEntry of(long pid) throws IOException {
        return IS_LINUX ? inProc(pid) : fromPs(pid);
    }

    private static @Nullable ProcessEntry inProc(long pid) throws IOException {
        if (!Files.isDirectory(Path.of("/proc/self"))) {
            throw new IOException("a local cluster needs /proc, which is not mounted");
        }
        String stat;
        try {
            stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            // The process is gone, perhaps while its files were read.
            return null;
        }
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return new ProcessEntry(fields[STATE].charAt(0), Long.parseLong(fields[START_TICKS]));
    }

    static @Nullable ProcessEntry fromPs(long pid) throws IOException {
        ProcessBuilder ps = new ProcessBuilder("ps", "-o", "stat=", "-o", "lstart=", "-p", Long.toString(pid));
        // The time must be the same text whatever the user's language and time zone are.
        ps.environment().put("LC_ALL", "C");
        ps.environment().put("TZ", "UTC0");
        try (InputStream said = ps.redirectErrorStream(true).start().getInputStream()) {
            return parse(new String(said.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** @param line such as {@code "Ss   Mon Jan  5 09:03:07 2026"}; blank if there is no such process */
    static @Nullable ProcessEntry parse(String line) throws IOException {
        if (line.isBlank()) {
            return null;
        }
        String words = line.strip().replaceAll("\\s+", " ");
        try {
            LocalDateTime start = LocalDateTime.parse(
                    words.substring(words.indexOf(' ') + 1),
                    DateTimeFormatter.ofPattern("EEE MMM d HH:mm:ss uuuu", Locale.ENGLISH));
            return new ProcessEntry(words.charAt(0), start.toEpochSecond(ZoneOffset.UTC));
        } catch (DateTimeParseException e) {
            throw new IOException("ps does not tell the state and the start of a process: " + words, e);
        }
    }
}
