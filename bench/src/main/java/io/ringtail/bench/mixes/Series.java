package io.ringtail.bench.mixes;

import io.ringtail.bench.Median;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The measurements of one system at one depth of pipeline. Times are medians. Bytes and writes are those of all
 * measurements together, so that checkpoints count. Confined to the driver's thread.
 */
final class Series {
    final int pipeline;

    private final SystemUnderTest system;
    private final List<Info> before;
    private final List<Map<Figure, Double>> measured = new ArrayList<>();
    private double operations;

    Series(int pipeline, SystemUnderTest system) throws IOException {
        this.pipeline = pipeline;
        this.system = system;
        this.before = system.ofEach(Info::of);
    }

    /** Also operations that were not timed. */
    void count(long done) {
        operations += done;
    }

    void add(Map<Figure, Double> figures) {
        measured.add(figures);
    }

    /** One measurement without a rate leaves the series without one. */
    Map<Figure, Double> end() throws IOException {
        List<Info> after = system.ofEach(Info::of);
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        for (Figure figure : measured.getFirst().keySet()) {
            figures.put(figure, Median.of(measured, each -> each.getOrDefault(figure, Double.NaN)));
        }
        for (int i = 0; i < after.size(); i++) {
            Info now = after.get(i);
            Info then = before.get(i);
            figures.merge(Figure.LOGGED, now.loggedBytesSince(then) / operations, Double::sum);
            figures.merge(Figure.PEER_WRITES, now.growth("peer_socket_writes", then) / operations, Double::sum);
            figures.merge(Figure.PEER_BYTES, now.growth("total_net_repl_output_bytes", then) / operations, Double::sum);
        }
        if (measured.stream()
                .anyMatch(each -> each.getOrDefault(Figure.RATE, Double.NaN).isNaN())) {
            figures.put(Figure.RATE, Double.NaN);
        }
        return figures;
    }
}
