package io.ringtail.server.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProtectedClusterTest {
    @Test
    void theToolLogsInWithThePasswordThatItGivesTheNodes(@TempDir Path directory) throws Exception {
        SteppedCluster cluster = new SteppedCluster(directory, FreePorts.inARow(2));
        try {
            cluster.up(1, "--requirepass", "secret");
            assertThat(cluster.run(LocalCluster::status)).doesNotContain("NOAUTH");
        } finally {
            cluster.close();
        }
    }
}
