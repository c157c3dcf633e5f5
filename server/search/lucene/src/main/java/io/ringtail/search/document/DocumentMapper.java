package io.ringtail.search.document;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.content.Selection;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.expression.JsonMatches;
import io.ringtail.search.schema.Coordinates;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.IndexSettings;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.LowerCase;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.DoubleField;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.LatLonPoint;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;

/**
 * Turns the content of a key into the fields of a Lucene document, as {@link DocumentLayout} describes them. It checks
 * all values first, so that Lucene never refuses a document. Immutable.
 */
public record DocumentMapper(IndexDefinition definition) {
    /** Of the indexed values of one key. Lucene holds all their terms on the heap at once. */
    static final int VALUE_BYTES_MAX = 8 << 20;

    /** Of all fields of one key together. It also keeps the positions of words within an int. */
    static final int VALUES_MAX = 250_000;

    /** Only so much of a text decides its place in a sorted result. */
    private static final int SORTABLE_BYTES_MAX = 4096;

    /** The same for a field that does not say SORTABLE, and is rarely sorted by. */
    private static final int UNSORTABLE_BYTES_MAX = 256;

    /** Two contents with the same fingerprint have the same document, but for their times. */
    public long fingerprint(Content content) {
        Map<String, byte[]> values = content.byName();
        Selection indexed = definition.indexed();
        // A field that FT.ALTER adds may read a value that is indexed already.
        long fingerprint =
                Fingerprint.add(definition.fields().size(), indexed.isWhole() ? values.get(Selection.ROOT_PATH) : null);
        for (String name : indexed.names()) {
            fingerprint = Fingerprint.add(fingerprint, values.get(name));
        }
        return fingerprint;
    }

    /** See {@link DocumentLayout#PRESENT}. */
    public long present(Content content) {
        Map<String, byte[]> values = content.byName();
        List<String> names = definition.indexed().names();
        long bits = 0;
        long rest = 0;
        for (int i = 0; i < names.size(); i++) {
            if (!values.containsKey(names.get(i))) {
                continue;
            }
            if (i < Integer.SIZE) {
                bits |= 1L << i;
            } else {
                rest = Fingerprint.add(rest, names.get(i).getBytes(StandardCharsets.UTF_8));
            }
        }
        return rest << Integer.SIZE | bits;
    }

    /** Whether a content may lack a value that an earlier document of its key has. */
    public boolean mayHaveLost(long presentBefore, Content content) {
        long now = present(content);
        return (presentBefore & ~now) != 0 || presentBefore >>> Integer.SIZE != now >>> Integer.SIZE;
    }

    /** The fields of the document, which may be indexed once. Null if the FILTER of the index leaves the key out. */
    public @Nullable List<IndexableField> map(byte[] id, Content content, long fingerprint) throws UnfitValueException {
        Map<String, byte[]> values = content.byName();
        if (!passesFilter(id, values)) {
            return null;
        }
        if (id.length > IndexWriter.MAX_TERM_LENGTH) {
            throw new UnfitValueException(
                    "The key has more than " + (IndexWriter.MAX_TERM_LENGTH - Long.BYTES) + " bytes");
        }
        List<IndexableField> fields = new ArrayList<>();
        fields.add(new StringField(DocumentLayout.ID, new BytesRef(id), Field.Store.NO));
        fields.add(new BinaryDocValuesField(DocumentLayout.ID, new BytesRef(id)));
        fields.add(new NumericDocValuesField(DocumentLayout.WRITTEN, content.writtenHlc()));
        fields.add(new NumericDocValuesField(DocumentLayout.FINGERPRINT, fingerprint));
        fields.add(new NumericDocValuesField(DocumentLayout.PRESENT, present(content)));
        if (content.expiryMillis() != Long.MAX_VALUE) {
            BytesRef term = DocumentLayout.expiryTerm(content.expiryMillis());
            fields.add(new StringField(DocumentLayout.EXPIRY, term, Field.Store.NO));
            fields.add(new NumericDocValuesField(DocumentLayout.EXPIRY, content.expiryMillis()));
        }
        double score = datum(values, definition.identifier(IndexSettings.SpecialField.SCORE_FIELD))
                .toNumber();
        if (Double.isFinite(score)) {
            fields.add(new NumericDocValuesField(DocumentLayout.SCORE, Double.doubleToLongBits(score)));
        }
        addSchemaFields(values, fields);
        return fields;
    }

    private boolean passesFilter(byte[] id, Map<String, byte[]> values) {
        IndexSettings.Filter filter = definition.settings().filter();
        if (filter == null) {
            return true;
        }
        List<Datum> properties = new ArrayList<>();
        for (String property : filter.condition().properties()) {
            Datum value = datum(values, definition.identifier(property));
            SchemaField field = definition.field(property);
            boolean isNumber =
                    field != null && field.type() instanceof SchemaField.Numeric && !Double.isNaN(value.toNumber());
            properties.add(isNumber ? Datum.of(value.toNumber()) : value);
        }
        return filter.condition().accepts(DocumentId.key(id), properties);
    }

    public Datum datum(Map<String, byte[]> values, @Nullable String identifier) {
        byte[] value = identifier == null ? null : values.get(identifier);
        if (value == null) {
            return Datum.Absent.MISSING;
        }
        return definition.isOnJson() ? JsonMatches.first(value) : Datum.of(value);
    }

