package io.ringtail.search.inquiry;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.JsonSlice;
import io.ringtail.search.content.Selection;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.NumberSpelling;
import io.ringtail.search.match.HitLoader;
import io.ringtail.search.match.HitOrder;
import io.ringtail.search.match.MatchRequest;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.IndexSettings;
import io.ringtail.search.schema.SchemaField;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Which values the rows of FT.SEARCH have, and under which names. Immutable. */
final class Projection {
    /** @param distance the index of a distance of the query, or -1 for the value that the identifier names */
    private record Column(String name, int distance, String identifier) {}

    private final MatchRequest request;
    private final Excerpts excerpts;
    private final IndexDefinition definition;
    private final List<Column> columns = new ArrayList<>();
    private final @Nullable String payloadField;

    /** Whether all fields of a hash follow the columns. */
    private final boolean hasAllFields;

    private final Selection selection;

    /** @param returned the field for each name in the reply, or null for what Redis returns without RETURN */
    Projection(MatchRequest request, @Nullable Map<String, String> returned, boolean hasPayload, Excerpts excerpts) {

        this.request = request;
        this.excerpts = excerpts;
        definition = request.definition();
        payloadField = definition.identifier(IndexSettings.SpecialField.PAYLOAD_FIELD);
        hasAllFields = returned == null && !definition.isOnJson();
        List<String> identifiers = new ArrayList<>();
        (returned == null ? defaultFields(request) : returned).forEach((name, field) -> {
            int distance = request.query().indexOfDistance(field);
            String identifier = definition.identifier(field);
            if (distance >= 0) {
                columns.add(new Column(name, distance, field));
            } else if (identifier != null) {
                columns.add(new Column(name, -1, identifier));
                identifiers.add(identifier);
            }
        });
        if (hasPayload && payloadField != null) {
            identifiers.add(payloadField);
        }
        if (excerpts.isAsked()
                && definition.identifier(IndexSettings.SpecialField.LANGUAGE_FIELD) instanceof String language) {
            identifiers.add(language);
        }
        selection = hasAllFields ? new Selection(true, List.of()) : Selection.of(definition.isOnJson(), identifiers);
    }

    /** The distances, the field that is sorted by unless the hash shows it anyway, and the JSON document. */
    private static Map<String, String> defaultFields(MatchRequest request) {
        Map<String, String> fields = new LinkedHashMap<>();
        boolean isOnJson = request.definition().isOnJson();
        request.query().distances().forEach(distance -> fields.put(distance.name(), distance.name()));
        if (request.order() instanceof HitOrder.ByField(SchemaField field, boolean _)
                && (isOnJson || !field.name().equals(field.identifier()))) {
            fields.put(field.name(), field.name());
        }
        if (isOnJson) {
            fields.put(Selection.ROOT_PATH, Selection.ROOT_PATH);
        }
        return fields;
    }

    /** What must be read of each row's key. */
    Selection selection() {
        return selection;
    }

    /** The names and values of a row. What the key lacks is left out. */
    List<Content.Value> values(HitLoader.Loaded row, Allowance allowance) {
        BiFunction<String, byte[], byte[]> excerpt = excerpts.of(request, row.content(), allowance);
        List<Content.Value> values = new ArrayList<>();
        Map<String, byte[]> stored =
                columns.isEmpty() ? Map.of() : row.content().byName();
        for (Column column : columns) {
            byte[] name = column.name.getBytes(StandardCharsets.UTF_8);
            if (column.distance < 0 && shown(stored.get(column.identifier)) instanceof byte[] value) {
                values.add(new Content.Value(name, excerpt.apply(column.identifier, value)));
            } else if (column.distance >= 0 && !Double.isNaN(row.distances()[column.distance])) {
                values.add(new Content.Value(name, NumberSpelling.format(row.distances()[column.distance])));
            }
        }
        if (hasAllFields) {
            for (Content.Value field : row.content().values()) {
                String identifier = new String(field.name(), StandardCharsets.UTF_8);
                if (!identifier.equals(payloadField)) {
                    values.add(new Content.Value(field.name(), excerpt.apply(identifier, field.bytes())));
                }
            }
        }
        return values;
    }

    byte @Nullable [] payload(HitLoader.Loaded row) {
        return payloadField == null ? null : shown(row.content().byName().get(payloadField));
    }

    /**
     * As in Redis, the first match of a JSON path has no quotes if it is a string, and is 1 or 0 if it is a boolean.
     */
    private byte @Nullable [] shown(byte @Nullable [] stored) {
        if (stored == null || !definition.isOnJson()) {
            return stored;
        }
        List<JsonSlice> first = JsonSlice.of(stored).elements(1);
        if (first.isEmpty() || request.query().options().returnsAllMatches()) {
            return first.isEmpty() ? null : stored;
        }
        JsonSlice match = first.getFirst();
        return switch (match.kind()) {
            case NULL -> null;
            case BOOLEAN -> new byte[] {(byte) (match.isTrue() ? '1' : '0')};
            case NUMBER, STRING, ARRAY, OBJECT -> match.bytes();
        };
    }
}
