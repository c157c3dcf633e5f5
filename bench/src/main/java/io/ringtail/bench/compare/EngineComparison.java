package io.ringtail.bench.compare;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Median;
import io.ringtail.bench.ProcFile;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TemporaryDirectory;
import io.ringtail.bench.TextTable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench engine}: the storage engine beside RocksDB, each given the same work in turns, one thread on
 * one core.
 *
 * <p>A round is, for each engine: an empty directory is filled with keys in random order, in batches; the engine
 * settles; it is closed and opened again, its files are read once so that they are in the page cache, and then there
 * are random reads, missing keys and a scan. Every value read is compared with what was written, and a scan has to
 * show every key once. A round of few keys comes first and is not counted: compiled code is what is compared.
 *
 * <p>Bytes written are what the process gave to the system's write calls ({@code wchar} of {@code /proc/self/io}),
 * the same measure for both. Confined to the main thread; the engines have threads of their own, which share the
 * core.
 */
@Command(
        name = "engine",
        description = "Measures the storage engine beside RocksDB: the same work in turns, one thread on one core.")
public final class EngineComparison extends Subcommand {
    private static final int BATCH = 64;
    private static final List<Contender> CONTENDERS =
            List.of(new Contender("Ringtail", RingtailEngine::new), new Contender("RocksDB", RocksEngine::new));

    /** An engine by the name that the table gives it. */
    private record Contender(String name, Engine.Opener opener) {}

    @Option(names = "--keys", paramLabel = "COUNT", description = "keys of a round")
    private long keys = 5_000_000;

