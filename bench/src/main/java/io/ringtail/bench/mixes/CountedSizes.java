package io.ringtail.bench.mixes;

import io.ringtail.bench.TextTable;
import io.ringtail.simulation.scale.Counts;
import io.ringtail.simulation.scale.GrownCluster;
import io.ringtail.simulation.scale.IdleCounts;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The tables of {@code bench scale --simulated}, which get rows for each size of a cluster. Confined to one thread. */
final class CountedSizes {
    /** Every link is pinged in that time. */
    private static final int IDLE_SECONDS = 30;

    /**
     * A node's clients fall into step and out of it again, which changes its messages by a fifth for seconds. Among
     * many nodes, a shorter count would show only who has had bad luck.
     */
    private static final int MESSAGES_EACH_MIN = 15_000;

    private final ScaleTurns.Load load;
    private final List<String> plainMixes;
    private final Consumer<String> progress;

    private final TextTable sizes = new TextTable()
            .row(
                    "nodes",
                    "slots announced at their leader",
                    "ranges",
                    "replica sets of a leader",
                    "idle messages/s",
                    "in the busiest second");

    private final TextTable operations = new TextTable()
            .row(
                    "mix",
                    "clients",
                    "pipeline",
                    "nodes",
                    "socket writes/op",
                    "messages/op",
                    "fetches/1000 op",
                    "B/op",
                    "logged B/op",
                    "busiest node");

    private final TextTable plain = new TextTable()
            .row("nodes", "pipeline", "costliest further mix", "its socket writes/op", "most fetches/1000 op");

    /** @param plainMixes further mixes, for plain clients */
    CountedSizes(ScaleTurns.Load load, List<String> plainMixes, Consumer<String> progress) {
        this.load = load;
        this.plainMixes = plainMixes;
        this.progress = progress;
    }

    void count(GrownCluster cluster) throws IOException {
        IdleCounts idle = IdleCounts.of(cluster, IDLE_SECONDS);
        AnnouncedLeaders leaders = AnnouncedLeaders.of(cluster);
        progress.accept(cluster.size() + " nodes are at rest");
        sizes.row(
                cluster.size(),
                leaders.ledSlots(),
                leaders.ranges(),
                leaders.replicaSetsMax(),
                idle.mean(),
                idle.busiestSecond());
        for (String mix : load.mixes()) {
            countMix(cluster, mix);
        }
        if (!plainMixes.isEmpty()) {
            countPlainMixes(cluster);
        }
    }

    private void countMix(GrownCluster cluster, String mix) throws IOException {
        SimulatedScale filled = new SimulatedScale(cluster, mix);
        for (ClientMode mode : load.modes()) {
            for (int pipeline : filled.pipelinesOf(load.pipelines())) {
                Counts each = filled.count(mode, load.clientsEach(), pipeline, MESSAGES_EACH_MIN);
                report(mix + " on " + cluster.size() + " nodes, " + mode.title() + " by " + pipeline, each);
                operations.row(
                        mix,
                        mode.title(),
                        pipeline,
                        cluster.size(),
                        each.socketWrites(),
                        each.messages(),
                        1000 * each.fetches(),
                        each.bytes(),
                        each.loggedBytes(),
                        each.busiestNode());
            }
        }
    }

    private void countPlainMixes(GrownCluster cluster) throws IOException {
        Map<Integer, Map<String, Counts>> byPipeline = new TreeMap<>();
        for (String mix : plainMixes) {
            SimulatedScale filled = new SimulatedScale(cluster, mix);
            for (int pipeline : filled.pipelinesOf(load.pipelines())) {
                Counts each = filled.countPlainBriefly(load.clientsEach(), pipeline);
                report(mix + " on " + cluster.size() + " nodes by " + pipeline, each);
                byPipeline.computeIfAbsent(pipeline, _ -> new TreeMap<>()).put(mix, each);
            }
        }
        byPipeline.forEach((pipeline, byMix) -> {
            Map.Entry<String, Counts> costliest = Collections.max(
                    byMix.entrySet(), Map.Entry.comparingByValue(Comparator.comparingDouble(Counts::socketWrites)));
            double fetchesMax =
                    byMix.values().stream().mapToDouble(Counts::fetches).max().orElseThrow();
            plain.row(
                    cluster.size(),
                    pipeline,
                    costliest.getKey(),
                    costliest.getValue().socketWrites(),
                    1000 * fetchesMax);
        });
    }

    private void report(String row, Counts counts) {
        progress.accept(String.format(
                Locale.ROOT,
                "%s: %.3f socket writes, busiest node %.3f, %.3f fetches in a million",
                row,
                counts.socketWrites(),
                counts.busiestNode(),
                1e6 * counts.fetches()));
    }

    List<TextTable> tables() {
        return plainMixes.isEmpty() ? List.of(sizes, operations) : List.of(sizes, operations, plain);
    }
}
