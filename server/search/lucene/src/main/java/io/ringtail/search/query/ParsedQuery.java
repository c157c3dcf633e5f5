package io.ringtail.search.query;

import io.ringtail.search.schema.SchemaField;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A whole query. Immutable.
 *
 * @param knn if it is there, only so many of the criterion's matches count, the nearest ones
 * @param distances what each match yields beside its fields. The distance of the KNN clause is the first
 */
public record ParsedQuery(Criterion criterion, @Nullable Knn knn, List<Distance> distances, QueryOptions options) {
    /**
     * A distance with the name under which it is returned.
     *
     * @param radius a match that lies farther away has no such distance
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Distance(String name, SchemaField field, float[] center, double radius) {}

    public record Knn(Distance distance, int count, int efRuntime) {}

    /** The place of a name among the distances, or -1. */
    public int indexOfDistance(String name) {
        return distances.stream().map(Distance::name).toList().indexOf(name);
    }
}
