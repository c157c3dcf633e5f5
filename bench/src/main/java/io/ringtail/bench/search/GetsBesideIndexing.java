package io.ringtail.bench.search;

import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.load.Waits;
import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The latency of {@code GET}s of keys outside the index, alone and while a writer updates documents as fast as the node
 * lets it. A latency counts from the moment at which the request was due, so a pause counts for every request that
 * falls into it. Confined to the main thread.
 */
record GetsBesideIndexing(Testbed testbed, TaggedDocuments documents) {
    private static final int OTHER_KEYS = 10_000;
    private static final int BATCH = 100;

    void measure(int getRate) throws IOException {
        try (SystemUnderTest ringtail = testbed.startNodes(1);
                IndexClient reader = new IndexClient(ringtail.ports()[0]);
                IndexClient writer = new IndexClient(ringtail.ports()[0])) {
            reader.write(0, OTHER_KEYS, number -> List.of("SET", "other:" + number, number));
            documents.loadAndRest(ringtail, testbed);
            AtomicInteger written = new AtomicInteger();
            RepeatedTask.Step batch = () -> writer.write(written.get(), written.addAndGet(BATCH), documents::update);
            try (RepeatedTask _ = new RepeatedTask(batch)) {
                get(reader, getRate, testbed.warmupSeconds(1));
            }
            writer.awaitTotal();
            Testbed.awaitRest(ringtail);
            report("alone", get(reader, getRate, testbed.measuredSeconds()));

            int writtenBefore = written.get();
            long startNanos = System.nanoTime();
            try (RepeatedTask _ = new RepeatedTask(batch)) {
                report("beside indexing", get(reader, getRate, testbed.measuredSeconds()));
            }
            // A write counts only when a search would see it.
            writer.awaitTotal();
            testbed.say(
                    "beside: %,.0f writes indexed a second%n",
                    (written.get() - writtenBefore) / Testbed.secondsSince(startNanos));
        }
    }

    private static Waits get(IndexClient client, int rate, double seconds) throws IOException {
        Waits waits = new Waits(seconds);
        long startNanos = System.nanoTime();
        for (long number = 0; number < rate * seconds; number++) {
            long dueNanos = number * 1_000_000_000 / rate;
            RepeatedTask.pause(dueNanos / 1e9 - Testbed.secondsSince(startNanos));
            Reply reply = client.call(List.of("GET", "other:" + number % OTHER_KEYS));
            waits.add(dueNanos, System.nanoTime() - startNanos - dueNanos, 1);
            if (!(reply instanceof Reply.Bulk)) {
                throw new IOException("GET answers " + reply);
            }
        }
        return waits;
    }

    private void report(String when, Waits waits) {
        testbed.say(
                "beside: %,d GETs %s: p50 %.2f ms, p99 %.2f ms, longest %.1f ms",
                waits.count(), when, waits.millis(50), waits.millis(99), waits.millis(100));
    }
}
