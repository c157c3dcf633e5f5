package io.ringtail.search.match;

import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.query.Scoring;
import io.ringtail.search.schema.SchemaField;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a hit consists of from the columns of one segment. Lucene's columns only move forward, so each method must
 * be called with documents in increasing order. Confined to the thread that runs the request.
 */
final class HitColumns {
    /** The values by which a field sorts. They are either numbers or texts. */
    record SortColumn(
            @Nullable NumericDocValues numbers, @Nullable BinaryDocValues texts) {
        static SortColumn of(LeafReader segment, SchemaField field) throws IOException {
            String name = DocumentLayout.sortColumnOf(field);
            return new SortColumn(segment.getNumericDocValues(name), segment.getBinaryDocValues(name));
        }

        Datum value(int doc) throws IOException {
            if (numbers != null && numbers.advanceExact(doc)) {
                return Datum.of(NumericUtils.sortableLongToDouble(numbers.longValue()));
            }
            return texts != null && texts.advanceExact(doc)
                    ? Datum.of(copy(texts.binaryValue()))
                    : Datum.Absent.MISSING;
        }
    }

    private final IndexReader reader;
    private final LeafReaderContext segment;
    private final MatchRequest request;
    private final NumericDocValues written;
    private final NumericDocValues scores;
    private final BinaryDocValues ids;
    private final SortColumn sorted;
    private final boolean sortsByAge;
    private final boolean isDescending;

    HitColumns(IndexReader reader, LeafReaderContext segment, MatchRequest request) throws IOException {
        this.reader = reader;
        this.segment = segment;
        this.request = request;
        LeafReader columns = segment.reader();
        written = DocValues.getNumeric(columns, DocumentLayout.WRITTEN);
        scores = DocValues.getNumeric(columns, DocumentLayout.SCORE);
        ids = DocValues.getBinary(columns, DocumentLayout.ID);
        sorted = request.order() instanceof HitOrder.ByField by
                ? SortColumn.of(columns, by.field())
                : new SortColumn(null, null);
        sortsByAge = request.order() instanceof HitOrder.ByScore && request.hasEqualScores();
        isDescending = request.order().isDescending();
    }

    /**
     * Gives each match a number that is cheap to get and agrees with the order: a hit with a higher rank comes earlier.
     * Among equal ranks only the hits themselves can tell.
     */
    void rank(MatchBatches batch, long[] ranks) throws IOException {
        int size = batch.size();
        if (sorted.numbers != null) {
            // A document without the number gets the lowest rank.
            sorted.numbers.longValues(size, batch.docs(), ranks, directed(Long.MIN_VALUE));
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
    Hit hit(int doc, float relevance, double distance) throws IOException {
        if (!ids.advanceExact(doc)) {
            throw new CorruptIndexException(
                    "document " + doc + " has no id", segment.reader().toString());
        }
        BytesRef id = ids.binaryValue();
        double score = score(doc, relevance);
        return new Hit(
                segment.docBase + doc, copy(id), writtenHlc(doc), score, distance, sortValue(doc, score, distance));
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

    private long writtenHlc(int doc) throws IOException {
        return written.advanceExact(doc) ? written.longValue() : 0;
    }

    private double score(int doc, float relevance) throws IOException {
        double score = relevance
                * (scores.advanceExact(doc)
                        ? Double.longBitsToDouble(scores.longValue())
                        : request.definition().settings().score());
        return request.query().options().scoring() == Scoring.BM25_TANH ? StrictMath.tanh(score / 4) : score;
    }

    private Datum sortValue(int doc, double score, double knnDistance) throws IOException {
        return switch (request.order()) {
            case HitOrder.ByScore _ -> Datum.of(score);
            case HitOrder.ByField _ -> sorted.value(doc);
            case HitOrder.ByDistance(int index, boolean _) -> {
                double distance = index == 0 && !Double.isNaN(knnDistance)
                        ? knnDistance
                        : distance(request.query().distances().get(index), reader, segment.docBase + doc);
                yield Double.isNaN(distance) ? Datum.Absent.MISSING : Datum.of(distance);
            }
        };
    }

    private static byte[] copy(BytesRef value) {
        return Arrays.copyOfRange(value.bytes, value.offset, value.offset + value.length);
    }
}
