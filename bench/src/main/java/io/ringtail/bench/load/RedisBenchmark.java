package io.ringtail.bench.load;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Programs;
import io.ringtail.bench.load.LoadGenerator.Extent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The program {@code redis-benchmark} as a driver: it is not ours, which is its worth. It counts requests, not
 * seconds, so its first run with a load is a guess of how many there will be time for. Confined to one thread; what
 * it starts has ended when it returns.
 *
 * @param core to run on; negative for any
 */
public record RedisBenchmark(int core) {
    private static final long PROBE_REQUESTS = 20_000;

    /** @param test the options that choose one of its tests */
    public LoadResult run(int port, Extent extent, List<String> test) throws IOException {
        long requests = extent.requestsMax();
        if (extent.secondsMax() < Programs.LIMIT_SECONDS) {
            double rate = once(port, extent, test, Math.min(PROBE_REQUESTS, requests)).requestsPerSecond();
            requests = Math.clamp((long) (rate * extent.secondsMax()), 1, requests);
        }
        return once(port, extent, test, requests);
    }

    private LoadResult once(int port, Extent extent, List<String> test, long requests) throws IOException {
        List<String> options = new ArrayList<>(test);
        options.addAll(List.of("-c", "" + extent.clients(), "-P", "" + extent.pipeline(), "-n", "" + requests));
        return parse(output(port, options), requests);
    }

    /** What it prints with {@code --csv} and the given options. */
    public String output(int port, List<String> options) throws IOException {
        List<String> command = new ArrayList<>(CpuAffinity.prefix(core));
        command.addAll(List.of("redis-benchmark", "--csv", "-h", "127.0.0.1", "-p", Integer.toString(port)));
        command.addAll(options);
        return Programs.run(command);
    }

    /** Reads its {@code --csv} output: a line of names, then one of figures, all in quotes. */
    static LoadResult parse(String output, long requests) throws IOException {
        List<String> names = List.of();
        for (String line : output.lines().toList()) {
            List<String> cells = List.of(line.strip().replaceAll("^\"|\"$", "").split("\",\"", -1));
            if (cells.getFirst().equals("test")) {
                names = cells;
            } else if (cells.size() == names.size()) {
                double rate = figure(names, cells, "rps");
                return new LoadResult(
                        requests,
                        requests / rate,
                        figure(names, cells, "p50_latency_ms") * 1000,
                        figure(names, cells, "p99_latency_ms") * 1000,
                        Double.NaN,
                        0,
                        Double.NaN);
            }
        }
        throw new IOException("redis-benchmark printed no figures: " + output.strip());
    }

    private static double figure(List<String> names, List<String> cells, String name) throws IOException {
        int index = names.indexOf(name);
        if (index < 0) {
            throw new IOException("redis-benchmark printed no " + name + ": " + names);
        }
        try {
            return Double.parseDouble(cells.get(index));
        } catch (NumberFormatException e) {
            throw new IOException("redis-benchmark printed " + cells.get(index) + " for " + name, e);
        }
    }
}
