package io.ringtail.server.metrics;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** What a thread that is not asleep does, as the system sees it. Without {@code /proc} no thread is known. */
enum ThreadActivity {
    /** It has a core, or waits for one. */
    RUNS,
    /** It waits inside the kernel, and cannot be interrupted. */
    AWAITS_DISK;

    private static final Path THREADS = Path.of("/proc/self/task");
    private static final int NAME_LENGTH_MAX = 15;

    /** What the system keeps of the name that a thread was started with. */
    static String nameOf(Thread thread) {
        String name = thread.getName();
        return name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX));
    }

    /** The threads of this process that are not asleep, by their names. The caller may change the map. */
    static Map<String, ThreadActivity> active() {
        Map<String, ThreadActivity> active = new TreeMap<>();
        for (String id : Objects.requireNonNullElse(THREADS.toFile().list(), new String[0])) {
            String stat = statOf(id);
            int end = stat.lastIndexOf(')');
            boolean runs = stat.startsWith(") R", end);
            if (runs || stat.startsWith(") D", end)) {
                active.put(stat.substring(stat.indexOf('(') + 1, end), runs ? RUNS : AWAITS_DISK);
            }
        }
        return active;
    }

    private static String statOf(String id) {
        try {
            return Files.readString(THREADS.resolve(id).resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException threadHasEnded) {
            return "";
        }
    }
}
