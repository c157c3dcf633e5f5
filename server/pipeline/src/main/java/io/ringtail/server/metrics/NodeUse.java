package io.ringtail.server.metrics;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What the process takes of its machine, asked of the system when somebody wants to know. Pure but for that; it may
 * block for a moment.
 */
public final class NodeUse {
    private static final String RESIDENT_LINE = "\nRssAnon:";

    private NodeUse() {}

    /**
     * Processor time that all threads of the process have had since its start, in nanoseconds; 0 when the system does
     * not say.
     */
    public static long cpuNanos() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? Math.max(0, system.getProcessCpuTime())
                : 0;
    }

    /**
     * Memory of the process that is in the machine's; 0 when the system does not say. Without mapped files: those pages
     * are the page cache's, whoever has them mapped, and the system takes them back when it needs memory.
     */
    public static long residentBytes() {
        try {
            // In KiB: pages are not of 4 KiB on every machine.
            String status = Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1);
            int line = status.indexOf(RESIDENT_LINE);
            if (line < 0) {
                return 0;
            }
            String kibibytes = status.substring(line + RESIDENT_LINE.length(), status.indexOf("kB", line));
            return Long.parseLong(kibibytes.strip()) << 10;
        } catch (IOException | RuntimeException e) {
            return 0;
        }
    }

    /** Processor time of the process since its start. Without /proc all of it counts as the user's. */
    public record CpuTime(long userNanos, long systemNanos) {
        private static final long TICK_NANOS = 10_000_000;

        public static CpuTime now() {
            try {
                // Fields 14 and 15, counted behind the name in parentheses, which may have spaces.
                String stat = Files.readString(Path.of("/proc/self/stat"));
                String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
                return new CpuTime(Long.parseLong(fields[11]) * TICK_NANOS, Long.parseLong(fields[12]) * TICK_NANOS);
            } catch (IOException | RuntimeException e) {
                return new CpuTime(cpuNanos(), 0);
            }
        }
    }

    /**
     * Room on the disk that a directory is on.
     *
     * @param freeBytes that this process may still take
     * @param totalBytes of it; both are 0 when the system does not say
     */
    public record Disk(long freeBytes, long totalBytes) {
        public static Disk of(Path directory) {
            // A FileStore would read the table of all mounts each time.
            File file = directory.toFile();
            return new Disk(Math.max(0, file.getUsableSpace()), Math.max(0, file.getTotalSpace()));
        }
    }
}
