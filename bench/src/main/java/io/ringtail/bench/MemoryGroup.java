package io.ringtail.bench;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A control group that limits the memory of a process together with its page cache. It lies below this process's own
 * group, so it only ever narrows what the benchmark may use. Confined to one thread.
 */
public final class MemoryGroup implements Closeable {

    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final String ADVICE = "run as root, or in a scope of your own:"
            + " systemd-run --user --scope -p Delegate=yes ./ringtail bench ...";

    private final Path directory;

    private MemoryGroup(Path directory) {
        this.directory = directory;
    }

    /** @throws IOException with advice, if this process may not make such a group */
    public static MemoryGroup create(long limitBytes) throws IOException {
        try {
            List<String> own = Files.readAllLines(Path.of("/proc/self/cgroup"));
            for (String line : own) {
                String[] fields = line.split(":", 3);
                if (List.of(fields[1].split(",", -1)).contains("memory")) {
                    return limited(Path.of(ROOT + "/memory" + fields[2]), "memory.limit_in_bytes", limitBytes);
                }
            }
            return limited(delegating(Path.of(ROOT + own.getLast().split(":", 3)[2])), "memory.max", limitBytes);
        } catch (IOException e) {
            throw new IOException("a control group cannot be made (" + e + "); " + ADVICE, e);
        }
    }

    /** In version 2 a group that limits its children has no processes. So this process moves one level down. */
    private static Path delegating(Path own) throws IOException {
        String leaf = "ringtail-driver";
        if (own.endsWith(leaf)) {
            return own.resolve("..").normalize();
        }
        Path below = Files.createDirectories(own.resolve(leaf));
        Files.writeString(
                below.resolve("cgroup.procs"),
                Long.toString(ProcessHandle.current().pid()));
        Files.writeString(own.resolve("cgroup.subtree_control"), "+memory");
        return own;
    }

    private static MemoryGroup limited(Path parent, String file, long limitBytes) throws IOException {
        MemoryGroup made = new MemoryGroup(Files.createTempDirectory(parent, "ringtail-bench-"));
        try {
            Files.writeString(made.directory.resolve(file), Long.toString(limitBytes));
            return made;
        } catch (IOException e) {
            made.close();
            throw e;
        }
    }

    /** The words before a command that is to run in the group from its start. */
    public List<String> prefix() {
        return List.of(
                "sh",
                "-c",
                "echo $$ > \"$0\" && exec \"$@\"",
                directory.resolve("cgroup.procs").toString());
    }

    /** Its processes have ended. */
    @Override
    public void close() throws IOException {
        Files.delete(directory);
    }
}
