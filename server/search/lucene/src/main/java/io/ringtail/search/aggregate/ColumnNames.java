package io.ringtail.search.aggregate;

import io.ringtail.search.content.Selection;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.KeyCondition;
import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.SchemaField;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Gives each property its column while a pipeline is planned, and notes what must be read of each document. A GROUPBY
 * begins new columns, and the document is out of reach from there on. Confined to the thread that plans.
 */
final class ColumnNames {
    private static final String SCORE_PROPERTY = "__score";

    private final ParsedQuery query;
    private final IndexDefinition definition;
    private final Map<Integer, ColumnOrigin> origins = new LinkedHashMap<>();
    private final Map<String, Integer> columns = new HashMap<>();
    private int width;
    private int allFieldsColumn = -1;
    private boolean loadsAll;
    private boolean isGrouped;

    ColumnNames(ParsedQuery query, boolean addsScores) {
        this.query = query;
        definition = query.options().definition();
        query.distances().forEach(distance -> load(distance.name(), distance.name()));
        if (addsScores) {
            origins.put(target(SCORE_PROPERTY), ColumnOrigin.Builtin.SCORE);
        }
    }

    /** A field that no document can have is no error. Its column stays missing. */
    void load(String field, String alias) {
        requireDocuments();
        Integer known = columns.get(alias);
        if (known != null && !(origins.get(known) instanceof ColumnOrigin.Stored)) {
            // The query or an APPLY has given the property its value, and that value stands.
            return;
        }
        int column = target(alias);
        ColumnOrigin origin = originOf(field);
        if (origin != null) {
            origins.put(column, origin);
        }
    }

    void loadAll() {
        requireDocuments();
        if (definition.isOnJson()) {
            load(Selection.ROOT_PATH, Selection.ROOT_PATH);
        } else if (!loadsAll) {
            allFieldsColumn = nextColumn();
            origins.put(allFieldsColumn, ColumnOrigin.Builtin.ALL_FIELDS);
        }
        loadsAll = true;
    }

    /** For APPLY and FILTER. As in Redis, they see a field of the schema only if it is sortable or was loaded. */
    int operand(String name) {
        SchemaField attribute = definition.field(name);
        return resolve(name, attribute != null && attribute.has(SchemaField.Flag.SORTABLE), "pipeline");
    }

    /** For GROUPBY, REDUCE and SORTBY, which load any field of the schema. */
    int key(String name) {
        return resolve(name, definition.field(name) != null, "schema");
    }

    /** The column that a step writes. It is new unless the name is in use. */
    int target(String name) {
        return columns.computeIfAbsent(name, _ -> nextColumn());
    }

    void regroup(List<String> names) {
        columns.clear();
        width = 0;
        allFieldsColumn = -1;
        isGrouped = true;
        for (String name : names) {
            if (columns.putIfAbsent(name, nextColumn()) != null) {
                throw new SearchException("Property `" + name + "` specified more than once");
            }
        }
    }

    RowLoader loader() {
        return RowLoader.of(definition.isOnJson(), origins);
    }

    /** Of the rows behind the last step so far. */
    RowLayout layout() {
        return new RowLayout(columns, width, allFieldsColumn);
    }

    private int resolve(String name, boolean isImplicit, String searched) {
        Integer known = columns.get(name);
        if (known != null) {
            return known;
        }
        ColumnOrigin origin = null;
        if (!isGrouped && (isImplicit || loadsAll || name.equals(KeyCondition.KEY_PROPERTY))) {
            origin = originOf(name);
        }
        if (origin == null) {
            throw new SearchException("Property `" + name + "` not loaded nor in " + searched);
        }
        SchemaField attribute = definition.field(name);
        if (attribute != null && attribute.isFolded() && !loadsAll) {
            origin = new ColumnOrigin.Stored(attribute.identifier(), attribute, true);
        }
        int column = target(name);
        origins.put(column, origin);
        return column;
    }

    private @Nullable ColumnOrigin originOf(String field) {
        if (field.equals(KeyCondition.KEY_PROPERTY)) {
            return ColumnOrigin.Builtin.KEY;
        }
        if (query.indexOfDistance(field) >= 0) {
            return new ColumnOrigin.Distance(query.indexOfDistance(field));
        }
        SchemaField attribute = definition.field(field);
        if (attribute != null) {
            return new ColumnOrigin.Stored(attribute.identifier(), attribute, false);
        }
        if (field.equals(SCORE_PROPERTY) && origins.containsValue(ColumnOrigin.Builtin.SCORE)) {
            return ColumnOrigin.Builtin.SCORE;
        }
        return definition.identifier(field) == null ? null : new ColumnOrigin.Stored(field, null, false);
    }

    private int nextColumn() {
        if (width == AggregateRow.COLUMNS_MAX) {
            throw new SearchException("A row may have at most " + AggregateRow.COLUMNS_MAX + " properties");
        }
        return width++;
    }

    private void requireDocuments() {
        if (isGrouped) {
            throw new SearchException("LOAD cannot be applied after projectors or reducers");
        }
    }
}
