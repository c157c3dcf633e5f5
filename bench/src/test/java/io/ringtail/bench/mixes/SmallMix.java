package io.ringtail.bench.mixes;

import io.ringtail.bench.load.LoadGenerator;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.mixes.Mix.Operation;
import io.ringtail.bench.mixes.MixClient.Waiting;
import java.io.IOException;
import java.util.List;

/**
 * A built-in mix with fewer keys, and the same operations at every run: one client sends them, and the time goes by
 * their number. Hashes, sets and lists of which a mix has many keep their sizes.
 */
final class SmallMix {
    private static final int PIPELINE = 16;
    /** The full mixes run at some 50 operations a millisecond. */
    private static final int FULL_OPERATIONS_PER_MILLI = 50;

    private final Mix mix;
    private final int divisor;
    private final int port;
    private final ErrorTally errors = new ErrorTally();
    private final Draws draws = new Draws(1, this::nowMillis);

    /** @param divisor of the number of keys */
    SmallMix(String name, int divisor, int port) throws IOException {
        this.divisor = divisor;
        this.port = port;
        mix = Mix.withFewerKeys(name, divisor);
    }

    private long nowMillis() {
        return 1_800_000_000_000L + draws.index() * divisor / FULL_OPERATIONS_PER_MILLI;
    }

    void fill() throws IOException {
        for (Operation fill : mix.fills()) {
            send(List.of(fill), fill.count(), new Draws(0, this::nowMillis));
        }
    }

    void run(int count) throws IOException {
        send(mix.operations(), count, draws);
    }

    /** Many clients send the operations, in whatever order. */
    void runAt(int[] ports, int clients, int pipeline, int count) throws IOException {
        send(ports, clients, pipeline, mix.operations(), count, draws);
    }

    private void send(List<Operation> operations, int count, Draws from) throws IOException {
        send(new int[] {port}, 1, Math.min(PIPELINE, mix.pipelineMax()), operations, count, from);
    }

    private void send(int[] ports, int clients, int pipeline, List<Operation> operations, int count, Draws from)
            throws IOException {
        LoadGenerator.run(
                ports,
                new Extent(clients, pipeline, count, Double.MAX_VALUE),
                _ -> new MixClient(operations, pipeline, Waiting.NEVER, from, errors));
        if (errors.count() > 0) {
            throw new IOException(errors.summary());
        }
    }
}
