package io.ringtail.bench.mixes;

import io.ringtail.bench.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * A benchmark whose rows are {@link CommandRows}: its options, and their translation for {@link MixesCommand}. A
 * row is named for its depth of pipeline, as {@code get-p16}. Confined to the main thread.
 */
public abstract class RowsCommand extends Subcommand {
    /** The systems take so many turns in each measurement. */
    private static final int TURNS = 5;

    @Option(names = "--rounds", paramLabel = "COUNT", description = "each with new servers")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each measurement")
    private double seconds = 5;

    @Option(
            names = "--warmup-seconds",
            paramLabel = "SECONDS",
            description = "a new server warms up for eight times as long, and a cluster for forty times")
    private double warmupSeconds = 1;

    @Option(names = "--requests", paramLabel = "COUNT", description = "of each measurement at most")
    private @Nullable Long requests;

    @Option(names = "--keys", paramLabel = "COUNT", description = "different keys")
    private int keys;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "of each value")
    private int valueBytes = 100;

    @Option(names = "--clients", paramLabel = "COUNT", description = "connections")
    private int clients = 50;

    @Option(names = "--pipeline", paramLabel = "COUNT", split = ",", description = "requests sent at once; a list")
    private List<Integer> pipelines = List.of(1, 16, 64);

    @Option(names = "--only", paramLabel = "ROW", split = ",", description = "such as set or get-p16; a list")
    private @Nullable List<String> only;

    @Option(names = "--server-core", paramLabel = "CORE", description = "of all servers; -1 for any")
    private int serverCore = 0;

    @Option(names = "--driver-core", paramLabel = "CORE", description = "of the driver; -1 for any")
    private int driverCore = 1;

    @Option(names = "--memory-limit", paramLabel = "MB", description = "of each node (default: the server's own)")
    private @Nullable Integer memoryLimitMegabytes;

    @Option(
            names = "--ringtail-option",
            paramLabel = "WORD",
            description = "a further option for 'ringtail server'; may be repeated")
    private @Nullable List<String> ringtailOptions;

    @Option(names = "--redis-option", paramLabel = "WORD", description = "a further option for Redis; may be repeated")
    private @Nullable List<String> redisOptions;

    @Option(names = "--other", paramLabel = "DIR", description = "a built checkout of another version, to compare with")
    private @Nullable Path other;

    /** The arguments are defaults. Without a memory limit the server chooses one. */
    protected RowsCommand(int keys, @Nullable Integer memoryLimitMegabytes) {
        this.keys = keys;
        this.memoryLimitMegabytes = memoryLimitMegabytes;
    }

    /**
     * Measures the rows, and returns the exit code.
     *
     * @param pipelined the commands that have a row for each depth of pipeline
     * @param single the commands that are sent one by one only
     * @param more further options of {@code bench mixes}
     */
    protected final int measure(List<String> pipelined, List<String> single, int nodes, List<String> more)
            throws IOException {
        CommandRows commands = new CommandRows(keys, valueBytes);
        List<Mix> rows = new ArrayList<>();
        for (int depth : pipelines.stream().distinct().toList()) {
            for (String name : pipelined) {
                rows.add(commands.named(name).onlyWithPipeline(depth));
            }
        }
        for (String name : single) {
            rows.add(commands.named(name).onlyWithPipeline(1));
        }
        List<String> words = optionsOfMixes(nodes);
        words.addAll(more);
        return PresetMixes.measure(spec, only == null ? rows : Mix.named(only, rows), words);
    }

    private List<String> optionsOfMixes(int nodes) {
        List<String> words = new ArrayList<>(List.of(
                "--nodes=" + nodes,
                "--rounds=" + rounds,
                "--repeats=" + TURNS,
                "--seconds=" + Math.max(seconds / TURNS, 0.01),
                "--warmup-seconds=" + (nodes == 1 ? 8 : 40) * warmupSeconds,
                "--pipeline=1," + PresetMixes.joined(pipelines),
                "--clients=" + clients,
                "--server-core=" + serverCore,
                "--driver-core=" + driverCore));
        if (requests != null) {
            words.add("--requests=" + Math.ceilDiv(requests, TURNS));
        }
        if (memoryLimitMegabytes != null) {
            words.add("--memory-limit=" + memoryLimitMegabytes);
        }
        if (other != null) {
            words.add("--other=" + other);
        }
        if (ringtailOptions != null) {
            ringtailOptions.forEach(word -> words.add("--ringtail-option=" + word));
        }
        if (redisOptions != null) {
            redisOptions.forEach(word -> words.add("--redis-option=" + word));
        }
        return words;
    }
}
