package io.ringtail.server.command.sorted;

import static io.ringtail.server.command.sorted.GeoPoint.BITS;
import static io.ringtail.server.command.sorted.GeoPoint.LATITUDE_MAX;
import static io.ringtail.server.command.sorted.GeoPoint.LONGITUDE_MAX;

import java.util.LinkedHashSet;
import java.util.Set;

/** A circle or a box on the earth, by how far it reaches from its center. */
record GeoArea(GeoPoint center, boolean isBox, double eastMeters, double northMeters) implements GeoShape {
    private static final double HALF_EQUATOR_METERS = 20_037_726.37;

    /** The cell of the center and its neighbours, as steps to the east and north, in the order of Redis' replies. */
    private static final int[][] AROUND = {{0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1,
            -1}};

    @Override
    public boolean contains(GeoPoint point) {
        // Most places of the cells fail by their latitude, which needs no sine. One meter more covers any rounding.
        double radians = Math.toRadians(Math.abs(point.latitude() - center.latitude()));
        if (radians * GeoPoint.EARTH_RADIUS_METERS > northMeters + 1) {
            return false;
        }
        if (!isBox) {
            return center.metersTo(point) <= eastMeters;
        }
        GeoPoint corner = new GeoPoint(center.longitude(), point.latitude());
        return center.metersTo(corner) <= northMeters && point.metersTo(corner) <= eastMeters;
    }

    @Override
    public Set<Cell> cells() {
        double north = Math.toDegrees(northMeters / GeoPoint.EARTH_RADIUS_METERS);
        double top = Math.min(center.latitude() + north, LATITUDE_MAX);
        double bottom = Math.max(center.latitude() - north, -LATITUDE_MAX);
        double east = degreesEast(Math.max(Math.abs(top), Math.abs(bottom)));
        for (int bits = usualBits(); ; bits--) {
            long column = GeoPoint.cell(center.longitude(), LONGITUDE_MAX, bits);
            long row = GeoPoint.cell(center.latitude(), LATITUDE_MAX, bits);
            long left = GeoPoint.cell(center.longitude() - east, LONGITUDE_MAX, bits) - column;
            long right = GeoPoint.cell(center.longitude() + east, LONGITUDE_MAX, bits) - column;
            long down = GeoPoint.cell(bottom, LATITUDE_MAX, bits) - row;
            long up = GeoPoint.cell(top, LATITUDE_MAX, bits) - row;
            if (bits > 1 && (left < -1 || right > 1 || down < -1 || up > 1)) {
                continue;
            }
            Set<Cell> cells = new LinkedHashSet<>();
            for (int[] step : AROUND) {
                if (bits == 1 || (left <= step[0] && step[0] <= right && down <= step[1] && step[1] <= up)) {
                    cells.add(Cell.at(column + step[0], row + step[1], bits));
                }
            }
            return cells;
        }
    }

    /** How many degrees of longitude it reaches at most, given its latitude that is nearest to a pole. */
    private double degreesEast(double latitude) {
        double halfAngle = Math.min(Math.PI, eastMeters / GeoPoint.EARTH_RADIUS_METERS) / 2;
        return Math.toDegrees(2 * Math.asin(Math.min(1, Math.sin(halfAngle) / Math.cos(Math.toRadians(latitude)))));
    }

    /** Cells a few times as wide as the area; wider ones near the poles, where columns are narrow. */
    private int usualBits() {
        double meters = isBox ? Math.hypot(eastMeters, northMeters) : eastMeters;
        double latitude = Math.abs(center.latitude());
        int polar = latitude > 80 ? 2 : latitude > 66 ? 1 : 0;
        return Math.clamp((long) Math.getExponent(HALF_EQUATOR_METERS / meters) - polar, 1, BITS);
    }
}
