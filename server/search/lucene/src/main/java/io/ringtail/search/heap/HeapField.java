package io.ringtail.search.heap;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.analysis.tokenattributes.TermToBytesRefAttribute;
import org.apache.lucene.document.InvertableType;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.index.DocValuesSkipIndexType;
import org.apache.lucene.index.DocValuesType;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.FieldInvertState;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.IndexableFieldType;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.Version;
import org.jspecify.annotations.Nullable;

/** One field of all documents of a {@link HeapIndex}. One thread adds documents, and any may read the earlier ones. */
final class HeapField {

    /** What one document has in a field. It is not changed once the document is added. */
    static final class Values {
        /** Of a column, from the lowest to the highest. */
        long[] numbers = {};

        BytesRef bytes = NO_BYTES;
        List<byte[]> points = List.of();
        float[] vector = {};
        int distinctTerms;
        int termCount;
        long norm;
    }

    /** A document that has a term, and before it the earlier ones. There are no positions in a field of tags. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Posting(int doc, int[] positions, @Nullable Posting earlier) {
        int frequency() {
            return Math.max(1, positions.length);
        }
    }

    private static final BytesRef NO_BYTES = new BytesRef();

    // Estimates of the objects around the values.
    private static final int VALUES_BYTES = 128;
    private static final int PART_BYTES = 48;
    private static final int POSTING_BYTES = 128;

    private final FieldInfo info;
    private final NavigableMap<BytesRef, Posting> postings = new ConcurrentSkipListMap<>();
    private volatile @Nullable Values[] documents = {};

    /** @param parts of the first document. Lucene demands that all documents use a field alike */
    HeapField(int number, List<IndexableField> parts) {
        IndexableFieldType first = parts.getFirst().fieldType();
        IndexableFieldType indexed = first;
        DocValuesType column = DocValuesType.NONE;
        for (IndexableField part : parts) {
            IndexableFieldType type = part.fieldType();
            indexed = type.indexOptions() == IndexOptions.NONE ? indexed : type;
            column = type.docValuesType() == DocValuesType.NONE ? column : type.docValuesType();
        }
        info = new FieldInfo(
                parts.getFirst().name(),
                number,
                /* storeTermVector= */ false,
                indexed.omitNorms(),
                /* storePayloads= */ false,
                indexed.indexOptions(),
                column,
                DocValuesSkipIndexType.NONE,
                /* dvGen= */ -1,
                Map.of(),
                first.pointDimensionCount(),
                first.pointIndexDimensionCount(),
                first.pointNumBytes(),
                first.vectorDimension(),
                first.vectorEncoding(),
                first.vectorSimilarityFunction(),
                /* softDeletesField= */ false,
                /* isParentField= */ false);
    }

    FieldInfo info() {
        return info;
    }

    /** The latest posting of each term. */
    NavigableMap<BytesRef, Posting> postings() {
        return postings;
    }

    /** Null if the document lacks the field. */
    @Nullable
    Values of(int doc) {
        @Nullable Values[] known = documents;
        return doc < known.length ? known[doc] : null;
    }

    /** What the first documents have, without those that lack the field. */
    List<Values> ofFirst(int documentCount) {
        List<Values> all = new ArrayList<>();
        for (int doc = 0; doc < documentCount; doc++) {
            if (of(doc) instanceof Values values) {
                all.add(values);
            }
        }
        return all;
    }

    /** Returns by how many bytes the field has grown. */
    long add(int doc, List<IndexableField> parts) throws IOException {
        Values values = new Values();
        long bytes = VALUES_BYTES + (long) parts.size() * PART_BYTES;
        if (info.getIndexOptions() != IndexOptions.NONE) {
            bytes += invert(doc, parts, values);
        }
        List<IndexableField> ofColumn = parts.stream()
                .filter(part -> part.fieldType().docValuesType() != DocValuesType.NONE)
                .toList();
        if (info.getDocValuesType() == DocValuesType.BINARY) {
            values.bytes = BytesRef.deepCopyOf(ofColumn.getFirst().binaryValue());
        } else if (!ofColumn.isEmpty()) {
            values.numbers = new long[ofColumn.size()];
            Arrays.setAll(values.numbers, i -> ofColumn.get(i).numericValue().longValue());
            Arrays.sort(values.numbers);
        }
        if (info.getPointDimensionCount() > 0) {
            values.points = parts.stream()
                    .map(part -> BytesRef.deepCopyOf(part.binaryValue()).bytes)
                    .toList();
        }
        if (parts.getFirst() instanceof KnnFloatVectorField vector) {
            values.vector = vector.vectorValue();
        }
        @Nullable Values[] known = documents;
        @Nullable Values[] room = doc < known.length ? known : Arrays.copyOf(known, 2 * doc + 1);
        room[doc] = values;
        documents = room;
        return bytes + values.bytes.length + (long) values.vector.length * Float.BYTES;
    }

    private long invert(int doc, List<IndexableField> parts, Values values) throws IOException {
        Map<BytesRef, List<Integer>> positions = new HashMap<>();
        FieldInvertState state = new FieldInvertState(Version.LATEST.major, info.name, info.getIndexOptions());
        for (IndexableField part : parts) {
            if (part.fieldType().indexOptions() == IndexOptions.NONE) {
                continue;
            }
            if (part.invertableType() == InvertableType.BINARY) {
                positions.put(BytesRef.deepCopyOf(part.binaryValue()), new ArrayList<>());
            } else {
                readTokens(part, positions, state);
            }
        }
        long bytes = 0;
        for (Map.Entry<BytesRef, List<Integer>> term : positions.entrySet()) {
            Posting posting = new Posting(
                    doc, term.getValue().stream().mapToInt(Integer::intValue).toArray(), postings.get(term.getKey()));
            postings.put(term.getKey(), posting);
            values.termCount += posting.frequency();
            bytes += POSTING_BYTES + term.getKey().length + (long) posting.positions.length * Integer.BYTES;
        }
        values.distinctTerms = positions.size();
        values.norm = state.getLength() == 0
                ? 0
                : IndexSearcher.getDefaultSimilarity().computeNorm(state);
        return bytes;
    }

    /** A document has one stream in a field. */
    private static void readTokens(IndexableField text, Map<BytesRef, List<Integer>> positions, FieldInvertState state)
            throws IOException {
        try (TokenStream tokens = text.tokenStream(null, null)) {
            TermToBytesRefAttribute term = tokens.getAttribute(TermToBytesRefAttribute.class);
            PositionIncrementAttribute increment = tokens.addAttribute(PositionIncrementAttribute.class);
            tokens.reset();
            int position = -1;
            while (tokens.incrementToken()) {
                position += increment.getPositionIncrement();
                state.setLength(state.getLength() + 1);
                state.setNumOverlap(state.getNumOverlap() + (increment.getPositionIncrement() == 0 ? 1 : 0));
                positions
                        .computeIfAbsent(BytesRef.deepCopyOf(term.getBytesRef()), _ -> new ArrayList<>())
                        .add(position);
            }
            tokens.end();
        }
    }
}
