package io.ringtail.bench.vectors;

import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.search.RepeatedTask;
import io.ringtail.bench.search.Testbed;
import io.ringtail.bench.vectors.TrueNeighbors.Tuning;
import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.util.List;

/**
 * Loads and searches more vectors than the node's {@code memory-limit} would hold, and watches its memory. The page
 * cache is not limited, so the rate is that of an index whose files are cached. Confined to the main thread.
 */
record LoadBeyondMemory(Testbed testbed, VectorSet vectors, GraphShape shape) {
    private static final int DEFAULT_EF = 10;

    void measure(int memoryMegabytes, int checkedCount) throws IOException {
        testbed.say(
                "million: %,d vectors of %d dimensions, memory-limit %dmb, recall of %,d queries",
                vectors.count(), vectors.dimensions(), memoryMegabytes, checkedCount);
        TrueNeighbors truth = new TrueNeighbors(vectors, checkedCount, _ -> true);
        try (SystemUnderTest node = testbed.startNode(memoryMegabytes)) {
            RingtailVectors ringtail = new RingtailVectors(testbed, node);
            MemoryPeaks peaks = new MemoryPeaks(node.servers().getFirst());
            try (RepeatedTask _ = new RepeatedTask(peaks)) {
                ringtail.load(vectors, shape);
                testbed.say(
                        "Ringtail: the default ef of %d has a recall of %.4f",
                        DEFAULT_EF, truth.recall(ringtail.unfiltered(), DEFAULT_EF));
                Tuning tuning = truth.tune(ringtail.unfiltered());
                testbed.say("Ringtail: ef %d has a recall of %.4f", tuning.ef(), tuning.recall());
                testbed.compareRates(node, truth.askers(ringtail.unfiltered(), tuning.ef()), List.of());
            }
            peaks.report();
        }
    }

    /** Samples the node each second, and reports each minute. Confined to the thread of its task until that ends. */
    private final class MemoryPeaks implements RepeatedTask.Step {
        private static final int SAMPLES_PER_REPORT = 60;

        private final ServerUnderTest node;
        private final long startNanos = System.nanoTime();
        private int samples;
        private double anonymousMegabytes;

        private double heapMegabytes;

        MemoryPeaks(ServerUnderTest node) {
            this.node = node;
        }

        @Override
        public void run() throws IOException {
            Info info = Info.of(node);
            anonymousMegabytes = Math.max(anonymousMegabytes, node.anonymousMegabytes());

            heapMegabytes = Math.max(heapMegabytes, info.number("used_memory_heap") / 1e6);
            if (++samples % SAMPLES_PER_REPORT == 0) {
                report();
            }
            RepeatedTask.pause(1);
        }

        void report() throws IOException {
            testbed.say(
                    "after %.0f s: %s keys; at most %.0f MB resident without mapped files," + " %.0f MB of heap in use",
                    Testbed.secondsSince(startNanos),
                    node.request("DBSIZE") instanceof Reply.Int keys ? keys.value() : "?",
                    anonymousMegabytes,
                    heapMegabytes);
        }
    }
}
