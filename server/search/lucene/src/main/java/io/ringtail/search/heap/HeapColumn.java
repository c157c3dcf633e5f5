package io.ringtail.search.heap;

import io.ringtail.search.heap.HeapField.Values;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.SortedNumericDocValues;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.SortField;
import org.apache.lucene.search.SortedNumericSelector;
import org.apache.lucene.util.BytesRef;

/**
 * Goes once over the first documents of a {@link HeapIndex} that have a field, as a column of bytes. Lucene's other
 * kinds of columns are classes that share no code, so they are views of this one. Confined to one thread.
 */
final class HeapColumn extends BinaryDocValues {

    private final HeapField field;
    private final int documentCount;
    private int doc = -1;
    private int numbersRead;

    HeapColumn(HeapField field, int documentCount) {
        this.field = field;
        this.documentCount = documentCount;
    }

    @Override
    public BytesRef binaryValue() {
        return values().bytes;
    }

    @Override
    public int docID() {
        return doc;
    }

    @Override
    public long cost() {
        return documentCount;
    }

    @Override
    public int nextDoc() {
        return advance(doc + 1);
    }

    @Override
    public boolean advanceExact(int target) {
        doc = target;
        numbersRead = 0;
        return field.of(target) != null;
    }

    @Override
    public int advance(int target) {
        for (int next = target; next < documentCount; next++) {
            if (advanceExact(next)) {
                return doc;
            }
        }
        doc = DocIdSetIterator.NO_MORE_DOCS;
        return doc;
    }

    private Values values() {
        return Objects.requireNonNull(field.of(doc));
    }

    NumericDocValues asNumber(Function<Values, long[]> numbers) {
        return SortedNumericSelector.wrap(asNumbers(numbers), SortedNumericSelector.Type.MIN, SortField.Type.LONG);
    }

    SortedNumericDocValues asNumbers(Function<Values, long[]> numbers) {
        return new SortedNumericDocValues() {
            @Override
            public int docValueCount() {
                return numbers.apply(values()).length;
            }

            @Override
            public long nextValue() {
                return numbers.apply(values())[numbersRead++];
            }

            @Override
            public boolean advanceExact(int target) {
                return HeapColumn.this.advanceExact(target);
            }

            @Override
            public int docID() {
                return doc;
            }

            @Override
            public int nextDoc() {
                return advance(doc + 1);
            }

            @Override
            public int advance(int target) {
                return HeapColumn.this.advance(target);
            }

            @Override
            public long cost() {
                return documentCount;
            }
        };
    }

    FloatVectorValues asVectors() {
        int[] docs = IntStream.range(0, documentCount)
                .filter(each -> field.of(each) != null)
                .toArray();
        return new FloatVectorValues() {
            @Override
            public float[] vectorValue(int ordinal) {
                return Objects.requireNonNull(field.of(docs[ordinal])).vector;
            }

            @Override
            public int ordToDoc(int ordinal) {
                return docs[ordinal];
            }

            @Override
            public DocIndexIterator iterator() {
                return createSparseIterator();
            }

            @Override
            public int dimension() {
                return field.info().getVectorDimension();
            }

            @Override
            public int size() {
                return docs.length;
            }

            @Override
            public FloatVectorValues copy() {
                return this;
            }
        };
    }
}
