package io.ringtail.bench.scripts;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.mixes.PresetMixes;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringtail bench scripts}. Ringtail and Redis take turns on one core. Confined to the main thread. */
@Command(
        name = "scripts",
        description = "Measures scripts and PUBLISH, beside Redis where there is a redis-server on the path.")
public final class ScriptsCommand extends Subcommand {
    private static final int CLIENTS = 50;
    private static final int MEMORY_MEGABYTES = 2048;
    
    enum Part {
        limiter,
        publish,
        slow
    }

    @Option(names = "--only", paramLabel = "PART", split = ",", description = "a list")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--rounds", paramLabel = "COUNT", description = "of each row, of which the median is told")
    private int rounds = 5;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of a round")
    private double seconds = 1;

    @Option(names = "--warmup-seconds", paramLabel = "SECONDS", description = "before each row")
    private double warmupSeconds = 10;

    @Option(names = "--keys", paramLabel = "COUNT", description = "that the slow scripts walk over")
    private int keys = 10_000_000;

    @Option(names = "--unpinned", description = "leaves it to the system which cores servers and driver run on")
    private boolean isUnpinned;

    @Override
    protected int run() throws IOException {
        if (rounds < 1 || !(seconds > 0)) {
            throw new IllegalArgumentException("rounds and seconds must be more than 0");
        }
        int core = isUnpinned || !CpuAffinity.obstacle().isEmpty() ? -1 : 0;
        int status = parts.contains(Part.limiter) ? measure("by-name.txt", "limiter", CLIENTS, core) : 0;
        if (parts.contains(Part.publish)) {
            status |= measure("messages.txt", "publish", CLIENTS, core);
            status |= measure("messages.txt", "publish", 1, core);
        }
        if (status == 0 && parts.contains(Part.slow)) {
            say(core < 0 ? "servers and driver on any core" : "servers on core 0, driver on core 1");
            try (ServerUnderTest server = ServerUnderTest.ringtail(core, MEMORY_MEGABYTES, List.of())) {
                if (core >= 0) {
                    CpuAffinity.pinThisProcess(1);
                }
                say(new LongScripts(server, rounds * seconds).measure(keys));
            }
        }
        return status;
    }

    private int measure(String resource, String mix, int clients, int core) throws IOException {
        List<String> options = List.of(
                PresetMixes.peers(true),
                "--clients=" + clients,
                "--repeats=" + rounds,
                "--seconds=" + Math.max(seconds, 0.01),
                "--warmup-seconds=" + warmupSeconds,
                "--memory-limit=" + MEMORY_MEGABYTES,
                "--server-core=" + core,
                "--driver-core=" + (core < 0 ? -1 : 1));
        return PresetMixes.measure(spec, resource, mix, options);
    }
}
