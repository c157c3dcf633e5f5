package io.ringtail.bench.gossip;

import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.cluster.gossip.GossipOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringtail bench gossip}: rounds and messages by the size of a cluster. Confined to the main thread. */
@Command(name = "gossip", description = "Simulates gossip among many nodes: how fast news spreads, and what it costs.")
public final class GossipCommand extends Subcommand {
    @Option(names = "--nodes", paramLabel = "COUNT", split = ",", description = "a list")
    private List<Integer> nodes = List.of(10, 100, 1000);

    @Option(names = "--seed", paramLabel = "NUMBER", description = "of the runs")
    private long seed = 1;

    @Option(names = "--loss", paramLabel = "PART", description = "of the messages in the long run")
    private double loss = 0.05;

    @Option(names = "--node-rounds", paramLabel = "COUNT", description = "of the long run: nodes times rounds")
    private long nodeRounds = 1_000_000;

    @Option(names = "--period-millis", paramLabel = "MILLIS", description = "of a round")
    private long periodMillis = 200;

    @Option(names = "--phi", paramLabel = "PHI", description = "at which a node is suspected")
    private double phi = 8;

    @Override
    protected int run() {
        GossipOptions options = GossipOptions.DEFAULT.withPeriodMillis(periodMillis).withPhiThreshold(phi);
        say(
                "A round is %d ms; phi %.1f; loss of %.0f %% where it says so; seed %d.",
                periodMillis, phi, loss * 100, seed);
        TextTable table = new TextTable().row(
                "nodes", "all known", "death", "death, loss", "half die", "restart", "join",
                "messages", "bytes", "most bytes", "long run", "suspicions", "downs");
        for (int count : nodes) {
            int rounds = (int) Math.clamp(nodeRounds / count, 100, 1_000_000);
            GossipFigures figures = GossipFigures.measure(count, options, loss, rounds, seed);
            table.row(
                    figures.nodes(),
                    figures.allKnownRounds(),
                    figures.deathRounds(),
                    figures.deathLossRounds(),
                    figures.halfDeathRounds(),
                    figures.restartRounds(),
                    figures.joinRounds(),
                    figures.messagesPerRound(),
                    figures.meanBytesPerRound(),
                    (double) figures.maxBytesPerRound(),
                    figures.lossRounds(),
                    figures.falseSuspicions(),
                    figures.falseDowns());
        }
        say(table);
        return 0;
    }
}
