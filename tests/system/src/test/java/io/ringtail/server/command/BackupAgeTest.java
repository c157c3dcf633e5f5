package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.backup.BackupDirectory;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.data.NodeCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the nodes of a cluster know of its last backup. */
class BackupAgeTest {
    private static long known(LocalCluster cluster, int index) {
        return cluster.server(index).services().data().lastBackup().millis();
    }

    @Test
    void everyNodeKnowsTheLastCompleteBackupAlsoOneThatWasDown(@TempDir Path directory) throws IOException {
        Path backups = directory.resolve("backups");
        try (LocalCluster cluster = LocalCluster.start(directory, 3, "partitions", "16", "warm-up-max", "0");
                Clients clients = new Clients()) {
            Clients.await(clients.open(cluster.port(0), "RT.CONSISTENCY WRITE ALL"), "SET k v", "OK");
            assertThat(Tools.ringtail("backup", directory.resolve("one"), "--only-this-node", "-p", cluster.port(0)))
                    .isZero();
            assertThat(clients.open(cluster.port(0)).ask("INFO persistence")).contains("last_backup_age_seconds:-1");

            Topology topology = cluster.node(2).ring().topology();
            int nodePort = topology.members()
                    .get(topology.indexOf(cluster.node(2).selfId()))
                    .nodePort();
            cluster.stop(2);
            assertThat(Tools.ringtail("backup", backups, "-p", cluster.port(0))).isZero();
            long millis = new BackupDirectory(backups, Duration.ZERO).find(null).throughMillis();
            assertThat(known(cluster, 1)).isEqualTo(millis);

            try (LocalCluster back = LocalCluster.start(directory, 0)) {
                back.add("data-dir", directory + "/node2", "warm-up-max", "0", "node-port", "" + nodePort);
                Clients.await(clients.open(back.port(0)), "INFO persistence", "last_backup_time:" + millis / 1000);
            }
        }
    }

    @Test
    void theMomentOutlastsARestartAndADamagedFileDoesNotStopTheStart(@TempDir Path directory) throws IOException {
        long millis;
        try (LocalCluster node = LocalCluster.start(directory, 1, "warm-up-max", "0")) {
            assertThat(Tools.ringtail("backup", directory.resolve("backups"), "-p", node.port(0)))
                    .isZero();
            millis = known(node, 0);
        }
        try (LocalCluster node = LocalCluster.start(directory, 1, "warm-up-max", "0")) {
            assertThat(known(node, 0)).isPositive().isEqualTo(millis);
        }
        Files.writeString(directory.resolve("node0/last-backup"), "damaged");
        assertThat(NodeCheck.run(directory.resolve("node0"), new StringBuilder()))
                .singleElement()
                .asString()
                .contains("last-backup");
        try (LocalCluster node = LocalCluster.start(directory, 1, "warm-up-max", "0")) {
            assertThat(known(node, 0)).isZero();
        }
    }
}
