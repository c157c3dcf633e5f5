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

    /** A request that is due takes a free connection, as from the pool of an application. */
    private static final int POOL_SIZE = 32;

    /** The first request is due so late that the pool is connected. */
    private static final long CONNECT_NANOS = 250_000_000;

    void measure(int getRate) throws IOException {
        try (SystemUnderTest ringtail = testbed.startNodes(1);
                IndexClient writer = new IndexClient(ringtail.ports()[0])) {
            int port = ringtail.ports()[0];
            writer.write(0, OTHER_KEYS, number -> List.of("SET", "other:" + number, number));
            documents.loadAndRest(ringtail, testbed);
            AtomicInteger written = new AtomicInteger();
            RepeatedTask.Step batch = () -> writer.write(written.get(), written.addAndGet(BATCH), documents::update);
            try (RepeatedTask _ = new RepeatedTask(batch)) {
                get(port, getRate, testbed.warmupSeconds(1));
            }
            writer.awaitTotal();
            Testbed.awaitRest(ringtail);
            report("alone", get(port, getRate, testbed.measuredSeconds()));

            int writtenBefore = written.get();
            long startNanos = System.nanoTime();
            try (RepeatedTask _ = new RepeatedTask(batch)) {
                report("beside indexing", get(port, getRate, testbed.measuredSeconds()));
            }
            // A write counts only when a search would see it.
            writer.awaitTotal();
            testbed.say(
                    "beside: %,.0f writes indexed a second%n",
                    (written.get() - writtenBefore) / Testbed.secondsSince(startNanos));
        }
    }

    private static Waits get(int port, int rate, double seconds) throws IOException {
        Waits waits = new Waits(seconds);
        long startNanos = System.nanoTime() + CONNECT_NANOS;
        ClosedLoop.Connector connector = () -> {
            IndexClient client = new IndexClient(port);
            return new ClosedLoop.Asker(
                    number -> {
                        long dueNanos = number * 1_000_000_000L / rate;
                        RepeatedTask.pause(dueNanos / 1e9 - Testbed.secondsSince(startNanos));
                        Reply reply = client.call(List.of("GET", "other:" + number % OTHER_KEYS));
                        long waitNanos = System.nanoTime() - startNanos - dueNanos;
                        if (!(reply instanceof Reply.Bulk)) {
                            throw new IOException("GET answers " + reply);
                        }
                        synchronized (waits) {
                            waits.add(dueNanos, waitNanos, 1);
                        }
                    },
                    client);
        };
        ClosedLoop.rate(connector, POOL_SIZE, CONNECT_NANOS / 1e9 + seconds);
        return waits;
    }

    private void report(String when, Waits waits) {
        testbed.say(
                "beside: %,d GETs %s: p50 %.2f ms, p99 %.2f ms, longest %.1f ms",
                waits.count(), when, waits.millis(50), waits.millis(99), waits.millis(100));
    }
}
