package io.ringtail.server.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.command.ToolRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Makes edits between two backups, and restores a moment within one of the edits. The restored node must hold exactly
 * what Redis held before that edit or after it. Confined to the test's thread.
 */
final class SoakBackups {
    private static final int EDITS = 8;

    /** Edits lie so far apart that a small difference between the nodes' times cannot mix up two of them. */
    private static final long GAP_MILLIS = 200;

    private final Path location;
    private final SoakCluster cluster;
    private final TwinClient client;
    private final SoakWork work;
    private final SoakJournal journal;

    SoakBackups(Path location, SoakCluster cluster, TwinClient client, SoakWork work, SoakJournal journal) {
        this.location = location;
        this.cluster = cluster;
        this.client = client;
        this.work = work;
        this.journal = journal;
    }

    void restoreRandomMoment(Random random) throws IOException {
        backUp();
        int earlierEdits = random.nextInt(EDITS);
        edit(earlierEdits);
        Map<String, String> before = client.expected(work.names());
        edit(1);
        long momentMillis =
                client.sentMillis() + Math.round(random.nextDouble() * (client.decidedMillis() - client.sentMillis()));
        Map<String, String> after = client.expected(work.names());
        edit(EDITS - earlierEdits);
        backUp();

        Instant moment = Instant.ofEpochMilli(momentMillis);
        run("restore", location, "--at", moment, "--data-dir", cluster.data(SoakCluster.SPARE));
        cluster.start(List.of(SoakCluster.SPARE));
        Map<String, String> found = client.found(SoakCluster.SPARE, work.names());
        if (!found.equals(before)) {
            TwinClient.assertSame("the node restored to " + moment, after, found);
        }
        found.values().removeIf(SoakConnection.MISSING::equals);
        client.compareScan(SoakCluster.SPARE, found.keySet());
        cluster.kill(SoakCluster.SPARE);
        SoakDirectories.delete(cluster.data(SoakCluster.SPARE));
        SoakDirectories.delete(location);
        journal.reach(SoakState.BACKUP_RESTORED);
    }

    private void edit(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            cluster.awaitTime(System.currentTimeMillis() + GAP_MILLIS);
            work.step();
        }
    }

    private void backUp() {
        run("backup", location, "--host", "127.0.0.1", "--port", cluster.port(work.drawNode()));
    }

    private void run(Object... words) {
        journal.note(Arrays.toString(words));
        ToolRun run = ToolRun.of(words);
        assertThat(run.exitCode()).as(run.output()).isZero();
    }
}
