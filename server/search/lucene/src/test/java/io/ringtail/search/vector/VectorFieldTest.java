package io.ringtail.search.vector;

import static io.ringtail.search.vector.TrialIndex.idsBelow;
import static io.ringtail.search.vector.TrialIndex.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.heap.HeapIndex;
import io.ringtail.search.vector.VectorOptions.Algorithm;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class VectorFieldTest {
    private static final long MERGE_BYTES = 32 << 20;
    private static final int QUERIES = 20;

    private final Random random = TrialIndex.seededRandom();

    @ParameterizedTest
    @CsvSource({"FLAT, L2, 600", "FLAT, IP, 300", "HNSW, COSINE, 900"})
    void flatFieldsAndSmallIndexesAreExact(Algorithm algorithm, DistanceMetric metric, int writes) throws IOException {
        // A graph with these options would miss most neighbors.
        try (TrialIndex index = new TrialIndex(options(algorithm, 40, metric, 2, 2), MERGE_BYTES)) {
            for (int i = 1; i <= writes; i++) {
                index.put(random.nextInt(2 * writes), random.nextInt(10) == 0 ? null : index.randomVector(random));
                if (i % (writes / 12) == 0) {
                    index.refresh();
                }
            }
            float[] query = index.randomVector(random);
            List<Double> all = index.scan(query, id -> true);
            List<Double> filtered = index.scan(query, id -> id < writes);
            Query range = index.field.within(query, all.get(60), 0.01, Allowance.UNLIMITED);
            List<Double> inRange =
                    filtered.stream().filter(d -> d <= all.get(60)).toList();

            assertThat(index.nearest(query, 0, null)).isEmpty();
            assertThat(index.nearest(query, 10, null)).isEqualTo(all.subList(0, 10));
            assertThat(index.nearest(query, Integer.MAX_VALUE, null)).isEqualTo(all);
            assertThat(index.nearest(query, 10, idsBelow(writes))).isEqualTo(filtered.subList(0, 10));
            assertThat(index.matching(query, both(range, idsBelow(writes)))).isEqualTo(inRange);
        }
    }

    @Test
    void flatFieldGetsNoGraphInALargeMerge() throws IOException {
        try (TrialIndex index = new TrialIndex(options(Algorithm.FLAT, 2, DistanceMetric.L2, 16, 200), MERGE_BYTES)) {
            for (int id = 1; id <= 2500; id++) {
                index.put(id, index.randomVector(random));
                if (id % 250 == 0) {
                    index.refresh();
                }
            }

            assertThat(index.reader().leaves()).hasSize(1);
            assertThat(index.field.countOutsideGraphs(index.reader())).isEqualTo(2500);
        }
    }

    @ParameterizedTest
    @EnumSource
    void equalDistancesGoByTheOrderOfWrites(Algorithm algorithm) throws IOException {
        try (TrialIndex index = new TrialIndex(options(algorithm, 1, DistanceMetric.L2, 16, 200), MERGE_BYTES)) {
            for (int id = 0; id < 25; id++) {
                index.put(id, new float[] {id % 2 == 0 ? 1 : -1});
                index.refresh();
            }
            List<Neighbor> nearest =
                    index.field.nearest(index.searcher(), new float[1], 15, 10, null, Allowance.UNLIMITED);

            assertThat(nearest).hasSize(15);
            for (int i = 0; i < nearest.size(); i++) {
                assertThat(index.idOf(nearest.get(i).doc())).isEqualTo(i);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void graphKeepsItsRecallWithFiltersAndAfterReplacements(DistanceMetric metric) throws IOException {
        int count = 3000;
        try (TrialIndex index = new TrialIndex(options(Algorithm.HNSW, 6, metric, 10, 30), MERGE_BYTES)) {
            for (int id = 0; id < count; id++) {
                index.put(id, id % 50 == 7 ? null : index.randomVector(random));
            }
            index.refresh();
            assertThat(index.field.countOutsideGraphs(index.reader())).isZero();
            for (int percent : new int[] {1, 10, 50, 100}) {
                assertThat(recall(index, count * percent / 100)).isGreaterThan(0.95);
            }

            // The first step leaves deleted documents in the graph, and the second has it rebuilt.
            for (int first : new int[] {0, 2}) {
                for (int id = first; id < count; id += 4) {
                    index.put(id, index.randomVector(random));
                }
                index.refresh();
                assertThat(recall(index, count / 2)).isGreaterThan(0.95);
                // The ranges are narrower than the first beam, wider than it, and too wide for the graph.
                assertThat(rangeRecall(index, 20)).isGreaterThan(0.9);
                assertThat(rangeRecall(index, 80)).isGreaterThan(0.9);
                assertThat(rangeRecall(index, 1000)).isGreaterThan(0.96);
            }
        }
    }

    @Test
    void copiesOfAVectorLinkToOtherVectorsToo() throws IOException {
        try (TrialIndex index = new TrialIndex(options(Algorithm.HNSW, 6, DistanceMetric.L2, 8, 100), MERGE_BYTES)) {
            List<float[]> originals =
                    Stream.generate(() -> index.randomVector(random)).limit(300).toList();
            for (int id = 0; id < 2400; id++) {
                index.put(id, originals.get(id % originals.size()));
            }
            index.refresh();

            HnswGraph graph =
                    SegmentSearch.graphOf(index.reader().leaves().getFirst().reader(), "v");
            int linkedOnlyToCopies = 0;
            for (int id = 0; id < graph.size(); id++) {
                linkedOnlyToCopies += linksOnlyToCopies(graph, id, originals.size()) ? 1 : 0;
            }
            assertThat(linkedOnlyToCopies).isLessThan(graph.size() / 10);
        }
    }

    @Test
    void longestVectorsAreSearchedWithinTheTime() throws IOException {
        VectorOptions options = options(Algorithm.HNSW, VectorOptions.DIMENSIONS_MAX, DistanceMetric.L2, 16, 200);
        try (TrialIndex index = new TrialIndex(options, MERGE_BYTES)) {
            float[] vector = index.randomVector(random);
            for (int id = 0; id < 20; id++) {
                index.put(id, vector);
            }
            index.refresh();

            assertThat(index.nearest(vector, 1, null)).containsExactly(0.0);
            assertThatThrownBy(() -> index.field.nearest(index.searcher(), vector, 1, 10, null, new TwoChecks()))
                    .hasMessage("late");
            assertThatThrownBy(() -> index.matching(vector, index.field.within(vector, 1, 0.01, new TwoChecks())))
                    .hasMessage("late");
        }
    }

    @Test
    void rangeTestsADocumentInMemory() throws IOException {
        VectorField field = new VectorField("v", options(Algorithm.HNSW, 2, DistanceMetric.L2, 16, 200));
        HeapIndex document = new HeapIndex();
        document.add(List.of(field.indexable(new float[] {3, 4})));

        assertThat(matchesIn(document, field.within(new float[2], 25, 0.01, Allowance.UNLIMITED)))
                .isOne();
        assertThat(matchesIn(document, field.within(new float[2], 24.9, 0.01, Allowance.UNLIMITED)))
                .isZero();
    }

    private static boolean linksOnlyToCopies(HnswGraph graph, int id, int originalCount) throws IOException {
        graph.seek(0, id);
        for (int i = graph.neighborCount(); i > 0; i--) {
            if (graph.nextNeighbor() % originalCount != id % originalCount) {
                return false;
            }
        }
        return true;
    }

    private static int matchesIn(HeapIndex document, Query query) throws IOException {
        return new IndexSearcher(document.reader()).count(query);
    }

    private double recall(TrialIndex index, int idBound) throws IOException {
        long found = 0;
        for (int i = 0; i < QUERIES; i++) {
            float[] query = index.randomVector(random);
            List<Double> expected = index.scan(query, id -> id < idBound);
            List<Double> nearest = index.nearest(query, 10, idsBelow(idBound));
            assertThat(nearest).hasSize(10).isSorted().allMatch(d -> Collections.binarySearch(expected, d) >= 0);
            found += nearest.stream().filter(d -> d <= expected.get(9)).count();
        }
        return found / (10.0 * QUERIES);
    }

    /** A mean, because a single search of a graph may miss several of twenty vectors. */
    private double rangeRecall(TrialIndex index, int size) throws IOException {
        double found = 0;
        for (int i = 0; i < QUERIES; i++) {
            float[] query = index.randomVector(random);
            double radius = index.scan(query, id -> true).get(size - 1);
            List<Double> matches = index.matching(query, index.field.within(query, radius, 0.01, Allowance.UNLIMITED));
            assertThat(matches).isNotEmpty().allMatch(d -> d <= radius);
            found += matches.size();
        }
        return found / size / QUERIES;
    }

    private static Query both(Query first, Query second) {
        return new BooleanQuery.Builder()
                .add(first, Occur.MUST)
                .add(second, Occur.FILTER)
                .build();
    }

    /** The time is over at the second check. */
    private static final class TwoChecks extends Allowance {
        private int checks;

        @Override
        public void checkTime() {
            if (++checks == 2) {
                throw new SearchException("late");
            }
        }

        @Override
        public void take(long bytes) {}
    }
}
