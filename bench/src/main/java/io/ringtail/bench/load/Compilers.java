package io.ringtail.bench.load;

import io.ringtail.bench.CpuAffinity;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The compiler threads of another JVM. There are none where {@code /proc} does not tell. */
record Compilers(long pid) {
    private record Compiler(long threadId, double cpuSeconds) {}

    double cpuSeconds() {
        return find().stream().mapToDouble(Compiler::cpuSeconds).sum();
    }

    /** Has them run on the cores that the main thread of a process may use. */
    void moveBeside(long otherPid) throws IOException {
        for (Compiler compiler : find()) {
            CpuAffinity.pinLike(compiler.threadId, otherPid);
        }
    }

    private List<Compiler> find() {
        List<Compiler> found = new ArrayList<>();
        for (File thread : Objects.requireNonNullElse(new File("/proc/" + pid + "/task").listFiles(), new File[0])) {
            try {
                String stat = Files.readString(thread.toPath().resolve("stat"));
                if (stat.contains(" CompilerThre")) {
                    found.add(new Compiler(Long.parseLong(thread.getName()), ServerUnderTest.cpuSeconds(stat)));
                }
            } catch (IOException threadHasEnded) {
                continue;
            }
        }
        return found;
    }
}
