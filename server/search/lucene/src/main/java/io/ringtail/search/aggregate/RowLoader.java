package io.ringtail.search.aggregate;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.content.Selection;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.expression.JsonMatches;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Turns a match of the query into the row that enters the pipeline. Immutable. */
final class RowLoader {
    private final boolean isOnJson;
    private final Map<Integer, ColumnOrigin> origins;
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
        Datum[] values = AggregateRow.missing(width);
        origins.forEach((column, origin) -> values[column] = switch (origin) {
            case ColumnOrigin.Builtin.KEY -> Datum.of(DocumentId.key(id));
            case ColumnOrigin.Builtin.SCORE -> Datum.of(score);
            case ColumnOrigin.Builtin.ALL_FIELDS -> namesAndValues(fields);
            case ColumnOrigin.Distance(int index) ->
                Double.isNaN(distances[index]) ? Datum.Absent.MISSING : Datum.of(distances[index]);
            case ColumnOrigin.Stored field ->
                convert(stored.getOrDefault(field.identifier(), Datum.Absent.MISSING), field);
        });
        return values;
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
            String text = new String(bytes, StandardCharsets.UTF_8);
            return Datum.of(text.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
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
