package io.ringtail.search.vector;

import io.ringtail.search.error.Allowance;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntPredicate;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.IntPoint;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.MultiDocValues;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.util.IOUtils;

/** An index in memory with one vector field, and a plain map of its vectors. Merges run in the test's thread. */
final class TrialIndex implements Closeable {
    final VectorField field;
    final IndexWriter writer;
    private final Map<Integer, float[]> vectors = new HashMap<>();
    private DirectoryReader reader;

    TrialIndex(VectorOptions options, long mergeBytes) throws IOException {
        field = new VectorField("v", options);
        IndexWriterConfig config = new IndexWriterConfig().setMergeScheduler(new SerialMergeScheduler());
        SegmentLayout.configure(config, List.of(field), mergeBytes);
        writer = new IndexWriter(new ByteBuffersDirectory(), config);
        reader = DirectoryReader.open(writer);
    }

    static VectorOptions options(
            VectorOptions.Algorithm algorithm, int dimensions, DistanceMetric metric, int m, int efConstruction) {
        return new VectorOptions(algorithm, ElementType.FLOAT32, dimensions, metric, m, efConstruction, 10, 0.01);
    }

    static Random seededRandom() {
        long seed = Long.getLong("ringtail.seed", new Random().nextLong());
        System.out.println("-Dringtail.seed=" + seed);
        return new Random(seed);
    }

    static Query idsBelow(int bound) {
        return IntPoint.newRangeQuery("id", 0, bound - 1);
    }

    float[] randomVector(Random random) {
        double[] numbers = new double[field.options().dimensions()];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = random.nextGaussian();
        }
        return field.options().fromNumbers(numbers);
    }

    /** Adds or replaces a document. It has no vector if the vector is null. */
    void put(int id, float[] vector) throws IOException {
        Document document = new Document();
        document.add(new IntPoint("id", id));
        document.add(new NumericDocValuesField("id", id));
        if (vector != null) {
            document.add(field.indexable(vector));
        }
        if (vectors.containsKey(id)) {
            writer.deleteDocuments(IntPoint.newExactQuery("id", id));
        }
        vectors.put(id, vector);
        writer.addDocument(document);
    }

    /** Shows all writes and merges to the searches that follow. */
    void refresh() throws IOException {
        writer.flush();
        DirectoryReader newer = DirectoryReader.open(writer);
        reader.close();
        reader = newer;
    }

    DirectoryReader reader() {
        return reader;
    }

    IndexSearcher searcher() {
        return new IndexSearcher(reader);
    }

    List<Double> nearest(float[] query, int k, Query filter) throws IOException {
        return field.nearest(searcher(), query, k, 10, filter, Allowance.UNLIMITED).stream()
                .map(Neighbor::distance)
                .toList();
    }

    /** The distances of the accepted documents by a plain scan, in ascending order. */
    List<Double> scan(float[] query, IntPredicate accepted) {
        return vectors.entrySet().stream()
                .filter(entry -> entry.getValue() != null && accepted.test(entry.getKey()))
                .map(entry -> (double)
                        new DistanceKernel(field.options().metric(), query.length).distance(query, entry.getValue()))
                .sorted()
                .toList();
    }

    /** The distances of the documents that match, in ascending order. */
    List<Double> matching(float[] query, Query matches) throws IOException {
        List<Double> distances = new ArrayList<>();
        for (ScoreDoc hit : searcher().search(matches, reader.maxDoc()).scoreDocs) {
            distances.add(field.distance(query, reader, hit.doc).orElseThrow());
        }
        distances.sort(null);
        return distances;
    }

    int idOf(int doc) throws IOException {
        NumericDocValues ids = MultiDocValues.getNumericValues(reader, "id");
        ids.advanceExact(doc);
        return (int) ids.longValue();
    }

    @Override
    public void close() throws IOException {
        IOUtils.close(reader, writer::rollback);
    }
}
