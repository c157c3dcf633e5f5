package io.ringtail.search.query;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.NumberSpelling;
import io.ringtail.search.schema.Coordinates;
import io.ringtail.search.schema.SchemaField;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Builds the criteria for numbers and for geo radii, which both the query and the options of a request can state. A
 * field that is unknown or has another type matches nothing. Pure.
 */
final class Ranges {
    private Ranges() {}

    /** One end of a numeric range. */
    record Bound(double value, boolean isExclusive) {
        static final Bound LOWEST = new Bound(Double.NEGATIVE_INFINITY, false);
        static final Bound HIGHEST = new Bound(Double.POSITIVE_INFINITY, false);

        /** A number, with a parenthesis before it if it is exclusive. */
        static Bound parse(byte[] word) {
            boolean isExclusive = word.length > 0 && word[0] == '(';
            double value = NumberSpelling.parse(word, isExclusive ? 1 : 0, word.length);
            if (Double.isNaN(value)) {
                throw ClauseWords.badArguments("FILTER", "Could not convert argument to expected type");
            }
            return new Bound(value, isExclusive);
        }
    }

    static Criterion between(@Nullable SchemaField field, Bound lower, Bound upper) {
        boolean isEmpty = lower.isExclusive() || upper.isExclusive()
                ? lower.value() >= upper.value()
                : lower.value() > upper.value();
        if (field == null || !(field.type() instanceof SchemaField.Numeric) || isEmpty) {
            return Criterion.Constant.NOTHING;
        }
        // Adding zero turns a negative zero into the positive one that the index holds.
        return new Criterion.Range(
                field,
                (lower.isExclusive() ? Math.nextUp(lower.value()) : lower.value()) + 0.0,
                (upper.isExclusive() ? Math.nextDown(upper.value()) : upper.value()) + 0.0);
    }

    static Criterion circle(
            @Nullable SchemaField field, double longitude, double latitude, double radius, String unit) {
        double meters = radius * metersOf(unit);
        Coordinates center = Coordinates.of(longitude, latitude);
        if (center == null) {
            throw new SearchException("Invalid GeoFilter lat/lon");
        }
        if (!(meters > 0 && Double.isFinite(meters))) {
            throw new SearchException("Invalid GeoFilter radius");
        }
        return field != null && field.type() instanceof SchemaField.Geo
                ? new Criterion.Circle(field, center, meters)
                : Criterion.Constant.NOTHING;
    }

    private static double metersOf(String unit) {
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "m" -> 1;
            case "km" -> 1000;
            case "mi" -> 1609.34;
            case "ft" -> 0.3048;
            default -> throw new SearchException("Invalid GeoFilter unit");
        };
    }
}
