package io.ringtail.bench.vectors;

import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.search.Testbed;
import io.ringtail.bench.search.Testbed.Contender;
import io.ringtail.bench.vectors.TrueNeighbors.Tuning;
import java.io.IOException;
import java.util.List;

/**
 * Ringtail and its peers on {@link FashionMnist}, each with the smallest ef that reaches the goal of recall. Then
 * Ringtail's recall at that ef with filters, and after half of the documents are replaced. Confined to the main thread.
 *
 * @param checkedCount of how many queries the recall is taken
 */
record FashionComparison(Testbed testbed, VectorSet images, GraphShape shape, int checkedCount) {
    private static final List<Integer> FILTER_PERCENTS = List.of(1, 10, 50);

    enum Peer {
        none,
        pgvector,
        hnswlib
    }

    void measure(List<Peer> peers, String python) throws IOException {
        testbed.say("fashion: %,d images of Fashion-MNIST, recall of %,d queries", images.count(), checkedCount);
        TrueNeighbors truth = new TrueNeighbors(images, checkedCount, _ -> true);
        try (SystemUnderTest node = testbed.startNodes(1)) {
            RingtailVectors ringtail = new RingtailVectors(testbed, node);
            ringtail.load(images, shape);
            int ef = tune("Ringtail", truth, ringtail.unfiltered());
            try (Pgvector pgvector = new Pgvector(testbed)) {
                List<Contender> contenders =
                        peers.contains(Peer.pgvector) ? List.of(contender(pgvector, truth)) : List.of();
                testbed.compareRates(node, truth.askers(ringtail.unfiltered(), ef), contenders);
            }
            for (int percent : FILTER_PERCENTS) {
                TrueNeighbors passing =
                        new TrueNeighbors(images, checkedCount, id -> RingtailVectors.percentile(id) < percent);
                reportRecall("with a filter that passes " + percent + " %", passing, ringtail.filtered(percent), ef);
            }
            VectorSet replaced = new VectorSet(
                    images.count(),
                    id -> id % 2 == 0 ? FashionMnist.mirrored(images.document(id)) : images.document(id),
                    images.queries());
            ringtail.write(replaced, 2);
            reportRecall(
                    "after half are replaced",
                    new TrueNeighbors(replaced, checkedCount, _ -> true),
                    ringtail.unfiltered(),
                    ef);
        }
        if (peers.contains(Peer.hnswlib)) {
            Hnswlib.measure(testbed, python, images, shape, truth);
        }
    }

    private Contender contender(Pgvector pgvector, TrueNeighbors truth) throws IOException {
        pgvector.load(images, shape);
        return new Contender("pgvector", truth.askers(pgvector::connect, tune("pgvector", truth, pgvector::connect)));
    }

    private int tune(String name, TrueNeighbors truth, NeighborClient.Source server) throws IOException {
        Tuning tuning = truth.tune(server);
        testbed.say("%s: ef %d has a recall of %.4f", name, tuning.ef(), tuning.recall());
        return tuning.ef();
    }

    private void reportRecall(String when, TrueNeighbors truth, NeighborClient.Source server, int ef)
            throws IOException {
        long startNanos = System.nanoTime();
        double recall = truth.recall(server, ef);
        testbed.say(
                "Ringtail: recall %.4f %s; one client waits %.2f ms on average",
                recall, when, Testbed.secondsSince(startNanos) * 1e3 / checkedCount);
    }
}
