package io.ringtail.search.aggregate;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.expression.NumberSpelling;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The names of the columns of a result. It writes a row as a map of names and values. Immutable. */
final class RowLayout {
    private final Map<String, Integer> columns;
    private final Datum[] names;

    /** The column of {@code LOAD *} over hashes, or -1. */
    private final int allFieldsColumn;

    RowLayout(Map<String, Integer> columns, int width, int allFieldsColumn) {
        this.columns = new HashMap<>(columns);
        this.allFieldsColumn = allFieldsColumn;
        names = AggregateRow.missing(width);
        columns.forEach((name, column) -> names[column] = Datum.of(name.getBytes(StandardCharsets.UTF_8)));
    }

    void write(AggregateRow row, ReplyWriter reply) {
        List<Datum> namesAndValues = new ArrayList<>(2 * names.length);
        for (int column = 0; column < names.length; column++) {
            Datum value = row.get(column);
            if (column == allFieldsColumn) {
                addFields(value.spread(), namesAndValues);
            } else if (value != Datum.Absent.MISSING) {
                namesAndValues.add(names[column]);
                namesAndValues.add(value);
            }
        }
        reply.mapHeader(namesAndValues.size() / 2);
        namesAndValues.forEach(value -> write(value, reply));
    }

    /** A column hides the field of the same name, so that no name occurs twice. */
    private void addFields(List<Datum> fields, List<Datum> namesAndValues) {
        for (int i = 0; i + 1 < fields.size(); i += 2) {
            if (fields.get(i) instanceof Datum.Text(byte[] name)
                    && !columns.containsKey(new String(name, StandardCharsets.UTF_8))) {
                namesAndValues.add(fields.get(i));
                namesAndValues.add(fields.get(i + 1));
            }
        }
    }

    /** Numbers are strings in both protocols. */
    private static void write(Datum value, ReplyWriter reply) {
        switch (value) {
            case Datum.Absent _ -> reply.nullBulk();
            case Datum.Numeric number -> reply.bulk(NumberSpelling.format(number.value()));
            case Datum.Text text -> reply.bulk(text.bytes());
            case Datum.Items items -> {
                reply.arrayHeader(items.elements().size());
                items.elements().forEach(element -> write(element, reply));
            }
        }
    }
}
