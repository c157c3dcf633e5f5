package io.ringtail.bench.search;

import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The time until a node searches again after SIGKILL. It is killed while a writer adds documents as fast as the node
 * lets it. The first search that succeeds must count every key of the node. Confined to the main thread.
 */
record SearchAfterRestart(Testbed testbed, TaggedDocuments documents) {
    private static final int BATCH = 100;

    void measure() throws IOException {
        try (SystemUnderTest ringtail = testbed.startNodes(1)) {
            documents.loadAndRest(ringtail, testbed);
            ServerUnderTest node = ringtail.servers().getFirst();
            int acknowledged = killUnderLoad(node);
            long startNanos = System.nanoTime();
            node.restart();
            long readyNanos = System.nanoTime();
            try (IndexClient client = new IndexClient(node.port())) {
                long total = client.awaitTotal();
                testbed.say(
                        "restart: ready after %.2f s, and the first search succeeds %.2f s later",
                        (readyNanos - startNanos) / 1e9, Testbed.secondsSince(readyNanos));
                long keys = client.keyCount();
                testbed.say(
                        "restart: it finds %,d documents of %,d keys; %,d were acknowledged%n",
                        total, keys, acknowledged);
                if (total != keys || total < acknowledged) {
                    throw new IOException("the first search after the restart has a wrong total");
                }
            }
        }
    }

    /** Returns how many documents the node has acknowledged, those of the first load included. */
    private int killUnderLoad(ServerUnderTest node) throws IOException {
        AtomicInteger acknowledged = new AtomicInteger(documents.count());
        AtomicBoolean isKilled = new AtomicBoolean();
        try (IndexClient writer = new IndexClient(node.port());
                RepeatedTask _ = new RepeatedTask(() -> {
                    try {
                        writer.write(acknowledged.get(), acknowledged.get() + BATCH, documents::insertion);
                        acknowledged.addAndGet(BATCH);
                    } catch (IOException e) {
                        // The kill breaks the connection. Any earlier failure is one of the benchmark.
                        if (!isKilled.get()) {
                            throw e;
                        }
                    }
                })) {
            RepeatedTask.pause(testbed.measuredSeconds());
            isKilled.set(true);
            node.kill();
        }
        return acknowledged.get();
    }
}
