package io.ringtail.server.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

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

    @Test
    void aNodeCanBeAddedAfterACommandHasMadeAUser(@TempDir Path directory) throws Exception {
        try (SteppedCluster cluster = new SteppedCluster(directory, FreePorts.inARow(2))) {
            cluster.up(1);
            try (Jedis first = cluster.client(1)) {
                assertThat(first.aclSetUser("app", "on", ">pw", "~app:*", "+get", "(~log +set)"))
                        .isEqualTo("OK");
                List<String> users = first.aclList();
                assertThat(cluster.run(LocalCluster::add)).contains("node 2 has joined");
                try (Jedis second = cluster.client(2)) {
                    assertThat(second.aclList()).isEqualTo(users);
                }
            }
        }
    }

    @Test
    void anAddedNodeDoesNotBringBackALimitThatACommandHasRemoved(@TempDir Path directory) throws Exception {
        try (SteppedCluster cluster = new SteppedCluster(directory, FreePorts.inARow(2))) {
            cluster.up(1, "--user", "app on >pw +get maxclients=5 maxrate=500");
            try (Jedis first = cluster.client(1)) {
                assertThat(first.aclSetUser("app", "maxrate=0")).isEqualTo("OK");
                List<String> users = first.aclList();
                assertThat(cluster.run(LocalCluster::add)).contains("node 2 has joined");
                try (Jedis second = cluster.client(2)) {
                    assertThat(second.aclList()).isEqualTo(users);
                }
            }
        }
    }
}
