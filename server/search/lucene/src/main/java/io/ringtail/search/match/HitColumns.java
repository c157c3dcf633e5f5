package io.ringtail.search.match;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.Selection;
import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.document.DocumentMapper;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.query.Scoring;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.IndexSettings;
import io.ringtail.search.schema.SchemaField;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.NumericUtils;
import org.apache.lucene.util.VectorUtil;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a hit consists of, and the values of fields, from Lucene's columns. Columns only move forward, so it is
 * fastest if documents come in increasing order. Confined to the thread that runs the request.
 */
public final class HitColumns {
    /** The values by which a field sorts. They are either numbers or texts. */
    private record SortColumn(
            @Nullable NumericDocValues numbers, @Nullable BinaryDocValues texts, NumericDocValues differences) {

        Datum value(int doc) throws IOException {
            if (numbers != null && numbers.advanceExact(doc)) {
                return Datum.of(NumericUtils.sortableLongToDouble(numbers.longValue()));
            }
            return texts != null && texts.advanceExact(doc)
                    ? Datum.of(BytesRef.deepCopyOf(texts.binaryValue()).bytes)
                    : Datum.Absent.MISSING;
        }
    }

    private final IndexReader reader;
    private final MatchRequest request;
    private final Scope scope;
    private final boolean sortsByAge;
    private final boolean isDescending;

    // Of the segment of the last document. A sort column is opened when it is needed.
    private final @Nullable SortColumn[] sortColumns;
    private NumericDocValues written = DocValues.emptyNumeric();
    private NumericDocValues scores = DocValues.emptyNumeric();
    private BinaryDocValues ids = DocValues.emptyBinary();
    private int segmentStart;
    private int segmentEnd;
    private int lastDoc;

    HitColumns(IndexReader reader, MatchRequest request, Scope scope) {
        this.reader = reader;
        this.request = request;
        this.scope = scope;
        sortColumns = new SortColumn[request.definition().fields().size()];
        sortsByAge = request.order() instanceof HitOrder.ByScore && request.hasEqualScores();
        isDescending = request.order().isDescending();
    }

    /** Returns the number that a document of the reader has in its segment. */
    private int moveTo(int doc) throws IOException {
        boolean isAhead = doc >= lastDoc && doc < segmentEnd;
        lastDoc = doc;
        if (!isAhead) {
            LeafReader columns = segment().reader();
            segmentStart = segment().docBase;
            segmentEnd = segmentStart + columns.maxDoc();
            written = DocValues.getNumeric(columns, DocumentLayout.WRITTEN);
            scores = DocValues.getNumeric(columns, DocumentLayout.SCORE);
            ids = DocValues.getBinary(columns, DocumentLayout.ID);
            Arrays.fill(sortColumns, null);
        }
        return doc - segmentStart;
    }

    private LeafReaderContext segment() {
        return reader.leaves().get(ReaderUtil.subIndex(lastDoc, reader.leaves()));
    }

    private SortColumn sortColumn(SchemaField field) throws IOException {
        SortColumn column = sortColumns[field.index()];
        if (column == null) {
            LeafReader columns = segment().reader();
            column = new SortColumn(
                    columns.getNumericDocValues(DocumentLayout.sortColumnOf(field)),
                    columns.getBinaryDocValues(DocumentLayout.sortColumnOf(field)),
                    DocValues.getNumeric(columns, DocumentLayout.differenceColumnOf(field)));
            sortColumns[field.index()] = column;
        }
        return column;
    }

    /** The value of a field, which may be missing. Null if only the key can tell. */
    public @Nullable Datum value(Hit hit, @Nullable SchemaField field, boolean isFolded) throws IOException {
        if (field == null || field.index() >= scope.completeFields() || field.type() instanceof SchemaField.Vector) {
            return null;
        }
        int doc = moveTo(hit.doc());
        SortColumn column = sortColumn(field);
        boolean differs = column.differences.advanceExact(doc)
                && !(isFolded && column.differences.longValue() == DocumentLayout.DIFFERS_IN_CASE);
        return differs ? null : column.value(doc);
    }

