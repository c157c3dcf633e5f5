package io.ringtail.search.aggregate;

import io.ringtail.search.schema.SchemaField;
import org.jspecify.annotations.Nullable;

/** Where the value of a column comes from before the first step runs. Immutable. */
sealed interface ColumnOrigin {
    enum Builtin implements ColumnOrigin {
        KEY,
        SCORE,
        /** All fields of a hash, as an array of names and values in turn. */
        ALL_FIELDS
    }

    /** @param index among the distances that the query yields */
    record Distance(int index) implements ColumnOrigin {}

    /** A field of a hash or a JSON path, which may be a field of the schema. */
    record Stored(String identifier, @Nullable SchemaField field, boolean isFolded) implements ColumnOrigin {}
}
