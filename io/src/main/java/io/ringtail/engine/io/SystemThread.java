package io.ringtail.engine.io;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A thread of this process as the operating system sees it, for those that are not Java's, such as the JVM's own. There
 * are none where there is no {@code /proc}.
 *
 * @param id the system's number for it
 */
public record SystemThread(int id) {
    private static final Path THREADS = Path.of("/proc/self/task");

    private static final int NAME_LENGTH_MAX = 15;

    /** What a thread does that is not asleep. */
    public enum Activity {
        /** It has a core, or waits for one. */
        RUNS,
        /** It waits inside the kernel, and cannot be interrupted. */
        AWAITS_DISK
    }

    /** What the system keeps of the name that a thread was started with. */
    public static String nameOf(Thread thread) {
        String name = thread.getName();
        return name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX));
    }

    /** The threads that are not asleep, by their names. The caller may change the map. */
    public static Map<String, Activity> active() {
        Map<String, Activity> active = new TreeMap<>();
        for (String id : Objects.requireNonNullElse(THREADS.toFile().list(), new String[0])) {
            String stat = read(THREADS.resolve(id).resolve("stat"));
            int end = stat.lastIndexOf(')');
            boolean runs = stat.startsWith(") R", end);
            if (runs || stat.startsWith(") D", end)) {
                active.put(stat.substring(stat.indexOf('(') + 1, end), runs ? Activity.RUNS : Activity.AWAITS_DISK);
            }
        }
        return active;
    }

    /** Those that run now and whose name begins so; the system keeps 15 characters of each. */
    public static List<SystemThread> named(String prefix) throws IOException {
        List<SystemThread> named = new ArrayList<>();
        if (Files.isDirectory(THREADS)) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
                for (Path thread : threads) {
                    if (read(thread.resolve("comm")).startsWith(prefix)) {
                        named.add(new SystemThread(Integer.parseInt(thread.getFileName().toString())));
                    }
                }
            }
        }
        return named;
    }

    /**
     * {@link ThreadNice#yieldToOthers} for this one, and for those that it will start.
     *
     * @return whether the system agreed
     */
    public boolean yieldToOthers(int nice) {
        return ThreadNice.set(id, nice);
    }

    /** Empty for a thread that has ended: its file is gone, or cannot be read any more. */
    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return "";
        }
    }
}