    /** A language that has no stemmer here counts as none. */
    public Language language(Map<String, byte[]> values) {
        Datum value = datum(values, definition.identifier(IndexSettings.SpecialField.LANGUAGE_FIELD));
        Language named = value instanceof Datum.Text(byte[] name)
                ? Language.find(new String(name, StandardCharsets.UTF_8))
                : null;
        return named == null ? definition.settings().language() : named;
    }

    private void addSchemaFields(Map<String, byte[]> values, List<IndexableField> fields) throws UnfitValueException {
        WordStream.DocumentText text = new WordStream.DocumentText(definition.stopWords(), language(values));
        long bytes = 0;
        long count = 0;
        for (SchemaField field : definition.fields()) {
            byte[] value = values.get(field.identifier());
            bytes += value == null ? 0 : value.length;
            if (bytes > VALUE_BYTES_MAX) {
                throw new UnfitValueException("The indexed values have more than " + VALUE_BYTES_MAX + " bytes");
            }
            int added = value == null ? 0 : addValue(field, value, text, fields);
            if (added == 0 && field.has(SchemaField.Flag.INDEXMISSING)) {
                fields.add(new StringField(
                        DocumentLayout.MISSING,
                        DocumentLayout.missingTerm(field).bytes(),
                        Field.Store.NO));
            }
            count += added;
            if (Math.max(count, fields.size()) > VALUES_MAX) {
                throw new UnfitValueException("The key has more than " + VALUES_MAX + " indexed values");
            }
        }
    }

    /** Returns the count of values that the field has. */
    private int addValue(SchemaField field, byte[] value, WordStream.DocumentText text, List<IndexableField> fields)
            throws UnfitValueException {
        if (field.type() instanceof SchemaField.Vector) {
            List<float[]> vectors = definition.isOnJson()
                    ? FieldValues.vectors(field, value)
                    : List.of(FieldValues.vector(field, value));
            fields.addAll(DocumentLayout.vectorsOf(field).indexable(vectors));
            return vectors.size();
        }
        List<byte[]> texts =
                definition.isOnJson() ? FieldValues.texts(field, FieldValues.scalars(field, value)) : List.of(value);
        IndexableField column = texts.isEmpty() ? null : sortColumn(field, texts.getFirst());
        long difference = difference(field, value, column == null ? null : column.binaryValue());
        if (difference != 0) {
            fields.add(new NumericDocValuesField(DocumentLayout.differenceColumnOf(field), difference));
        }
        if (column == null) {
            return 0;
        }
        fields.add(column);
        if (!field.has(SchemaField.Flag.NOINDEX)) {
            addSearchable(field, texts, text, fields);
        }
        return texts.size();
    }

    /** How the sort column differs from what an aggregation would read of the key; 0 if it does not. */
    private long difference(SchemaField field, byte[] value, @Nullable BytesRef sorted) {
        Datum stored = definition.isOnJson() ? JsonMatches.first(value) : Datum.of(value);
        if (field.type() instanceof SchemaField.Numeric
                && (!definition.isOnJson() || stored instanceof Datum.Numeric)) {
            return 0;
        }
        if (sorted == null || !(stored instanceof Datum.Text(byte[] text))) {
            return stored == Datum.Absent.MISSING ? 0 : DocumentLayout.DIFFERS_IN_CONTENT;
        }
        if (sorted.bytesEquals(new BytesRef(text))) {
            return 0;
        }
        return sorted.bytesEquals(new BytesRef(LowerCase.of(text)))
                ? DocumentLayout.DIFFERS_IN_CASE
                : DocumentLayout.DIFFERS_IN_CONTENT;
    }

    private static void addSearchable(
            SchemaField field, List<byte[]> texts, WordStream.DocumentText text, List<IndexableField> fields)
            throws UnfitValueException {
        String name = DocumentLayout.valuesOf(field);
        switch (field.type()) {
            case SchemaField.Text _ -> fields.add(new TextField(name, new WordStream(field, texts, text)));
            case SchemaField.Tag(int separator) -> {
                for (byte[] tag : FieldValues.tags(field, separator, texts)) {
                    fields.add(new StringField(name, DocumentLayout.term(tag), Field.Store.NO));
                }
            }
            case SchemaField.Numeric _ -> {
                for (byte[] number : texts) {
                    fields.add(new DoubleField(name, FieldValues.number(field, number), Field.Store.NO));
                }
            }
            case SchemaField.Geo _ -> {
                for (byte[] place : texts) {
                    Coordinates point = FieldValues.point(field, place);
                    fields.add(new LatLonPoint(name, point.latitude(), point.longitude()));
                }
            }
            case SchemaField.Vector _ -> throw new AssertionError("a vector has no text: " + field);
        }
    }

    private static IndexableField sortColumn(SchemaField field, byte[] value) throws UnfitValueException {
        String name = DocumentLayout.sortColumnOf(field);
        if (field.type() instanceof SchemaField.Numeric) {
            return new NumericDocValuesField(name, NumericUtils.doubleToSortableLong(FieldValues.number(field, value)));
        }
        byte[] folded = field.isFolded() ? LowerCase.of(value) : value;
        int sizeMax = field.has(SchemaField.Flag.SORTABLE) ? SORTABLE_BYTES_MAX : UNSORTABLE_BYTES_MAX;
        return new BinaryDocValuesField(name, new BytesRef(folded, 0, Math.min(folded.length, sizeMax)));
    }
}
