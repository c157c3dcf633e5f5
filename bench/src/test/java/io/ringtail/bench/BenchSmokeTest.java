package io.ringtail.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.local.FreePorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import picocli.CommandLine;

/** Each benchmark once, too small to say anything about speed: that they run, and find what they wrote. */
class BenchSmokeTest {
    @Test
    void theEngineIsComparedWithRocksDb() {
        Run run = bench(
                "engine", "--keys", "20000", "--reads", "5000", "--warmup-keys", "0", "--rounds", "1", "--core", "-1",
                "--write-buffer", "1");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).contains("round 1, Ringtail", "round 1, RocksDB", "random reads/s");
    }

    @Test
    void searchesFindWhatWasJustWritten() {
        Run run = bench(
                "search", "--only", "fresh", "--nodes", "1", "--documents", "1000", "--rounds", "1", "--seconds", "0.1",
                "--warmup-seconds", "0", "--unpinned");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("fresh, Ringtail: p50 .* of [1-9]");
    }

    @Test
    void aServerIsDriven() {
        Run run = bench(
                "--rounds", "1", "--seconds", "0.3", "--warmup-seconds", "0", "--keys", "5000", "--clients", "5",
                "--only", "set,get-p16", "--peer", "none", "--server-core", "-1", "--driver-core", "-1",
                "--memory-limit", "64");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output)
                .containsPattern("(?m)^\\| `set` \\| 1 \\| [1-9]")
                .containsPattern("(?m)^\\| `get-p16` \\| 16 \\| [1-9]");
    }

    @Test
    void aMixIsMeasuredInEveryColumn() {
        Run run = bench(
                "mixes", "--only", "sliding-window", "--seconds", "0.1", "--warmup-seconds", "0", "--clients", "5",
                "--pipeline", "16", "--peers", "none", "--server-core", "-1", "--driver-core", "-1",
                "--memory-limit", "64");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^\\| `sliding-window` \\| 16( \\| [0-9][0-9,.]*){13} \\|$");
    }

    @Test
    void systemsTakeTurnsAtAMix() {
        Run run = bench(
                "mixes", "--only", "hot-counter", "--seconds", "0.05", "--warmup-seconds", "0", "--repeats", "2",
                "--pipeline", "1", "--peers", "none", "--also-java=-Xss1m", "--server-core", "-1",
                "--driver-core", "-1", "--memory-limit", "64");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^\\| `hot-counter` \\| 1( \\| [0-9][0-9,.]*){3} \\|$");
    }

    @Test
    void aClusterIsMeasuredWithBothKindsOfClientsBesideRedisCluster() {
        Run run = bench(
                "scale", "--nodes", "3", "--only", "strings", "--keys", "100", "--clients", "2", "--pipeline", "4",
                "--seconds", "0.1", "--warmup-seconds", "0");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output)
                .containsPattern("(?m)^Ringtail +strings +cluster +4 +3 +[1-9]")
                .containsPattern("(?m)^Ringtail +strings +plain +4 +3 +[1-9]");
        assertThat(run.output.contains("Redis Cluster  strings")).isEqualTo(Programs.isOnPath("redis-server"));
    }

    @Test
    void theSimulationCountsLeadersAndMessages() {
        Run run = bench(
                "scale",
                "--simulated",
                "--nodes=3",
                "--only=strings",
                "--modes=PLAIN",
                "--pipeline=1",
                "--clients=2",
                "--further=hot-counter");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output)
                .containsPattern("(?m)^3 +16384 +[1-9] +1 +[1-9]")
                .containsPattern("(?m)^strings +plain +1 +3 +[0-9]")
                .containsPattern("(?m)^3 +1 +hot-counter +[0-9]");
    }

    @Test
    void aDatacenterIsCutOffLostFencedAndAddedAnew() {
        Run run = bench(
                "datacenters",
                "--only=cut",
                "--delay=1",
                "--megabytes=1",
                "--ringtail-option=--partitions=16",
                "--port=" + FreePorts.inARow(6));
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^of two, cut off +[0-9.]+ +[1-9][0-9,]* +0 +yes +[1-9]");
    }

    @Test
    void loopsAreComparedWithOne() {
        Run run = bench(
                "cores", "--only", "transfers", "--loops", "3", "--fill", "0.01", "--seconds", "0.1",
                "--warmup-seconds", "0", "--memory-limit", "64");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^transfers +3 +[1-9]");
    }

    @Test
    void latencyIsMeasuredAndPlotted(@TempDir Path directory) {
        Path plot = directory.resolve("plot.svg");
        Run run = bench(
                "latency", "--only", "hot-counter", "--seconds", "0.1", "--warmup-seconds", "0", "--clients", "5",
                "--peers", "none", "--server-core", "-1", "--driver-core", "-1", "--memory-limit", "64",
                "--plot", plot.toString());
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^\\| `hot-counter` \\| Ringtail( \\| -?[0-9][0-9,.]*){13} \\|$");
        assertThat(plot).content().contains("hot-counter").endsWith("</svg>\n");
    }

    @Test
    void hashesAreMeasuredByTheNamesOfTheirRows() {
        Run run = bench(
                "--hashes", "--only", "hget-p16", "--rounds", "1", "--requests", "160", "--seconds", "0.1",
                "--warmup-seconds", "0", "--keys", "100", "--clients", "2", "--peer", "none", "--server-core", "-1",
                "--driver-core", "-1", "--memory-limit", "64", "--ringtail-option=--io-threads",
                "--ringtail-option=1");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^\\| `hget-p16` \\| 16 \\| [1-9]").doesNotContain("`hget`");
    }

    @Test
    void aCollectionGrowsAndOutlivesAKill() {
        Run run = bench("growth", "--only", "sorted-set", "--fill", "0.002", "--no-group");

        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^sorted-set +Ringtail +[1-9]");
    }

    @Test
    void sizesOfTreesAreCompared() {
        Run run = bench("type-sizes", "--large", "2000", "--passed", "100", "--waiting", "10", "--rounds", "10");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).contains("ZRANK K R", "many wait", "DEL of the large stream");
    }

    @Test
    void aLargeCommandIsTimedBesideAnotherClient() {
        Run run = bench("large", "--elements", "5000", "--only", "rename-set-far", "--peers", "none");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^rename-set-far +Ringtail( +[0-9][0-9,.]*){3}");
    }

    @Test
    void theLoadingOfANewServerIsTimed() {
        Run run = bench(
                "loading", "--only", "whole-hashes", "--fill", "0.001", "--rounds", "1", "--peers", "none",
                "--server-core", "-1", "--driver-core", "-1");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^whole-hashes +Ringtail +[1-9]");
    }

    @Test
    void noOperationOfTheSweepFails() {
        Run run = bench(("sweep --sizes 5 --variants expiring --keys 4 --clients 2 --pipeline 2 --seconds 0.001"
                        + " --warmup-seconds 0 --peers none --server-core -1 --driver-core -1")
                .split(" ", -1));
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^zadd\\+zpopmin +sorted-set-5-expiring +- +[1-9]");
    }

    @Test
    void scriptsAndMessagesAreMeasured() {
        Run run = bench(
                "scripts", "--unpinned", "--rounds", "1", "--seconds", "0.002", "--warmup-seconds", "0", "--keys",
                        "99");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).contains("`limiter`", "`publish` | 16", "; 1 clients", "Script killed");
    }

    @Test
    void aClusterIsDriven() {
        Run run = bench(
                "cluster", "--rounds", "1", "--seconds", "0.3", "--warmup-seconds", "0", "--keys", "2000",
                "--clients", "5", "--only", "set-p16", "--systems", "cluster,redis", "--spread",
                "--server-core", "-1", "--driver-core", "-1", "--memory-limit", "64");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output)
                .contains("3 nodes")
                .containsPattern("(?m)^\\| `set-p16` \\| 16 \\| [1-9]");
    }

    @Test
    void aNodeWithSiblingsTakesTurnsWithOneWithout() {
        Run run = bench(
                "siblings", "--only", "incr", "--rounds", "1", "--seconds", "0.05", "--warmup-seconds", "0",
                "--server-core", "-1", "--driver-core", "-1", "--memory-limit", "64");
        assertThat(run.code).as(run.output).isZero();
        assertThat(run.output).containsPattern("(?m)^\\| `incr` \\| 1( \\| [0-9][0-9,.]*){3} \\|$");
    }

    @Test
    void aWrongRowIsSaidInOneLine() {
        Run run = bench("--only", "nonsense");
        assertThat(run.code).isEqualTo(2);
        assertThat(run.output).contains("nonsense", "set-always");
    }

    @Test
    void everyMicroBenchmarkRuns() throws Exception {
        System.setProperty("jmh.ignoreLock", "true");
        var results = new Runner(new OptionsBuilder()
                        .include("io\\.ringtail\\.bench\\.micro\\.")
                        .param("entries", "2000")
                        .forks(0)
                        .warmupIterations(0)
                        .measurementIterations(1)
                        .measurementTime(TimeValue.milliseconds(10))
                        .shouldFailOnError(true)
                        .verbosity(VerboseMode.SILENT)
                        .build())
                .run();
        assertThat(results).hasSize(22).allSatisfy(result -> assertThat(
                        result.getPrimaryResult().getScore())
                .isPositive());
    }

    private record Run(int code, String output) {}

    private static Run bench(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int code = new CommandLine(new BenchCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
        return new Run(code, output.toString());
    }
}
