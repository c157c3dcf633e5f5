package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.config.Settings;
import io.ringtail.server.failover.FakeClocks;
import io.ringtail.server.process.ServerProcess;
import io.ringtail.server.process.SmallDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Causes the trouble of each rule in {@code alerts.yml}, and sees the rule fire on what the nodes really export. */
class AlertsTest {
    private static final Path FAKETIME = FakeClocks.LIBRARY;

    private final Clients clients = new Clients();
    private final List<LocalCluster> started = new ArrayList<>();
    private final AlertRules rules;

    AlertsTest() throws IOException {
        rules = new AlertRules();
    }

    @AfterEach
    void stop() throws IOException {
        clients.close();
        for (LocalCluster cluster : started) {
            cluster.close();
        }
    }

    private LocalCluster start(Path directory, int count, String... settings) throws IOException {
        List<String> all = new ArrayList<>(List.of("metrics-port", "auto", "gossip-interval", "50"));
        all.addAll(List.of(settings));
        LocalCluster cluster = LocalCluster.start(directory, count, all.toArray(String[]::new));
        started.add(cluster);
        for (int i = 0; i < count; i++) {
            cluster.server(i).services().ready().set(true);
            rules.targets.add(cluster.server(i).webPort(Settings.METRICS_PORT));
        }
        return cluster;
    }

