package io.ringtail.bench;

import java.io.IOException;
import java.util.List;

/**
 * Pins processes to cores by {@code taskset}, where there is one: what is compared has to run on the same core, and
 * its driver on another. Stateless; what it starts has ended when it returns.
 */
public final class CpuAffinity {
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
}
