package io.ringtail.search.heap;

import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.ByteVectorValues;
import org.apache.lucene.index.DocValuesSkipper;
import org.apache.lucene.index.DocValuesType;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.FieldInfos;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.LeafMetaData;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PointValues;
import org.apache.lucene.index.SortedDocValues;
import org.apache.lucene.index.SortedNumericDocValues;
import org.apache.lucene.index.SortedSetDocValues;
import org.apache.lucene.index.StoredFields;
import org.apache.lucene.index.TermVectors;
import org.apache.lucene.index.Terms;
import org.apache.lucene.search.AcceptDocs;
import org.apache.lucene.search.KnnCollector;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.Version;
import org.jspecify.annotations.Nullable;

/** The first documents of a {@link HeapIndex}, as a segment. Safe for concurrent use. */
final class HeapReader extends LeafReader {

    private final Map<String, HeapField> fields;
    private final FieldInfos infos;
    private final int documentCount;

    /** @param fields each is in one of the documents */
    HeapReader(Map<String, HeapField> fields, FieldInfos infos, int documentCount) {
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
        return column(name, info -> info.getDocValuesType() == DocValuesType.BINARY, HeapColumn::asBytes);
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

    @Override
    public LeafMetaData getMetaData() {
        return new LeafMetaData(Version.LATEST.major, Version.LATEST, null, false);
    }

    // ---- what these documents do not have

    @Override
    public @Nullable Bits getLiveDocs() {
        return null;
    }

    @Override
    public @Nullable CacheHelper getCoreCacheHelper() {
        return null;
    }

    @Override
    public @Nullable CacheHelper getReaderCacheHelper() {
        return null;
    }

    @Override
    public @Nullable SortedDocValues getSortedDocValues(String name) {
        return null;
    }

    @Override
    public @Nullable SortedSetDocValues getSortedSetDocValues(String name) {
        return null;
    }

    @Override
    public @Nullable DocValuesSkipper getDocValuesSkipper(String name) {
        return null;
    }

    @Override
    public @Nullable ByteVectorValues getByteVectorValues(String name) {
        return null;
    }

    @Override
    public TermVectors termVectors() {
        return TermVectors.EMPTY;
    }

    @Override
    public StoredFields storedFields() {
        throw new UnsupportedOperationException("documents store no contents");
    }

    @Override
    public void searchNearestVectors(String name, float[] target, KnnCollector nearest, AcceptDocs accepted) {
        throw new UnsupportedOperationException("there is no graph");
    }

    @Override
    public void searchNearestVectors(String name, byte[] target, KnnCollector nearest, AcceptDocs accepted) {
        throw new UnsupportedOperationException("there is no graph");
    }

    @Override
    public void checkIntegrity() {}

    @Override
    protected void doClose() {}
}
