package io.ringtail.search.heap;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.document.DocumentMapper;
import io.ringtail.search.document.UnfitValueException;
import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PointValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.SortedNumericDocValues;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.util.BytesRef;
import org.junit.jupiter.api.RepeatedTest;

/** Lucene's own segment of the same documents is the oracle. */
class HeapIndexTest {
    private static final String SCHEMA = "SCHEMA text TEXT tags TAG INDEXMISSING n NUMERIC place GEO"
            + " v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";
    private static final DocumentMapper MAPPER = new DocumentMapper(IndexDefinition.parse(
            "idx", Stream.of(SCHEMA.split(" ")).map(HeapIndexTest::bytes).toList()));
    private static final List<String> WORDS =
            List.of("the", "run", "running", "runs", "fox", "foxes", "a", "zebra", "quick");

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);

    @RepeatedTest(20)
    void aReaderHasWhatASegmentOfTheEarlierDocumentsHas() throws IOException, UnfitValueException {
        HeapIndex heap = new HeapIndex();
        try (IndexWriter writer = new IndexWriter(new ByteBuffersDirectory(), new IndexWriterConfig(null))) {
            int count = 1 + random.nextInt(random.nextBoolean() ? 3 : 40);
            for (int doc = 0; doc < count; doc++) {
                Content content = randomContent();
                writer.addDocument(fields(doc, content));
                assertThat(heap.add(fields(doc, content))).isEqualTo(doc);
            }
            LeafReader earlier = heap.reader();
            for (int doc = count; doc < count + 20; doc++) {
                heap.add(fields(doc, randomContent()));
            }
            try (DirectoryReader segments = DirectoryReader.open(writer)) {
                assertThat(describe(earlier))
                        .as("seed %d", seed)
                        .isEqualTo(describe(segments.leaves().getFirst().reader()));
            }
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static List<IndexableField> fields(int doc, Content content) throws UnfitValueException {
        byte[] key = bytes("key" + doc);
        return Objects.requireNonNull(
                MAPPER.map(DocumentId.of(doc * 0x9E37_79B9_7F4A_7C15L, key, 0, key.length), content, doc));
    }

    private Content randomContent() {
        ByteBuffer vector = ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN);
        Stream<Content.Value> values = Stream.of(
                new Content.Value(bytes("text"), randomWords(" ")),
                new Content.Value(bytes("tags"), randomWords(",")),
                new Content.Value(bytes("n"), bytes(Integer.toString(random.nextInt(-5, 5)))),
                new Content.Value(bytes("place"), bytes(random.nextInt(-170, 170) + "," + random.nextInt(-80, 80))),
                new Content.Value(
                        bytes("v"),
                        vector.putFloat(random.nextFloat())
                                .putFloat(random.nextFloat())
                                .array()));
        return new Content(
                values.filter(_ -> random.nextInt(3) > 0).toList(),
                random.nextLong(),
                random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(1, 10));
    }

    private byte[] randomWords(String separator) {
        return bytes(random.ints(random.nextInt(8), 0, WORDS.size())
                .mapToObj(WORDS::get)
                .collect(Collectors.joining(separator)));
    }

    /** All that a search can learn from a segment. */
    private static Set<String> describe(LeafReader reader) throws IOException {
        Set<String> facts = new TreeSet<>(List.of("documents " + reader.maxDoc()));
        for (FieldInfo info : reader.getFieldInfos()) {
            List<Object> found = new ArrayList<>();
            found.add(info.name + " " + info.getIndexOptions() + " " + info.getDocValuesType());
            describeTerms(reader.terms(info.name), found);
            describePoints(reader.getPointValues(info.name), found);
            describeColumns(reader, info.name, found);
            facts.add(found.toString());
        }
        return facts;
    }

    private static void describeTerms(Terms terms, List<Object> found) throws IOException {
        if (terms == null || terms.getDocCount() == 0) {
            return;
        }
        found.add(
                List.of(terms.getDocCount(), terms.getSumDocFreq(), terms.getSumTotalTermFreq(), terms.hasPositions()));
        TermsEnum all = terms.iterator();
        for (BytesRef term = all.next(); term != null; term = all.next()) {
            found.add(term + " in " + all.docFreq() + ", " + all.totalTermFreq() + " times");
            PostingsEnum postings = all.postings(null, PostingsEnum.POSITIONS);
            while (postings.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                found.add("doc " + postings.docID());
                for (int left = postings.freq(); left > 0; left--) {
                    found.add(postings.nextPosition());
                }
            }
        }
        for (String word : WORDS) {
            TermsEnum.SeekStatus status = all.seekCeil(new BytesRef(word));
            found.add(status == TermsEnum.SeekStatus.END ? status : status + " " + all.term());
        }
    }

    private static void describePoints(PointValues points, List<Object> found) throws IOException {
        if (points == null) {
            return;
        }
        HexFormat hex = HexFormat.of();
        Set<String> visited = new TreeSet<>();
        PointValues.IntersectVisitor visitor = new PointValues.IntersectVisitor() {
            @Override
            public void visit(int doc) {
                visited.add("doc " + doc);
            }

            @Override
            public void visit(int doc, byte[] point) {
                visited.add("doc " + doc + " at " + hex.formatHex(point));
            }

            @Override
            public PointValues.Relation compare(byte[] lowest, byte[] highest) {
                return PointValues.Relation.CELL_CROSSES_QUERY;
            }
        };
        points.intersect(visitor);
        points.getPointTree().visitDocIDs(visitor);
        found.add(List.of(points.size(), points.getDocCount(), visited));
        found.add(hex.formatHex(points.getMinPackedValue()) + " to " + hex.formatHex(points.getMaxPackedValue()));
    }

    private static void describeColumns(LeafReader reader, String name, List<Object> found) throws IOException {
        for (NumericDocValues number : Arrays.asList(reader.getNormValues(name), reader.getNumericDocValues(name))) {
            for (int doc = 0; number != null && doc < reader.maxDoc(); doc++) {
                found.add(number.advanceExact(doc) ? number.longValue() : "none");
            }
        }
        SortedNumericDocValues numbers = reader.getSortedNumericDocValues(name);
        while (numbers != null && numbers.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            found.add(List.of(numbers.docID(), numbers.docValueCount(), numbers.nextValue()));
        }
        BinaryDocValues bytes = reader.getBinaryDocValues(name);
        while (bytes != null && bytes.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            found.add(bytes.docID() + " " + bytes.binaryValue());
        }
        if (reader.getFloatVectorValues(name) instanceof FloatVectorValues vectors) {
            KnnVectorValues.DocIndexIterator each = vectors.iterator();
            while (each.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                found.add(each.docID() + " " + Arrays.toString(vectors.vectorValue(each.index())));
            }
        }
    }
}
