package io.ringtail.search.aggregate;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.content.Selection;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.expression.JsonMatches;
import io.ringtail.search.text.LowerCase;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Turns a match of the query into the row that enters the pipeline. Immutable. */
final class RowLoader {
    private final boolean isOnJson;
    private final Map<Integer, ColumnOrigin> origins;

    /** The same by column. */
    private final @Nullable ColumnOrigin[] byColumn;

    private final List<String> paths;
    private final int width;
    private final Selection selection;

    /** The selected fields or paths. */
    private final Set<String> identifiers = new LinkedHashSet<>();

    RowLoader(boolean isOnJson, Map<Integer, ColumnOrigin> origins, List<String> paths) {
        this.isOnJson = isOnJson;
        this.origins = Map.copyOf(origins);
        this.paths = paths;
        width = origins.isEmpty() ? 0 : Collections.max(origins.keySet()) + 1;
        byColumn = new ColumnOrigin[width];
        origins.forEach((column, origin) -> byColumn[column] = origin);
        for (ColumnOrigin origin : origins.values()) {
            if (origin instanceof ColumnOrigin.Stored stored) {
                identifiers.add(stored.identifier());
            }
        }
        boolean isWhole = isOnJson ? identifiers.contains("$") : origins.containsValue(ColumnOrigin.Builtin.ALL_FIELDS);
        selection = new Selection(
                isWhole,
                identifiers.stream()
                        .filter(name -> !isWhole || (isOnJson && !name.equals("$")))
                        .toList());
    }

    Selection selection() {
        return selection;
    }

    List<String> paths() {
        return paths;
    }

    boolean needsScores() {
        return origins.containsValue(ColumnOrigin.Builtin.SCORE);
    }

    Datum[] load(byte[] id, List<Content.Value> fields, double score, double[] distances) {
        Map<String, Datum> stored = selected(fields);
        Datum[] values = new Datum[width];
        Arrays.setAll(values, column -> switch (byColumn[column]) {
            case ColumnOrigin.Builtin.ALL_FIELDS -> namesAndValues(fields);
            case ColumnOrigin.Stored field ->
                convert(stored.getOrDefault(field.identifier(), Datum.Absent.MISSING), field);
            case null, default -> ofMatch(byColumn[column], id, score, distances);
        });
        return values;
    }

    /** Loads some columns without the key, and leaves the others missing. Null if the index lacks one of them. */
    Datum @Nullable [] loadIndexed(
            IntPredicate isWanted, byte[] id, IndexedValues indexed, double score, double[] distances) {
        Datum[] values = new Datum[width];
        for (int column = 0; column < width; column++) {
            ColumnOrigin origin = isWanted.test(column) ? byColumn[column] : null;
            Datum value = origin instanceof ColumnOrigin.Stored field
                    ? indexed.value(field.name(), field.isFolded())
                    : ofMatch(origin, id, score, distances);
            if (value == null || origin == ColumnOrigin.Builtin.ALL_FIELDS) {
                return null;
            }
            values[column] = value;
        }
        return values;
    }

    private static Datum ofMatch(@Nullable ColumnOrigin origin, byte[] id, double score, double[] distances) {
        if (origin instanceof ColumnOrigin.Distance(int index) && !Double.isNaN(distances[index])) {
            return Datum.of(distances[index]);
        }
        if (origin == ColumnOrigin.Builtin.KEY) {
            return Datum.of(DocumentId.key(id));
        }
        return origin == ColumnOrigin.Builtin.SCORE ? Datum.of(score) : Datum.Absent.MISSING;
    }

    private Map<String, Datum> selected(List<Content.Value> fields) {
        Map<String, Datum> stored = new HashMap<>();
        for (Content.Value field : fields) {
            String name = new String(field.name(), StandardCharsets.UTF_8);
            if (identifiers.contains(name)) {
                stored.put(name, isOnJson ? JsonMatches.first(field.bytes()) : Datum.of(field.bytes()));
            }
        }
        return stored;
    }

    private Datum convert(Datum value, ColumnOrigin.Stored field) {
        if (!(value instanceof Datum.Text(byte[] bytes))) {
            return value;
        }
        if (field.isFolded()) {
            return Datum.of(LowerCase.of(bytes));
        }
        double number = field.isNumeric() && !isOnJson ? value.toNumber() : Double.NaN;
        return Double.isNaN(number) ? value : Datum.of(number);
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
