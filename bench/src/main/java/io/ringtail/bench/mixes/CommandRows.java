package io.ringtail.bench.mixes;

import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.LoadResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The mixes of {@code commands.txt}, which have one command each, for a number of keys and a size of values. Immutable.
 */
public record CommandRows(int keys, int valueBytes) {
    private static final int FIELDS = 10;

    /** Each run has a seed of its own, or short runs would all use the same few keys. */
    private static final AtomicLong SEEDS = new AtomicLong();

    Mix named(String name) throws IOException {
        String fields = IntStream.range(0, FIELDS)
                .mapToObj(field -> "f" + field + " {text:" + valueBytes + "}")
                .collect(Collectors.joining(" "));
        List<Mix> all = Mix.read("commands.txt", Map.of("keys", keys, "bytes", valueBytes, "fields", fields));
        return Mix.named(List.of(name), all).getFirst();
    }

    /** Writes the keys that a row needs, to servers that run already. */
    public void fill(String row, int[] ports, int clients, int pipeline) throws IOException {
        Extent all = new Extent(clients, pipeline, keys, Double.MAX_VALUE);
        LoadResult ignored = MixClient.run(ports, all, named(row).fills(), Draws.from(0));
    }

    /** Sends the command of a row to servers that run already. */
    public LoadResult run(String row, int[] ports, Extent extent) throws IOException {
        Draws draws = new Draws(SEEDS.incrementAndGet(), System::currentTimeMillis);
        return MixClient.run(ports, extent, named(row).operations(), draws);
    }

    /** One client sends the commands of a {@link Template} so many times. The index begins with {@code first}. */
    public static LoadResult repeat(int port, String commands, int first, int count, int pipeline) throws IOException {
        List<Mix.Operation> one = List.of(new Mix.Operation(1, true, new Template(commands)));
        Extent all = new Extent(1, pipeline, count, Double.MAX_VALUE);
        return MixClient.run(new int[] {port}, all, one, Draws.from(first));
    }
}
