package io.ringtail.bench.search;

import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.load.Waits;
import io.ringtail.bench.search.IndexClient.Found;
import java.io.IOException;
import java.util.List;

/**
 * The time that a write and a search for it take together. One client gives a document a new tag, and then must find
 * the document by that tag. In a cluster it writes through one node and searches through another. Confined to the
 * main thread.
 */
final class WriteThenSearch {
    private final Testbed testbed;
    private final TaggedDocuments documents;
    private int writeCount;

    WriteThenSearch(Testbed testbed, TaggedDocuments documents) {
        this.testbed = testbed;
        this.documents = documents;
    }

    void measure(List<Integer> nodeCounts) throws IOException {
        for (int nodes : nodeCounts) {
            try (SystemUnderTest ringtail = testbed.startNodes(nodes);
                    IndexClient writer = new IndexClient(ringtail.ports()[0]);
                    IndexClient searcher = new IndexClient(ringtail.ports()[nodes - 1])) {
                documents.loadAndRest(ringtail, testbed);
                repeat(writer, searcher, testbed.warmupSeconds(nodes));
                ringtail.awaitCompiled();
                double compiledSeconds = ringtail.compilerSeconds();
                Waits waits = repeat(writer, searcher, testbed.measuredSeconds());
                testbed.say(
                        "fresh, %s: p50 %.2f ms, p99 %.2f ms, longest %.1f ms, of %,d pairs; compiling %.2f%n",
                        ringtail.name(),
                        waits.millis(50),
                        waits.millis(99),
                        waits.millis(100),
                        waits.count(),
                        (ringtail.compilerSeconds() - compiledSeconds) / testbed.measuredSeconds());
            }
        }
    }

    private Waits repeat(IndexClient writer, IndexClient searcher, double seconds) throws IOException {
        Waits waits = new Waits(seconds);
        long startNanos = System.nanoTime();
        while (Testbed.secondsSince(startNanos) < seconds) {
            int id = documents.scatteredId(writeCount);
            String tag = "new" + writeCount++;
            long sentNanos = System.nanoTime();
            writer.call(IndexClient.hset(id, TagField.RARE.attribute(), tag));
            Found found = searcher.search(TagField.RARE.query(tag));
            waits.add(sentNanos - startNanos, System.nanoTime() - sentNanos, 1);
            if (!found.equals(new Found(1, List.of(id)))) {
                throw new IOException("a search for the new tag of document " + id + " answers " + found);
            }
        }
        return waits;
    }
}
