package io.ringtail.search.match;

import io.ringtail.search.expression.Datum;
import io.ringtail.search.schema.SchemaField;
import java.util.Comparator;

/**
 * The order of a result, which is the same on all nodes. Hits without a value come last in both directions. As in
 * Redis, SORTBY with DESC also reverses the order of ties. Immutable.
 */
public sealed interface HitOrder extends Comparator<Hit> {
    /** The highest score first. */
    record ByScore() implements HitOrder {}

    record ByField(SchemaField field, boolean isDescending) implements HitOrder {}

    /** @param index among the distances of the query */
    record ByDistance(int index, boolean isDescending) implements HitOrder {}

    default boolean isDescending() {
        return true;
    }

    @Override
    default int compare(Hit left, Hit right) {
        boolean leftLacksValue = left.sortValue() instanceof Datum.Absent;
        if (leftLacksValue != right.sortValue() instanceof Datum.Absent) {
            return leftLacksValue ? 1 : -1;
        }
        int order = Datum.compare(left.sortValue(), right.sortValue());
        if (order != 0) {
            return isDescending() ? -order : order;
        }
        return isDescending() && !(this instanceof ByScore)
                ? Hit.BY_AGE.compare(right, left)
                : Hit.BY_AGE.compare(left, right);
    }
}
