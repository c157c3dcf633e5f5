package io.ringtail.search.aggregate;

import io.ringtail.search.expression.Datum;
import org.jspecify.annotations.Nullable;

/** The values of one match that the index knows without reading the key. */
@FunctionalInterface
public interface IndexedValues {
    /** The value of a field of the schema, in lower case if asked so. Null if only the key can tell. */
    @Nullable
    Datum value(String name, boolean isFolded);
}
