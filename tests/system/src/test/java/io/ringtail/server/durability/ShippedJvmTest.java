package io.ringtail.server.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.process.ServerProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Other tests start servers with the first compiler only. This one has the JVM as the launcher sets it up. */
final class ShippedJvmTest {
    private static final long SEED = Long.getLong("ringtail.seed", System.nanoTime());

    /** Enough for the second compiler to take the path of a write, and for many flushes. */
    private static final int STEPS = 60_000;

    @Test
    void compiledCodeLosesNothingWhenItIsKilled(@TempDir Path directory) throws Exception {
        Load load = new Load(8, SEED, 4000);
        try (ServerProcess server = ServerProcess.startAsShipped(directory, "--memory-limit", "64mb")) {
            load.start(server.port());
            load.awaitAcknowledged(STEPS);
            server.kill();
            load.finish();
        }
        try (ServerProcess server = ServerProcess.startAsShipped(directory, "--memory-limit", "64mb")) {
            load.check(server.port(), Long.MAX_VALUE, "-Dringtail.seed=" + SEED);
            assertThat(server.output())
                    .as("what the JVM says of its options")
                    .noneMatch(line -> line.contains("VM warning"));
        }
    }
}
