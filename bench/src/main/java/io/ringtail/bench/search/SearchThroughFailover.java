package io.ringtail.bench.search;

import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.search.IndexClient.ErrorReplyException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The longest time without a successful search when the first of three nodes gets SIGKILL. Each other node has a client
 * that searches, because only one of them may have relied on the killed node. A writer updates documents at a moderate
 * rate, so that the searches have to catch up. Confined to the main thread.
 */
record SearchThroughFailover(Testbed testbed, TaggedDocuments documents) {
    private static final int NODES = 3;
    private static final int BATCH = 10;
    private static final double PAUSE_SECONDS = 0.01;

    void measure() throws IOException {
        try (SystemUnderTest ringtail = testbed.startNodes(NODES)) {
            documents.loadAndRest(ringtail, testbed);
            int[] ports = ringtail.ports();
            AtomicInteger written = new AtomicInteger();
            try (IndexClient writer = new IndexClient(ports[1]);
                    IndexClient second = new IndexClient(ports[1]);
                    IndexClient third = new IndexClient(ports[2])) {
                Attempts writes =
                        new Attempts(() -> writer.write(written.get(), written.addAndGet(BATCH), documents::update));
                List<Attempts> searches =
                        List.of(new Attempts(() -> search(second)), new Attempts(() -> search(third)));
                try (RepeatedTask _ = new RepeatedTask(writes);
                        RepeatedTask _ = new RepeatedTask(searches.get(0));
                        RepeatedTask _ = new RepeatedTask(searches.get(1))) {
                    RepeatedTask.pause(testbed.warmupSeconds(1));
                    report("while warming up", searches, writes);
                    RepeatedTask.pause(testbed.measuredSeconds() / 2);
                    report("before the kill", searches, writes);
                    ringtail.servers().getFirst().kill();
                    RepeatedTask.pause(testbed.measuredSeconds());
                    report("after the kill", searches, writes);
                }
            }
        }
    }

    private void search(IndexClient client) throws IOException {
        long total = documents.search(client, TagField.COMMON, 0).total();
        if (total != documents.expected(TagField.COMMON, 0).total()) {
            throw new IOException("a search has the wrong total " + total);
        }
    }

    private void report(String when, List<Attempts> searches, Attempts writes) {
        for (int i = 0; i < searches.size(); i++) {
            testbed.say(
                    "failover, %s: searches at node %d: %s",
                    when, i + 2, searches.get(i).takeSummary());
        }
        testbed.say("failover, %s: batches of writes: %s", when, writes.takeSummary());
    }

    /** Repeats a request whatever error is answered, and notes the gaps between successes. Guarded by itself. */
    private static final class Attempts implements RepeatedTask.Step {
        private final RepeatedTask.Step request;
        private long successNanos = System.nanoTime();
        private long longestGapNanos;
        private int successes;
        private int errors;
        private String lastError = "";

        Attempts(RepeatedTask.Step request) {
            this.request = request;
        }

        @Override
        public void run() throws IOException {
            try {
                request.run();
                succeeded();
            } catch (ErrorReplyException e) {
                failed(e);
            }
            RepeatedTask.pause(PAUSE_SECONDS);
        }

        private synchronized void succeeded() {
            long nowNanos = System.nanoTime();
            longestGapNanos = Math.max(longestGapNanos, nowNanos - successNanos);
            successNanos = nowNanos;
            successes++;
        }

        private synchronized void failed(ErrorReplyException error) {
            errors++;
            lastError = ", the last: " + error.getMessage();
        }

        /** Describes the time since the last call. A gap that has not ended counts with its length so far. */
        synchronized String takeSummary() {
            long gapMillis = Math.max(longestGapNanos, System.nanoTime() - successNanos) / 1_000_000;
            String summary =
                    "longest gap " + gapMillis + " ms, " + successes + " succeeded, " + errors + " failed" + lastError;
            longestGapNanos = 0;
            successes = 0;
            errors = 0;
            lastError = "";
            return summary;
        }
    }
}
