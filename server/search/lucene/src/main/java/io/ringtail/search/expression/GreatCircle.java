package io.ringtail.search.expression;

import java.util.ArrayList;
import java.util.List;

/** The function {@code geodistance}: the haversine formula on the sphere that Redis uses. Pure. */
final class GreatCircle {
    private static final double EARTH_RADIUS_METERS = 6372797.560856;

    private GreatCircle() {}

    /**
     * The distance, rounded to centimeters, or NaN if the arguments are not two points. A point is a longitude and a
     * latitude in degrees, either as two arguments or as one string with a comma or a blank.
     */
    static double meters(List<Datum> arguments) {
        List<Double> radians = new ArrayList<>();
        for (Datum argument : arguments) {
            if (argument instanceof Datum.Text(byte[] text) && Double.isNaN(argument.toNumber())) {
                for (double degrees : NumberSpelling.parsePair(text)) {
                    radians.add(Math.toRadians(degrees));
                }
            } else {
                radians.add(Math.toRadians(argument.toNumber()));
            }
        }
        if (radians.size() != 4) {
            return Double.NaN;
        }
        double east = StrictMath.sin((radians.get(2) - radians.get(0)) / 2);
        double north = StrictMath.sin((radians.get(3) - radians.get(1)) / 2);
        double haversine =
                north * north + StrictMath.cos(radians.get(1)) * StrictMath.cos(radians.get(3)) * east * east;
        double meters = 2 * EARTH_RADIUS_METERS * StrictMath.asin(Math.sqrt(Math.min(1, haversine)));
        return Math.rint(meters * 100) / 100;
    }
}
