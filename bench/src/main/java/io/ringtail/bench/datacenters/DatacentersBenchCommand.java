package io.ringtail.bench.datacenters;

import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TemporaryCluster;
import io.ringtail.bench.TextTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringtail bench datacenters}. Each layout gets a cluster of six processes. Confined to the main thread. */
@Command(
        name = "datacenters",
        description = {
            "Counts the round trips of strict writes between data centers, and takes away dc1, the leaders' home.",
            "Seconds count from RT.DATACENTER LOSE, or with three data centers from the kill,",
            "until a write to each" + " partition has succeeded.",
            "Exits with 1 if an acknowledged write is lost, or a side that returns is not fenced."
        })
public final class DatacentersBenchCommand extends Subcommand {
    private static final int NODES = 6;

    enum Part {
        trips,
        kill,
        cut,
        home
    }

    @Option(names = "--only", paramLabel = "PART", split = ",", description = "of ${COMPLETION-CANDIDATES}")
    private List<Part> parts = new ArrayList<>(List.of(Part.values()));

    @Option(names = "--delay", paramLabel = "MILLISECONDS", description = "between data centers, each way")
    private int delayMillis = 50;

    @Option(names = "--commands", paramLabel = "COUNT", description = "for each median")
    private int commands = 50;

    @Option(names = "--megabytes", paramLabel = "MB", description = "of data in the drills with two data centers")
    private int megabytes = 50;

    @Option(
            names = "--ringtail-option",
            paramLabel = "WORD",
            description = "a further option for 'ringtail server'; may be repeated")
    private List<String> ringtailOptions = new ArrayList<>();

    @Option(names = "--port", paramLabel = "PORT", description = "of the first node")
    private int port = 7101;

    @Option(names = "--dir", paramLabel = "DIRECTORY", description = "for the data, which are deleted afterwards")
    private @Nullable Path directory;

    @Option(names = "--verbose", description = "print what is done to the nodes")
    private boolean isVerbose;

    private final TextTable trips = RoundTrips.table();
    private final TextTable drills = Drill.table();

    @Override
    protected int run() throws IOException {
        requireWithin("--delay", delayMillis, 1, 1_000);
        requireWithin("--commands", commands, 1, 100_000);
        requireWithin("--megabytes", megabytes, 1, 100_000);
        try {
            return measure("dc1:3,dc2:3", Part.kill, Part.cut)
                    | measure("dc1:3,dc2:2")
                    | measure("dc1:2,dc2:2,dc3:2", Part.home);
        } finally {
            if (parts.contains(Part.trips)) {
                say(trips);
            }
            if (parts.stream().anyMatch(part -> part != Part.trips)) {
                say(drills);
            }
        }
    }

    /** Returns the exit code. */
    private int measure(String factor, Part... possibleDrills) throws IOException {
        List<Part> chosen = Stream.of(possibleDrills).filter(parts::contains).toList();
        if (chosen.isEmpty() && !parts.contains(Part.trips)) {
            return 0;
        }
        List<String> options = new ArrayList<>(List.of("--replication-factor", factor));
        options.addAll(ringtailOptions);
        progress("measuring " + factor);
        return TemporaryCluster.run(directory, isVerbose, cluster -> {
            cluster.up(NODES, port, null, factor.split(",", -1).length, delayMillis, options);
            DistantNodes nodes = new DistantNodes(cluster);
            if (parts.contains(Part.trips)) {
                nodes.bringLeadersHome();
                RoundTrips roundTrips = new RoundTrips(nodes, delayMillis, commands);
                roundTrips.addRow(trips, factor, DistantNodes.HOME);
                roundTrips.addRow(trips, factor, DistantNodes.OTHER);
            }
            Drill drill = new Drill(nodes, drills);
            if (chosen.contains(Part.kill) || chosen.contains(Part.cut)) {
                drill.fill(megabytes);
            }
            boolean isSound = true;
            for (Part part : chosen) {
                isSound &= part == Part.home ? drill.killOneOfThree() : drill.loseOneOfTwo(part == Part.cut);
            }
            return isSound ? 0 : 1;
        });
    }
}
