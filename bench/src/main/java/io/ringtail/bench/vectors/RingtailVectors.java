package io.ringtail.bench.vectors;

import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.search.IndexClient;
import io.ringtail.bench.search.Testbed;
import java.io.IOException;
import java.util.List;

/**
 * The vectors of a benchmark in a node of Ringtail. Each is a hash, with a number from 0 to 99 to filter by. Confined
 * to the main thread.
 */
record RingtailVectors(Testbed testbed, SystemUnderTest node) {
    private static final int PERCENTILES = 100;

    static int percentile(int id) {
        return id % PERCENTILES;
    }

    void load(VectorSet set, GraphShape shape) throws IOException {
        try (IndexClient client = connect()) {
            client.createIndex("percentile NUMERIC v VECTOR HNSW 10 TYPE FLOAT32 DISTANCE_METRIC L2 DIM "
                    + set.dimensions() + " M " + shape.m() + " EF_CONSTRUCTION " + shape.efConstruction());
            client.awaitFirstIndexing();
        }
        write(set, 1);
    }

    /** Writes the documents whose number is a multiple of the step, and waits until their graphs are built. */
    void write(VectorSet set, int step) throws IOException {
        try (IndexClient client = connect()) {
            long startNanos = System.nanoTime();
            int count = Math.ceilDiv(set.count(), step);
            client.write(
                    0,
                    count,
                    i -> IndexClient.hset(
                            i * step,
                            "percentile",
                            percentile(i * step),
                            "v",
                            VectorSet.bytes(set.document(i * step))));
            long total = client.awaitTotal();
            if (total != set.count()) {
                throw new IOException("a search finds " + total + " of " + set.count() + " documents");
            }
            testbed.say(
                    "Ringtail: %,d vectors are written and searchable after %.1f s",
                    count, Testbed.secondsSince(startNanos));
            double seconds = (Testbed.awaitRest(node) - startNanos) / 1e9;
            testbed.say(
                    "Ringtail: its graphs are built after %.1f s in all; segments %d, vectors outside graphs %,d",
                    seconds, client.info("segments"), client.info("vectors_outside_graphs"));
        }
    }

    NeighborClient.Source unfiltered() {
        return searching("*");
    }

    /** Searches among the documents whose {@link #percentile} is less than {@code percent}. */
    NeighborClient.Source filtered(int percent) {
        return searching("(@percentile:[0 " + (percent - 1) + "])");
    }

    private NeighborClient.Source searching(String filter) {
        return ef -> {
            IndexClient client = connect();
            String knn = filter + "=>[KNN " + TrueNeighbors.K + " @v $q EF_RUNTIME " + ef + "]";
            return new NeighborClient() {
                @Override
                public List<Integer> nearest(float[] query) throws IOException {
                    return client.search(knn, "NOCONTENT", "PARAMS", 2, "q", VectorSet.bytes(query), "DIALECT", 2)
                            .ids();
                }

                @Override
                public void close() throws IOException {
                    client.close();
                }
            };
        };
    }

    private IndexClient connect() throws IOException {
        return new IndexClient(node.ports()[0]);
    }
}
