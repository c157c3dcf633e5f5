package io.ringtail.bench;

import io.ringtail.server.local.LocalCluster;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A cluster of processes that is stopped and deleted after some work, whatever happens meanwhile. Stateless. */
public final class TemporaryCluster {
    /** Starts the nodes and uses them. */
    public interface Work {
        /** Returns the exit code. */
        int run(LocalCluster cluster) throws IOException;
    }

    private TemporaryCluster() {}

    /**
     * The nodes' JVMs get the options in {@code RINGTAIL_JAVA_OPTS}.
     *
     * @param parent of the data; null for the system's temporary directory
     * @param isVerbose whether it prints what is done to the nodes
     */
    public static int run(@Nullable Path parent, boolean isVerbose, Work work) throws IOException {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        PrintStream out = isVerbose ? System.out : nowhere;
        String given = System.getenv().getOrDefault("RINGTAIL_JAVA_OPTS", "").strip();
        List<String> jvmOptions = given.isEmpty() ? List.of() : List.of(given.split("\\s+"));
        try (TemporaryDirectory data = TemporaryDirectory.create(parent, "ringtail-bench-");
                LocalCluster cluster = LocalCluster.ofThisProcess(data.path(), out, jvmOptions);
                Closeable _ = () -> cluster.down(true)) {
            return work.run(cluster);
        }
    }
}
