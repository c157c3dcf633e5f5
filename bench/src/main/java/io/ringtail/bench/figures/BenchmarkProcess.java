package io.ringtail.bench.figures;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a benchmark as a child process, which ends with this process or at an interrupt. Stateless. */
final class BenchmarkProcess {
    /** For a benchmark to stop its servers and delete their data. */
    private static final long STOP_SECONDS_MAX = 20;

    private BenchmarkProcess() {}

    /** The child's progress goes to the standard error of this process. */
    static void run(Path checkout, List<String> words, Path output) throws IOException {
        // Only the JVM options that the page shows may shape its figures.
        List<String> command =
                new ArrayList<>(List.of("env", "-u", "RINGTAIL_JAVA_OPTS", "-u", "RINGTAIL_BENCH_JAVA_OPTS"));
        command.addAll(words);
        Process child = new ProcessBuilder(command)
                .directory(checkout.toFile())
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            // The hook stays, and does nothing once the child has ended.
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(child), "stop benchmark"));
            if (child.waitFor() != 0) {
                throw new IOException("the benchmark ended with " + child.exitValue());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the benchmark was stopped", e);
        } finally {
            stop(child);
        }
    }

    private static void stop(Process child) {
        if (child.isAlive()) {
            List<ProcessHandle> servers = child.descendants().toList();
            child.destroy();
            child.onExit()
                    .completeOnTimeout(child, STOP_SECONDS_MAX, TimeUnit.SECONDS)
                    .join()
                    .destroyForcibly();
            servers.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
