package io.ringtail.search.match;

import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.SchemaField;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of fields from their sort columns, so that an aggregation need not read the keys. It is fastest if
 * documents come in increasing order. Confined to the thread that runs the request.
 */
public final class FieldColumns {
    private record Open(NumericDocValues differences, NumericDocValues numbers, BinaryDocValues texts) {}

    private final IndexReader reader;
    private final IndexDefinition definition;
    private final int completeFields;
    private final Map<String, Open> open = new HashMap<>();
    private int segmentIndex;
    private int segmentStart;
    private int segmentEnd;
    private int doc;

    /** @param completeFields so many fields at the start of the schema are in all documents */
    public FieldColumns(IndexReader reader, IndexDefinition definition, int completeFields) {
        this.reader = reader;
        this.definition = definition;
        this.completeFields = completeFields;
    }

    public void moveTo(Hit hit) {
        if (hit.doc() < segmentStart + doc || hit.doc() >= segmentEnd) {
            segmentIndex = ReaderUtil.subIndex(hit.doc(), reader.leaves());
            LeafReaderContext segment = reader.leaves().get(segmentIndex);
            segmentStart = segment.docBase;
            segmentEnd = segmentStart + segment.reader().maxDoc();
            open.clear();
        }
        doc = hit.doc() - segmentStart;
    }

    /** The value of a field, which may be missing. Null if only the key can tell. */
    public @Nullable Datum value(String name, boolean isFolded) {
        try {
            Open columns = open.get(name) instanceof Open known ? known : open(name);
            if (columns == null
                    || (columns.differences.advanceExact(doc)
                            && !(isFolded && columns.differences.longValue() == DocumentLayout.DIFFERS_IN_CASE))) {
                return null;
            }
            if (columns.numbers.advanceExact(doc)) {
                return Datum.of(NumericUtils.sortableLongToDouble(columns.numbers.longValue()));
            }
            return columns.texts.advanceExact(doc)
                    ? Datum.of(BytesRef.deepCopyOf(columns.texts.binaryValue()).bytes)
                    : Datum.Absent.MISSING;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private @Nullable Open open(String name) throws IOException {
        SchemaField field = definition.field(name);
        if (field == null || field.index() >= completeFields || field.type() instanceof SchemaField.Vector) {
            return null;
        }
        LeafReader segment = reader.leaves().get(segmentIndex).reader();
        String column = DocumentLayout.sortColumnOf(field);
        boolean isNumeric = field.type() instanceof SchemaField.Numeric;
        Open columns = new Open(
                DocValues.getNumeric(segment, DocumentLayout.differenceColumnOf(field)),
                isNumeric ? DocValues.getNumeric(segment, column) : DocValues.emptyNumeric(),
                isNumeric ? DocValues.emptyBinary() : DocValues.getBinary(segment, column));
        open.put(name, columns);
        return columns;
    }
}