    @Option(names = "--reads", paramLabel = "COUNT", description = "random reads, and as many of missing keys")
    private long reads = 1_000_000;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "of each value")
    private int valueBytes = 100;

    @Option(names = "--rounds", paramLabel = "COUNT", description = "rounds that count")
    private int rounds = 3;

    @Option(
            names = "--warmup-keys",
            paramLabel = "COUNT",
            description = "keys of the round that does not count, 0 for none")
    private long warmupKeys = 500_000;

    @Option(names = "--write-buffer", paramLabel = "MB", description = "of one memtable; there may be three")
    private long writeBufferMegabytes = 64;

    @Option(names = "--block-cache", paramLabel = "MB", description = "of each engine")
    private long blockCacheMegabytes = 64;

    @Option(names = "--core", paramLabel = "CORE", description = "to run on; -1 for any")
    private int core = 0;

    @Option(names = "--only", paramLabel = "ENGINE", description = "ringtail or rocksdb, for profiles; default both")
    private @Nullable String only;

    @Option(
            names = "--directory",
            paramLabel = "DIRECTORY",
            description = "where to keep files meanwhile; default the system's temporary one")
    private @Nullable Path directory;

    @Override
    protected int run() throws IOException {
        if (keys < 1 || reads < 1 || rounds < 1 || valueBytes < 1 || valueBytes > 1 << 20 || blockCacheMegabytes < 0) {
            throw new IllegalArgumentException("keys, reads and rounds must be at least 1, values of 1 byte to 1 MiB");
        }
        List<Contender> contenders =
                CONTENDERS.stream().filter(one -> only == null || one.name.equalsIgnoreCase(only)).toList();
        if (contenders.isEmpty()) {
            throw new IllegalArgumentException("--only " + only + ": there are ringtail and rocksdb");
        }
        if (core >= 0 && CpuAffinity.available()) {
            CpuAffinity.pinThisProcess(core);
            say("One thread, everything on core " + core + ".");
        } else {
            say("Not pinned to a core" + (core >= 0 ? ", as there is no taskset." : "."));
        }
        say(
                "%,d keys of %d bytes, values of %d; write buffer %d MB, block cache %d MB; LZ4, log on, no fsync.",
                keys, Dataset.KEY_BYTES, valueBytes, writeBufferMegabytes, blockCacheMegabytes);
        if (warmupKeys > 0) {
            for (Contender contender : contenders) {
                round(contender, warmupKeys, Math.min(reads, warmupKeys));
            }
            say("Warm.");
        }
        say("%n%s", table(contenders, measure(contenders)));
        return 0;
    }

    /** Each figure by its title, then by contender and round. */
    private Map<String, double[][]> measure(List<Contender> contenders) throws IOException {
        Map<String, double[][]> figures = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (Contender contender : round % 2 == 0 ? contenders : contenders.reversed()) {
                StringJoiner line = new StringJoiner("; ");
                for (Map.Entry<String, Double> figure : round(contender, keys, reads).entrySet()) {
                    double[][] all =
                            figures.computeIfAbsent(figure.getKey(), _ -> new double[CONTENDERS.size()][rounds]);
                    all[contenders.indexOf(contender)][round] = figure.getValue();
                    line.add(figure.getKey() + " " + TextTable.number(figure.getValue()));
                }
                say("round %d, %s: %s", round + 1, contender.name, line);
            }
        }
        return figures;
    }

    /** What one engine does in one round, by the titles of the table. */
    private Map<String, Double> round(Contender contender, long count, long readCount) throws IOException {
        Dataset dataset = new Dataset(valueBytes);
        Engine.Memory memory = new Engine.Memory(writeBufferMegabytes << 20, blockCacheMegabytes << 20);
        Map<String, Double> figures = new LinkedHashMap<>();
        try (TemporaryDirectory files = TemporaryDirectory.create(directory, "ringtail-bench-")) {
            double writtenBefore = bytesWritten();
            long startNanos = System.nanoTime();
            try (Engine engine = contender.opener.open(files.path(), memory)) {
                fill(engine, dataset, count);
                figures.put("fill, keys/s", count / secondsSince(startNanos));
                engine.settle();
                figures.put("fill and settle, keys/s", count / secondsSince(startNanos));
            }
            double written = bytesWritten() - writtenBefore;
            try (Engine engine = contender.opener.open(files.path(), memory)) {
                readFiles(files.path());
                figures.put("random reads/s", readCount / read(engine, dataset, count, readCount, true));
                figures.put("missing keys/s", readCount / read(engine, dataset, count, readCount, false));
                figures.put("scan, pairs/s", count / scan(engine, dataset, count));
                figures.put("bytes written per byte", written / (count * (Dataset.KEY_BYTES + valueBytes)));
                figures.put("MB of tables", files.bytes(".sst") / 1e6); // both call them so
                // This includes the space that is reserved for the log.
                figures.put("MB on disk", files.bytes("") / 1e6);
            }
        }
        return figures;
    }

    private static void fill(Engine engine, Dataset dataset, long count) throws IOException {
        byte[] key = new byte[Dataset.KEY_BYTES];
        byte[] value = new byte[dataset.valueBytes()];
        for (long number = 0; number < count; number++) {
            Dataset.key(number, key);
            dataset.value(number, value);
            engine.put(key, value);
            if (number % BATCH == BATCH - 1) {
                engine.commit();
            }
        }
        engine.commit();
    }

    /** Returns the seconds of random reads, of keys that were written or else of others. */
    private static double read(Engine engine, Dataset dataset, long count, long readCount, boolean areWritten)
            throws IOException {
        byte[] key = new byte[Dataset.KEY_BYTES];
        byte[] value = new byte[dataset.valueBytes()];
        long startNanos = System.nanoTime();
        for (long draw = 0; draw < readCount; draw++) {
            long number = (areWritten ? 0 : count) + Dataset.below(draw, count);
            Dataset.key(number, key);
            int size = engine.get(key, value);
            if (areWritten ? !dataset.isValue(number, value, 0, size) : size >= 0) {
                throw new IllegalStateException("key " + number + " was answered with " + size + " wrong bytes");
            }
        }
        return secondsSince(startNanos);
    }

    private static double scan(Engine engine, Dataset dataset, long count) throws IOException {
        long[] seen = {0, 0};
        long startNanos = System.nanoTime();
        engine.scan((key, keyOffset, value, valueOffset, valueSize) -> {
            long number = Dataset.number(key, keyOffset);
            if (!dataset.isValue(number, value, valueOffset, valueSize)) {
                throw new IllegalStateException("the scan shows another value for key " + number);
            }
            seen[0]++;
            seen[1] += number;
        });
        double seconds = secondsSince(startNanos);
        if (seen[0] != count || seen[1] != count * (count - 1) / 2) {
            throw new IllegalStateException("the scan shows " + seen[0] + " pairs of " + count + ", or others");
        }
        return seconds;
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Reads every file once, so that reads that follow find them in the page cache. */
    private static void readFiles(Path of) throws IOException {
        try (var found = Files.walk(of)) {
            for (Path file : found.filter(Files::isRegularFile).toList()) {
                try (var in = Files.newInputStream(file)) {
                    in.transferTo(OutputStream.nullOutputStream());
                }
            }
        }
    }

    /** What this process has given to write calls so far; not a number where nobody counts. */
    private static double bytesWritten() throws IOException {
        return ProcFile.number(ProcessHandle.current().pid(), "io", "wchar");
    }

    private static TextTable table(List<Contender> contenders, Map<String, double[][]> figures) {
        TextTable table = new TextTable();
        if (contenders.size() == 1) {
            table.row("median of the rounds", contenders.getFirst().name);
            figures.forEach((title, all) -> table.row(title, Median.of(all[0])));
        } else {
            table.row("median of the rounds", contenders.getFirst().name, contenders.getLast().name, "ratio");
            figures.forEach((title, all) ->
                    table.row(title, Median.of(all[0]), Median.of(all[1]), Median.ofRatios(all[0], all[1])));
        }
        return table;
    }
}
