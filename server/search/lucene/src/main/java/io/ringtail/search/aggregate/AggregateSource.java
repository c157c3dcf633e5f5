package io.ringtail.search.aggregate;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What an aggregation must know of the index and the query to resolve its properties. Immutable. */
public interface AggregateSource {
    /**
     * A field of the schema.
     *
     * @param identifier the field of the hash, or the JSON path
     * @param isFolded whether the field is read in lower case unless LOAD names it, as Redis keeps sortable text
     */
    record Attribute(String identifier, boolean isNumeric, boolean isSortable, boolean isFolded) {}

    /**
     * The KNN clause of a query. Only the nearest matches of all nodes together enter the first step.
     *
     * @param distanceName one of the {@link #distanceNames}
     */
    record Nearest(String distanceName, int count) {}

    boolean isOnJson();

    /** The field that queries know by this name, or null. */
    @Nullable
    Attribute attribute(String name);

    /** The names of the distances that the query yields for each match. */
    List<String> distanceNames();

    @Nullable
    Nearest nearest();

    /** The value that PARAMS gives to a name, or null. */
    byte @Nullable [] parameter(String name);
}
