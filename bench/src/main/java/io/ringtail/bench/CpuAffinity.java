package io.ringtail.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Pins processes to cores by {@code taskset}, where there is one: what is compared has to run on the same core, and
 * its driver on another. Stateless; what it starts has ended when it returns.
 */
public final class CpuAffinity {
    private static final String CORES_FIELD = "Cpus_allowed_list:";

    private CpuAffinity() {}

    /** Whether {@code taskset} is on the path. */
    public static boolean available() {
        return Programs.isOnPath("taskset");
    }

    /** Why driver and servers cannot be kept apart here; empty when they can. */
    public static String obstacle() {
        return !available()
                ? "there is no taskset"
                : Runtime.getRuntime().availableProcessors() < 2 ? "there is one core only" : "";
    }

    public static String name(int core) {
        return core < 0 ? "any core" : "core " + core;
    }

    /** What to put before a command so that it runs on {@code core}; nothing when it is negative. */
    public static List<String> prefix(int core) {
        return core < 0 ? List.of() : List.of("taskset", "-c", Integer.toString(core));
    }

    /** Moves all threads of this process to {@code core}; those they start later stay there too. */
    public static void pinThisProcess(int core) throws IOException {
        String pid = Long.toString(ProcessHandle.current().pid());
        Programs.run(List.of("taskset", "-a", "-p", "-c", Integer.toString(core), pid));
    }

    /** Gives a thread the cores that the main thread of a process may use, unless it has those or has ended. */
    public static void pinLike(long threadId, long pid) throws IOException {
        String wanted = coresOf(pid);
        String present = coresOf(threadId);
        if (wanted.isEmpty() || present.isEmpty() || wanted.equals(present)) {
            return;
        }
        try {
            Programs.run(List.of("taskset", "-p", "-c", wanted, Long.toString(threadId)));
        } catch (IOException e) {
            // A JVM ends compiler threads that it does not need.
            if (!coresOf(threadId).isEmpty()) {
                throw e;
            }
        }
    }

    /** As in {@code 0-3,6}; empty where {@code /proc} does not tell. */
    private static String coresOf(long threadId) {
        try {
            return Files.readAllLines(Path.of("/proc/" + threadId + "/status")).stream()
                    .filter(line -> line.startsWith(CORES_FIELD))
                    .map(line -> line.substring(CORES_FIELD.length()).strip())
                    .findFirst()
                    .orElse("");
        } catch (IOException threadHasEnded) {
            return "";
        }
    }
}
