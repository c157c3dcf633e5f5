package io.ringtail.search.query;

import io.ringtail.search.schema.SchemaField;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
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
        for (int index = 0; index < distances.size(); index++) {
            if (distances.get(index).name().equals(name)) {
                return index;
            }
        }
        return -1;
    }

    /** So many fields at the start of the schema suffice for the query. */
    public int fieldsNeeded() {
        return Stream.concat(criterion.fieldsRead(), distances.stream().map(Distance::field))
                .mapToInt(field -> field.index() + 1)
                .max()
                .orElse(0);
    }

    /** So many fields at the start of the schema give each negated term a field. With fewer, it would exclude nothing. */
    public int fieldsNegated() {
        Set<Criterion> affirmed = Collections.newSetFromMap(new IdentityHashMap<>());
        affirmed.addAll(criterion.leaves(false));
        return criterion.leaves(true).stream()
                .filter(leaf -> !affirmed.contains(leaf))
                .mapToInt(leaf -> leaf.fieldsRead()
                        .mapToInt(field -> field.index() + 1)
                        .min()
                        .orElse(0))
                .max()
                .orElse(0);
    }
}
