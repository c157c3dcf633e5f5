package io.ringtail.search.aggregate;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.content.Selection;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.expression.JsonMatches;
import io.ringtail.search.match.Hit;
import io.ringtail.search.match.HitColumns;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.LowerCase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns a match of the query into the row that enters the pipeline. Immutable.
 *
 * <p>Values come from the index's columns for sorting. The key is read only for values outside the schema, JSON arrays,
 * texts that the column cuts off, and capitals that it has folded.
 *
 * @param origins by column; null for a column that begins without a value
 * @param selection what must be read of a key
 */
public record RowLoader(boolean isOnJson, List<@Nullable ColumnOrigin> origins, Selection selection) {
    static RowLoader of(boolean isOnJson, Map<Integer, ColumnOrigin> origins) {
        @Nullable
        ColumnOrigin[] byColumn = new ColumnOrigin[origins.isEmpty() ? 0 : Collections.max(origins.keySet()) + 1];
        List<String> identifiers = new ArrayList<>();
        origins.forEach((column, origin) -> {
            byColumn[column] = origin;
            if (origin instanceof ColumnOrigin.Stored stored) {
                identifiers.add(stored.identifier());
            }
        });
        boolean hasAllFields = origins.containsValue(ColumnOrigin.Builtin.ALL_FIELDS);
        Selection selection = hasAllFields ? new Selection(true, List.of()) : Selection.of(isOnJson, identifiers);
        return new RowLoader(isOnJson, Arrays.asList(byColumn), selection);
    }

    public boolean needsScores() {
        return origins.contains(ColumnOrigin.Builtin.SCORE);
    }

    AggregateRow load(Hit hit, double[] distances, Content content) {
        Map<String, byte[]> stored = content.byName();
        Datum[] values = new Datum[origins.size()];
        Arrays.setAll(values, column -> switch (origins.get(column)) {
            case ColumnOrigin.Builtin.ALL_FIELDS -> namesAndValues(content.values());
            case ColumnOrigin.Stored field -> convert(stored.get(field.identifier()), field);
            case null, default -> ofMatch(origins.get(column), hit, distances);
        });
        return new AggregateRow(hit.writtenHlc(), hit.id(), values);
    }

    /** Loads some columns without the key, and leaves the others missing. Null if the index lacks one of them. */
    @Nullable
    AggregateRow loadIndexed(Hit hit, double[] distances, HitColumns indexed, IntPredicate isWanted)
            throws IOException {
        Datum[] values = new Datum[origins.size()];
        for (int column = 0; column < values.length; column++) {
            ColumnOrigin origin = isWanted.test(column) ? origins.get(column) : null;
            Datum value = origin instanceof ColumnOrigin.Stored stored
                    ? indexed.value(hit, stored.field(), stored.isFolded())
                    : ofMatch(origin, hit, distances);
            if (value == null || origin == ColumnOrigin.Builtin.ALL_FIELDS) {
                return null;
            }
            values[column] = value;
        }
        return new AggregateRow(hit.writtenHlc(), hit.id(), values);
    }

    private static Datum ofMatch(@Nullable ColumnOrigin origin, Hit hit, double[] distances) {
        if (origin instanceof ColumnOrigin.Distance(int index) && !Double.isNaN(distances[index])) {
            return Datum.of(distances[index]);
        }
        if (origin == ColumnOrigin.Builtin.KEY) {
            return Datum.of(DocumentId.key(hit.id()));
        }
        return origin == ColumnOrigin.Builtin.SCORE ? Datum.of(hit.score()) : Datum.Absent.MISSING;
    }

    /** Only the text of a hash is folded, or read as a number. */
    private Datum convert(byte @Nullable [] bytes, ColumnOrigin.Stored origin) {
        if (bytes == null || isOnJson) {
            return bytes == null ? Datum.Absent.MISSING : JsonMatches.first(bytes);
        }
        Datum text = Datum.of(origin.isFolded() ? LowerCase.of(bytes) : bytes);
        boolean isNumeric = origin.field() instanceof SchemaField field && field.type() instanceof SchemaField.Numeric;
        double number = isNumeric ? text.toNumber() : Double.NaN;
        return Double.isNaN(number) ? text : Datum.of(number);
    }

    private static Datum namesAndValues(List<Content.Value> fields) {
        List<Datum> elements = new ArrayList<>(2 * fields.size());
        for (Content.Value field : fields) {
            elements.add(Datum.of(field.name()));
            elements.add(Datum.of(field.bytes()));
        }
        return new Datum.Items(elements);
    }
}
