package io.ringtail.search.heap;

import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValuesType;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.FieldInfos;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.ParallelLeafReader;
import org.apache.lucene.index.PointValues;
import org.apache.lucene.index.SortedNumericDocValues;
import org.apache.lucene.index.Terms;
import org.jspecify.annotations.Nullable;

/**
 * The first documents of a {@link HeapIndex}, as a segment. A {@link ParallelLeafReader} of no readers is Lucene's
 * empty segment. It answers for all that these documents lack, such as deletions and caches. Safe for concurrent use.
 */
final class HeapReader extends ParallelLeafReader {

    private final Map<String, HeapField> fields;
    private final FieldInfos infos;
    private final int documentCount;

    /** @param fields each is in one of the documents */
    HeapReader(Map<String, HeapField> fields, FieldInfos infos, int documentCount) throws IOException {
        this.fields = fields;
        this.infos = infos;
        this.documentCount = documentCount;
    }

    /** Null if there is no such field, or it is not of that kind. */
    private <T> @Nullable T view(String name, Predicate<FieldInfo> isOfKind, Function<HeapField, T> view) {
        HeapField field = fields.get(name);
        return field != null && isOfKind.test(field.info()) ? view.apply(field) : null;
    }

    private <T> @Nullable T column(String name, Predicate<FieldInfo> isOfKind, Function<HeapColumn, T> view) {
        return view(name, isOfKind, field -> view.apply(new HeapColumn(field, documentCount)));
    }

    @Override
    public @Nullable Terms terms(String name) {
        return view(
                name,
                info -> info.getIndexOptions() != IndexOptions.NONE,
                field -> new HeapTerms(field, documentCount));
    }

    @Override
    public @Nullable PointValues getPointValues(String name) {
        return view(name, info -> info.getPointDimensionCount() > 0, field -> new HeapPoints(field, documentCount));
    }

    @Override
    public @Nullable NumericDocValues getNormValues(String name) {
        return column(name, FieldInfo::hasNorms, column -> column.asNumber(values -> new long[] {values.norm}));
    }

    @Override
    public @Nullable NumericDocValues getNumericDocValues(String name) {
        return column(
                name,
                info -> info.getDocValuesType() == DocValuesType.NUMERIC,
                column -> column.asNumber(values -> values.numbers));
    }

    @Override
    public @Nullable SortedNumericDocValues getSortedNumericDocValues(String name) {
        return column(
                name,
                info -> info.getDocValuesType() == DocValuesType.SORTED_NUMERIC,
                column -> column.asNumbers(values -> values.numbers));
    }

    @Override
    public @Nullable BinaryDocValues getBinaryDocValues(String name) {
        return column(name, info -> info.getDocValuesType() == DocValuesType.BINARY, column -> column);
    }

    @Override
    public @Nullable FloatVectorValues getFloatVectorValues(String name) {
        return column(name, FieldInfo::hasVectorValues, HeapColumn::asVectors);
    }

    @Override
    public FieldInfos getFieldInfos() {
        return infos;
    }

    @Override
    public int numDocs() {
        return documentCount;
    }

    @Override
    public int maxDoc() {
        return documentCount;
    }
}
