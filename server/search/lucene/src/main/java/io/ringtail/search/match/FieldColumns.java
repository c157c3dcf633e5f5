package io.ringtail.search.match;

import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.schema.SchemaField;
import java.io.IOException;
import java.util.Arrays;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of fields from their sort columns, so that an aggregation need not read the keys. It is fastest if
 * documents come in increasing order. Confined to the thread that runs the request.
 */
public final class FieldColumns {
    private record Open(NumericDocValues differences, HitColumns.SortColumn values) {}

    private final Matches matches;

    /** By the index of the field, once it was needed in this segment. */
    private final @Nullable Open[] open;

    private @Nullable LeafReaderContext segment;
    private int lastDoc;

    /** @param completeFields so many fields at the start of the schema are in all documents */
    public FieldColumns(Matches matches, int completeFields) {
        this.matches = matches;
        int fieldCount = matches.request.definition().fields().size();
        open = new Open[Math.min(completeFields, fieldCount)];
    }

    /** The value of a field, which may be missing. Null if only the key can tell. */
    public @Nullable Datum value(Hit hit, @Nullable SchemaField field, boolean isFolded) throws IOException {
        if (field == null || field.index() >= open.length || field.type() instanceof SchemaField.Vector) {
            return null;
        }
        if (segment == null
                || hit.doc() < lastDoc
                || hit.doc() - segment.docBase >= segment.reader().maxDoc()) {
            segment = matches.segmentOf(hit.doc());
            Arrays.fill(open, null);
        }
        lastDoc = hit.doc();
        Open columns = open[field.index()];
        if (columns == null) {
            columns = new Open(
                    DocValues.getNumeric(segment.reader(), DocumentLayout.differenceColumnOf(field)),
                    HitColumns.SortColumn.of(segment.reader(), field));
            open[field.index()] = columns;
        }
        int doc = hit.doc() - segment.docBase;
        boolean differs = columns.differences.advanceExact(doc)
                && !(isFolded && columns.differences.longValue() == DocumentLayout.DIFFERS_IN_CASE);
        return differs ? null : columns.values.value(doc);
    }
}
