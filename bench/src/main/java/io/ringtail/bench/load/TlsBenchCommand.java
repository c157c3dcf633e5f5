package io.ringtail.bench.load;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Median;
import io.ringtail.bench.Programs;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TemporaryDirectory;
import io.ringtail.bench.TextTable;
import io.ringtail.server.local.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringtail bench tls}: the same load with and without TLS, on Ringtail and on Redis. Confined to one thread. */
@Command(
        name = "tls",
        description = "Measures what TLS costs, beside Redis. Needs redis-server, redis-benchmark and openssl.")
public final class TlsBenchCommand extends Subcommand {
    private static final int WARM_UP_ROUNDS = 2;

    private record Served(ServerUnderTest server, int tlsPort) {}

    @Option(names = "--rounds", paramLabel = "COUNT", description = "of each measurement")
    private int rounds = 5;

    @Option(names = "--requests", paramLabel = "COUNT", description = "of SET and of GET; five times that in pipelines")
    private int requests = 40_000;

    @Override
    protected int run() throws IOException {
        int core = CpuAffinity.obstacle().isEmpty() ? 0 : -1;
        RedisBenchmark driver = new RedisBenchmark(core < 0 ? -1 : 1);
        int ourPort = FreePorts.one();
        int redisPort = FreePorts.one();
        try (TemporaryDirectory files = TemporaryDirectory.create("ringtail-bench-tls-");
                ServerUnderTest ours = ServerUnderTest.ringtail(core, 1024, options(files.path(), ourPort));
                ServerUnderTest redis = ServerUnderTest.redis("redis-server", core, options(files.path(), redisPort))) {
            TextTable table = new TextTable().row("CPU microseconds a request", "plain", "TLS", "added", "factor");
            for (int pipeline : new int[] {1, 16}) {
                compare(driver, List.of(new Served(ours, ourPort), new Served(redis, redisPort)), pipeline, table);
            }
            say(table);
        }
        return 0;
    }

    static Path certificate(Path directory, int port) {
        return directory.resolve(port + ".crt");
    }

    /** Makes a key and its {@link #certificate}. */
    static List<String> options(Path directory, int port) throws IOException {
        String key = directory.resolve(port + ".key").toString();
        String certificate = certificate(directory, port).toString();
        Programs.run(List.of(
                "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost",
                "-keyout", key, "-out", certificate));
        return List.of("--tls-port", "" + port, "--tls-cert-file", certificate, "--tls-key-file", key,
                "--tls-auth-clients", "no");
    }

    private void compare(RedisBenchmark driver, List<Served> servers, int pipeline, TextTable table)
            throws IOException {
        double[][] plain = new double[servers.size()][rounds];
        double[][] encrypted = new double[servers.size()][rounds];
        for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
            for (int i = 0; i < servers.size(); i++) {
                plain[i][Math.max(0, round)] = cpuMicros(driver, servers.get(i), pipeline, false);
                encrypted[i][Math.max(0, round)] = cpuMicros(driver, servers.get(i), pipeline, true);
            }
        }
        for (int i = 0; i < servers.size(); i++) {
            double without = Median.of(plain[i]);
            double with = Median.of(encrypted[i]);
            table.row(servers.get(i).server.name() + ", pipeline " + pipeline,
                    text(without), text(with), text(with - without), text(with / without));
        }
    }

    private static String text(double figure) {
        return String.format(Locale.ROOT, "%.2f", figure);
    }

    /** The server's time, because with TLS the driver is what limits the rate. */
    private double cpuMicros(RedisBenchmark driver, Served served, int pipeline, boolean encrypts) throws IOException {
        long count = pipeline == 1 ? requests : 5L * requests;
        List<String> options = new ArrayList<>(
                List.of("-t", "set,get", "-d", "100", "-r", "10000", "-P", "" + pipeline, "-n", "" + count));
        if (encrypts) {
            options.addAll(List.of("--tls", "--insecure", "--tls-ciphersuites", "TLS_AES_128_GCM_SHA256"));
        }
        double before = served.server.cpuSeconds();
        String ignored = driver.output(encrypts ? served.tlsPort : served.server.port(), options);
        return (served.server.cpuSeconds() - before) * 1e6 / (2 * count);
    }
}
