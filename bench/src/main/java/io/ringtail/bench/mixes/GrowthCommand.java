package io.ringtail.bench.mixes;

import io.ringtail.bench.MemoryGroup;
import io.ringtail.bench.ProcFile;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.mixes.MixClient.Waiting;
import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench growth}: one collection grows far beyond the memory of its nodes. Then a node is killed and
 * started again. Each node has a control group of the size that the manual plans for it. Confined to the main thread.
 */
@Command(name = "growth", description = "Measures memory, log and restart while one collection outgrows the memory.")
public final class GrowthCommand extends Subcommand {
    /** What the manual adds to {@code memory-limit}. */
    private static final long OVERHEAD_BYTES = 300_000_000;

    @Option(names = "--only", paramLabel = "NAME", split = ",", description = "measure these only; a list")
    private @Nullable List<String> only;

    @Option(names = "--nodes", paramLabel = "COUNT", description = "1, or a cluster")
    private int nodes = 1;

    @Option(names = "--memory-limit", paramLabel = "MB", description = "of each node; the busy rows have 4096")
    private int memoryLimitMegabytes = 256;

    @Option(names = "--fill", paramLabel = "SHARE", description = "of the commands, up to 1")
    private double fillShare = 1;

    @Option(names = "--kvrocks", paramLabel = "PROGRAM", description = "measure one node of Kvrocks too")
    private @Nullable Path kvrocks;

    @Option(names = "--no-group", description = "do without control groups, which need root")
    private boolean hasNoGroups;

    private final List<MemoryGroup> groups = new ArrayList<>();
    private final TextTable table = new TextTable()
            .row(
                    "data",
                    "system",
                    "commands a second",
                    "bytes written for each",
                    "most memory, MB",
                    "most log, MB",
                    "start, CPU seconds");

    @Override
    protected int run() throws IOException {
        requireWithin("--nodes", nodes, 1, 9);
        requireWithin("--memory-limit", memoryLimitMegabytes, 64, 1 << 20);
        requireWithin("--fill", fillShare, 1e-6, 1);
        List<Mix> all = Mix.read("growth.txt");
        for (Mix mix : only == null ? all : Mix.named(only, all)) {
            int limit = mix.conditions().memoryLimitMegabytes().orElse(memoryLimitMegabytes);
            SystemUnderTest.Starter node = options -> ServerUnderTest.ringtail("", newGroup(limit), limit, options);
            measure(mix, _ -> SystemUnderTest.ringtail("Ringtail", nodes, true, node));
            if (kvrocks instanceof Path program) {
                List<String> options = List.of(
                        "--rocksdb.block_cache_size",
                        Integer.toString(limit / 4),
                        "--rocksdb.write_buffer_size",
                        Integer.toString(limit / 8));
                measure(
                        mix,
                        _ -> SystemUnderTest.of(
                                "Kvrocks", ServerUnderTest.kvrocks(program.toString(), newGroup(limit), options)));
            }
        }
        say(table);
        return 0;
    }

    /** Returns the words that start a program in the group. */
    private List<String> newGroup(long limitMegabytes) throws IOException {
        if (hasNoGroups) {
            return List.of();
        }
        groups.add(MemoryGroup.create((limitMegabytes << 20) + OVERHEAD_BYTES));
        return groups.getLast().prefix();
    }

    private void measure(Mix mix, Contestant.Starter starter) throws IOException {
        ErrorTally errors = new ErrorTally();
        try (SystemUnderTest system = starter.start(mix)) {
            try {
                growAndRestart(mix, system, errors);
            } catch (IOException e) {
                String refusals = errors.count() > 0 ? "; " + errors.summary() : "";
                throw new IOException(mix.name() + ": " + e.getMessage() + refusals + system.lastOutput(), e);
            }
        } finally {
            while (!groups.isEmpty()) {
                groups.removeLast().close();
            }
        }
    }

    private void growAndRestart(Mix mix, SystemUnderTest system, ErrorTally errors) throws IOException {
        Trial.Plan plan = new Trial.Plan(1, List.of(1), fillShare, 0, 0, Long.MAX_VALUE, Waiting.NEVER, null);
        ServerUnderTest first = system.servers().getFirst();
        try (PeakUse peak = new PeakUse(system.servers())) {
            double rate = new Trial(plan, mix, system, errors).load();
            double commands = fillShare
                    * mix.fills().stream().mapToLong(Mix.Operation::count).sum();
            double bytesGivenToDisk = system.sum(server -> ProcFile.number(server.pid(), "io", "write_bytes"));
            double writtenEach = bytesGivenToDisk / system.servers().size() / commands;
            String[] askSize =
                    mix.operations().getFirst().template().toString().strip().split("\\s+", -1);
            Reply size = first.request(askSize);
            first.kill();
            first.restart();
            double startSeconds = first.cpuSeconds();
            if (first.request("SET", "after-start", "1") instanceof Reply.Failure failure) {
                throw new IOException("the first write after the start is refused: " + failure.text());
            }
            Reply sizeAfter = first.request(askSize);
            if (size instanceof Reply.Failure || !size.equals(sizeAfter)) {
                throw new IOException("the size was " + size + ", and is " + sizeAfter + " after the start");
            }
            Object[] row = {
                mix.name(), system.name(), rate, writtenEach, peak.memoryMegabytes(), peak.logMegabytes(), startSeconds
            };
            table.row(row);
            progress(new TextTable().row(row).toString().lines().findFirst().orElseThrow());
        }
    }
}