    /**
     * Gives each match a number that is cheap to get and agrees with the order: a hit with a higher rank comes earlier.
     * Among equal ranks only the hits themselves can tell.
     */
    void rank(int docBase, MatchBatches batch, long[] ranks) throws IOException {
        int size = batch.size();
        moveTo(docBase + batch.docs()[0]);
        if (request.order() instanceof HitOrder.ByField by
                && sortColumn(by.field()).numbers instanceof NumericDocValues numbers) {
            // A document without the number gets the lowest rank.
            numbers.longValues(size, batch.docs(), ranks, directed(Long.MIN_VALUE));
            for (int i = 0; i < size; i++) {
                ranks[i] = directed(ranks[i]);
            }
        } else if (sortsByAge) {
            written.longValues(size, batch.docs(), ranks, 0);
            for (int i = 0; i < size; i++) {
                ranks[i] = ~(ranks[i] ^ Long.MIN_VALUE);
            }
        } else {
            for (int i = 0; i < size; i++) {
                ranks[i] = rankBySortValue(batch.docs()[i], batch.relevance(i));
            }
        }
    }

    private long rankBySortValue(int doc, float relevance) throws IOException {
        return switch (sortValue(doc, score(doc, relevance), Double.NaN)) {
            case Datum.Numeric number -> directed(NumericUtils.doubleToSortableLong(number.value() + 0.0));
            case Datum.Text text ->
                directed(
                        ByteBuffer.wrap(Arrays.copyOf(text.bytes(), Long.BYTES)).getLong() ^ Long.MIN_VALUE);
            case Datum.Absent _, Datum.Items _ -> Long.MIN_VALUE;
        };
    }

    /** @param distance of the KNN clause, or NaN if the query has none */
    Hit hit(int docOfReader, float relevance, double distance) throws IOException {
        int doc = moveTo(docOfReader);
        double score = score(doc, relevance);
        long writtenHlc = written.advanceExact(doc) ? written.longValue() : 0;
        return new Hit(docOfReader, id(doc), writtenHlc, score, distance, sortValue(doc, score, distance));
    }

    private byte[] id(int doc) throws IOException {
        if (!ids.advanceExact(doc)) {
            throw new CorruptIndexException("document " + (segmentStart + doc) + " has no id", reader.toString());
        }
        return BytesRef.deepCopyOf(ids.binaryValue()).bytes;
    }

    /** NaN if the document has no vector, or one beyond the radius. */
    static double distance(ParsedQuery.Distance wanted, IndexReader reader, int doc) throws IOException {
        double distance = DocumentLayout.vectorsOf(wanted.field())
                .distance(wanted.center(), reader, doc)
                .orElse(Double.NaN);
        return distance <= wanted.radius() ? distance : Double.NaN;
    }

    private long directed(long ascending) {
        return isDescending ? ascending : ~ascending;
    }

    private double score(int doc, float relevance) throws IOException {
        Scoring scoring = request.query().options().scoring();
        if (scoring == Scoring.HAMMING && request.needsScores()) {
            return hammingScore(doc);
        }
        double score = relevance
                * (scores.advanceExact(doc)
                        ? Double.longBitsToDouble(scores.longValue())
                        : request.definition().settings().score());
        return scoring == Scoring.BM25_TANH ? StrictMath.tanh(score / 4) : score;
    }

    /** Payloads are not indexed, so this reads the key. */
    private double hammingScore(int doc) throws IOException {
        scope.allowance().checkTime();
        IndexDefinition definition = request.definition();
        byte[] wanted = request.query().options().payload();
        if (definition.identifier(IndexSettings.SpecialField.PAYLOAD_FIELD) instanceof String name
                && scope.contents().read(id(doc), Selection.of(definition.isOnJson(), List.of(name)))
                        instanceof Content key
                && new DocumentMapper(definition).datum(key.byName(), name) instanceof Datum.Text(byte[] payload)
                && payload.length == wanted.length) {
            return 1 / (1.0 + VectorUtil.xorBitCount(payload, wanted));
        }
        return 0;
    }

    private Datum sortValue(int doc, double score, double knnDistance) throws IOException {
        return switch (request.order()) {
            case HitOrder.ByScore _ -> Datum.of(score);
            case HitOrder.ByField by -> sortColumn(by.field()).value(doc);
            case HitOrder.ByDistance(int index, boolean _) -> {
                double distance = index == 0 && !Double.isNaN(knnDistance)
                        ? knnDistance
                        : distance(request.query().distances().get(index), reader, segmentStart + doc);
                yield Double.isNaN(distance) ? Datum.Absent.MISSING : Datum.of(distance);
            }
        };
    }
}
