package io.ringtail.search.aggregate;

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

    /** A field of a hash or a JSON path, with the name that the request has for it. */
    record Stored(String name, String identifier, boolean isNumeric, boolean isFolded) implements ColumnOrigin {}
}