    @Test
    void everyAlertHasItsTroubleCausedHere() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/ringtail/server/command/AlertsTest.java"));
        assertThat(Pattern.compile("rules\\.fires\\(\\s*\"(\\w+)\"")
                        .matcher(source)
                        .results()
                        .map(call -> call.group(1)))
                .hasSameElementsAs(rules.expressions.keySet());
    }

    @Test
    void threeNodesGrowSlowAndDie(@TempDir Path directory) throws IOException {
        LocalCluster cluster = start(
                directory,
                3,
                "hint-bytes-max",
                "0",
                "repair-interval",
                "0",
                "write-timeout",
                "300",
                "read-timeout",
                "300");
        RespSocket client = clients.open(cluster.port(0));
        rules.quiet("RingtailNodeUnreachable", "RingtailMemberDown", "RingtailServiceDown", "RingtailNotReady");
        rules.quiet("RingtailPartitionsLeaderless", "RingtailWritesFail", "RingtailReadsFail", "RingtailHintsLost");
        rules.quiet("RingtailMemberSlow", "RingtailRepairLate", "RingtailTransferStuck", "RingtailClockDiffers");

        clients.open(cluster.port(2), "DEBUG PEER DELAY ALL 40");
        rules.fires("RingtailMemberSlow");

        cluster.stop(2);
        rules.fires("RingtailNodeUnreachable");
        rules.fires("RingtailMemberDown");
        rules.fires("RingtailHintsLost", () -> client.ask("SET k v"));
        rules.fires("RingtailRepairLate", "3600", 1, () -> {});
        rules.quiet("RingtailServiceDown", "RingtailNotReady", "RingtailPartitionsLeaderless");

        cluster.stop(1);
        rules.fires("RingtailServiceDown");
        rules.fires("RingtailNotReady");
        rules.fires("RingtailPartitionsLeaderless");
        rules.fires("RingtailWritesFail", () -> client.ask("INCR n"));
        rules.fires("RingtailReadsFail", () -> client.ask("GET k"));
    }

    @Test
    void oneNodeIsOverloaded(@TempDir Path directory) throws IOException {
        LocalCluster cluster = start(directory, 1, "keyspace", "cache: maxmemory 1mb maxmemory-policy volatile-lru");
        RespSocket client = clients.open(cluster.port(0));
        rules.quiet("RingtailManyClients", "RingtailCacheOverfull", "RingtailDiskSlow", "RingtailBusy");

        client.ask(List.of("EVAL", "return {err='CUSTOMER_17 is unknown'}", "0"));
        assertThat(AlertRules.page(rules.targets.getFirst()))
                .contains("ringtail_errors_total{error=\"OTHER\"} 1\n")
                .doesNotContain("CUSTOMER");

        rules.quiet("RingtailBackupOverdue");
        client.ask("RT.BACKUP SAVED " + (System.currentTimeMillis() - 27 * 3_600_000L));
        rules.fires("RingtailBackupOverdue");
        assertThat(ToolRun.of("status", "-p", cluster.port(0)).output())
                .contains("Last backup: 27 h 0 min ago", "WARNING   Backups have stopped");
        assertThat(client.ask("RT.BACKUP SAVED " + Long.MAX_VALUE)).contains("in the future");
        client.ask("CONFIG SET backup-age-max 0");
        rules.quiet("RingtailBackupOverdue");

        // The replies to writes wait for a disk that has stalled for long, so this client reads none.
        RespSocket writer = clients.open(cluster.port(0));
        writer.ask("PING");
        client.ask("CONFIG SET maxclients 1");
        rules.fires("RingtailManyClients");

        // The thread that syncs the log calls this listener. So it stands still, as it does on a stalled disk.
        CompletableFuture<Boolean> diskAnswers = new CompletableFuture<>();
        cluster.server(0).services().data().whenDurable(_ -> diskAnswers.join());
        try {
            for (int i = 0; i < 40; i++) {
                writer.send("SET cache:" + i + " " + "v".repeat(50_000));
            }
            double busy = rules.greatest("ringtail_event_loop_busy_ratio");
            rules.fires(
                    "RingtailBusy",
                    "0.8",
                    busy + 0.01,
                    () -> client.askAll(Collections.nCopies(2000, List.of("GET", "k"))));
            rules.fires("RingtailCacheOverfull");
            rules.fires("RingtailDiskSlow", "2", 1.1, () -> writer.send("SET k v"));
        } finally {
            diskAnswers.complete(true);
        }
    }

    @Test
    void anIndexerCannotMakeItsDirectory(@TempDir Path directory) throws IOException {
        LocalCluster cluster = start(directory, 1);
        RespSocket client = clients.open(cluster.port(0));
        assertThat(client.ask("INFO search")).containsOnlyOnce("search_").contains("search_number_of_indexes:0");

        Path obstacle = Files.createFile(directory.resolve("node0/search"));
        client.ask("FT.CREATE index SCHEMA a TAG");
        rules.fires("RingtailIndexerStopped");
        assertThat(ToolRun.of("status", "-p", cluster.port(0)).output())
                .contains("CRITICAL  The indexer has stopped", obstacle.toString())
                .containsPattern("index +0 +0 %");

        Files.delete(obstacle);
        rules.quiet("RingtailIndexerStopped");
    }

    @Test
    void aNodeWithAWrongClockAndASmallDiskJoins(@TempDir Path directory) throws Exception {
        assumeTrue(Files.exists(FAKETIME), "libfaketime is not installed");
        try (SmallDisk disk = new SmallDisk(directory.resolve("small"), "size=200m")) {
            LocalCluster cluster = start(directory, 1, "stream-rate", "1kb");
            RespSocket client = clients.open(cluster.port(0));
            client.askAll(IntStream.range(0, 1000)
                    .mapToObj(i -> List.of("SET", "key" + i, "v".repeat(1000)))
                    .toList());
            try (ServerProcess joining = joinWithWrongClock(cluster, disk.path().resolve("data"))) {
                rules.fires("RingtailClockDiffers");
                cluster.await(
                        "partitions to move",
                        () -> cluster.node(0).ring().topology().movingPartitions() > 0);

                rules.targets.removeFirst();
                rules.quiet("RingtailDiskFilling", "RingtailWritesRefused");
                fill(disk.path().resolve("filler"));
                rules.fires("RingtailDiskFilling");
                RespSocket writer = clients.open(joining.port());
                rules.fires("RingtailWritesRefused", () -> writer.ask("SET big " + "v".repeat(1 << 20)));

                // The first node takes the moves back. The new one does not hear of that, and has no quorum.
                assertThat(writer.ask("DEBUG PEER CUT " + cluster.id(0))).isEqualTo("OK");
                rules.fires("RingtailTransferStuck");
                Clients.await(writer, "RT.STATUS", "held up");
            }
            Clients.await(client, "RT.STATUS", "all keys can be read and written");
        }
    }

    private ServerProcess joinWithWrongClock(LocalCluster cluster, Path data) throws IOException {
        Map<String, String> clock = Map.of(
                "LD_PRELOAD", FAKETIME.toString(),
                "FAKETIME", "+5",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1");
        int nodePort = cluster.node(0).ring().topology().members().getFirst().nodePort();
        int port = ServerProcess.freePort();
        rules.targets.add(port);
        return ServerProcess.start(
                clock,
                List.of(),
                data,
                "--join",
                "127.0.0.1:" + nodePort,
                "--metrics-port",
                "" + port,
                "--memory-limit",
                "64mb",
                "--warm-up-max",
                "0");
    }

    private static void fill(Path file) {
        try (OutputStream out = Files.newOutputStream(file)) {
            while (true) {
                out.write(new byte[1 << 20]);
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left");
        }
    }
}
