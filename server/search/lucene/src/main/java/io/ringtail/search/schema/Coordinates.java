package io.ringtail.search.schema;

import io.ringtail.search.expression.NumberSpelling;
import org.jspecify.annotations.Nullable;

/** A point of a GEO field, in degrees. Immutable. */
public record Coordinates(double longitude, double latitude) {
    /** The bound of the geohashes in Redis. */
    private static final double LATITUDE_MAX = 85.05112878;

    private static final double LONGITUDE_MAX = 180;

    /** Null if a number is out of range. */
    public static @Nullable Coordinates of(double longitude, double latitude) {
        return Math.abs(longitude) <= LONGITUDE_MAX && Math.abs(latitude) <= LATITUDE_MAX
                ? new Coordinates(longitude, latitude)
                : null;
    }

    /** Reads a longitude and a latitude with a comma or blanks between them. Null if the text is anything else. */
    public static @Nullable Coordinates parse(byte[] text) {
        double[] pair = NumberSpelling.parsePair(text);
        return of(pair[0], pair[1]);
    }
}
