package io.ringtail.bench;

import io.ringtail.bench.changes.ChangesCommand;
import io.ringtail.bench.changes.RepairBenchCommand;
import io.ringtail.bench.compare.EngineComparison;
import io.ringtail.bench.datacenters.DatacentersBenchCommand;
import io.ringtail.bench.figures.FiguresCommand;
import io.ringtail.bench.gossip.GossipCommand;
import io.ringtail.bench.load.ClientsCommand;
import io.ringtail.bench.load.QuotasCommand;
import io.ringtail.bench.load.TlsBenchCommand;
import io.ringtail.bench.mixes.CoresCommand;
import io.ringtail.bench.mixes.DiskCommand;
import io.ringtail.bench.mixes.FollowCommand;
import io.ringtail.bench.mixes.GrowthCommand;
import io.ringtail.bench.mixes.LargeCommand;
import io.ringtail.bench.mixes.LatencyCommand;
import io.ringtail.bench.mixes.LoadCommand;
import io.ringtail.bench.mixes.LoadingCommand;
import io.ringtail.bench.mixes.MixesCommand;
import io.ringtail.bench.mixes.PresetMixes;
import io.ringtail.bench.mixes.RowsCommand;
import io.ringtail.bench.mixes.ScaleCommand;
import io.ringtail.bench.mixes.SweepCommand;
import io.ringtail.bench.mixes.TrainCommand;
import io.ringtail.bench.scripts.ScriptsCommand;
import io.ringtail.bench.search.SearchBenchCommand;
import io.ringtail.bench.types.MigrationBenchCommand;
import io.ringtail.bench.types.TypeSizesCommand;
import io.ringtail.bench.vectors.VectorBenchCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench}: plain commands on Ringtail and on Redis. Its subcommands measure everything else. Confined to
 * the main thread.
 */
@Command(
        name = "bench",
        subcommands = {
            FiguresCommand.class,
            MixesCommand.class,
            LatencyCommand.class,
            LargeCommand.class,
            CoresCommand.class,
            ScaleCommand.class,
            DiskCommand.class,
            ClientsCommand.class,
            PresetMixes.Cluster.class,
            LoadCommand.class,
            EngineComparison.class,
            MicroCommand.class,
            GossipCommand.class,
            ChangesCommand.class,
            DatacentersBenchCommand.class,
            RepairBenchCommand.class,
            MigrationBenchCommand.class,
            FollowCommand.class,
            TypeSizesCommand.class,
            PresetMixes.Siblings.class,
            TlsBenchCommand.class,
            PresetMixes.Values.class,
            ScriptsCommand.class,
            QuotasCommand.class,
            SearchBenchCommand.class,
            VectorBenchCommand.class,
            LoadingCommand.class,
            SweepCommand.class,
            GrowthCommand.class,
            TrainCommand.class,
            PresetMixes.HashSizes.class,
            PresetMixes.Sets.class,
            PresetMixes.Types.class
        },
        description = {
            "Measures a server under load, beside Redis where a redis-server is installed.",
            "Figures are warm: each measurement follows some seconds of the same load, for the compiler.",
        })
public final class BenchCommand extends RowsCommand {
    enum Peer {
        none,
        redis
    }

    @Option(
            names = "--hashes",
            description = "hashes of ten fields instead of strings: hset, hget, hgetall, hset-p16, ...")
    private boolean hashes;

    @Option(names = "--peer", paramLabel = "PEER", description = "redis or none")
    private Peer peer = Peer.redis;

    @Option(names = "--driver", paramLabel = "DRIVER", description = "own, or redis-benchmark where that is installed")
    private String driver = "own";

    public BenchCommand() {
        super(1_000_000, null);
    }

    @Override
    protected int run() throws IOException {
        List<String> options = List.of(PresetMixes.peers(peer == Peer.redis), "--driver=" + driver);
        return hashes
                ? measure(List.of("hset", "hget", "hgetall"), List.of(), 1, options)
                : measure(List.of("set", "get"), List.of("set-always"), 1, options);
    }
}
