package io.ringtail.server.command.sorted;

import static io.ringtail.server.command.sorted.GeoPoint.LATITUDE_MAX;
import static io.ringtail.server.command.sorted.GeoPoint.LONGITUDE_MAX;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A polygon whose edges are straight on a flat map of longitudes and latitudes. So no edge crosses the 180th meridian.
 * A place is inside if a ray from it crosses an odd number of edges. Immutable.
 */
final class GeoPolygon implements GeoShape {
    /** Each place near the polygon is tested against all edges. */
    static final int VERTICES_MAX = 4096;

    private final double[] longitudes;
    private final double[] latitudes;
    private final DoubleSummaryStatistics columns;
    private final DoubleSummaryStatistics rows;

    private GeoPolygon(double[] longitudes, double[] latitudes) {
        this.longitudes = longitudes;
        this.latitudes = latitudes;
        columns = Arrays.stream(longitudes).summaryStatistics();
        rows = Arrays.stream(latitudes).summaryStatistics();
    }

    /** From the number of vertices at an argument, and the coordinates behind it. */
    static GeoPolygon parse(Call call, int index) {
        long count = call.integer(index, Long.MIN_VALUE, "ERR invalid number of vertices");
        if (count < 3 || count > (call.count() - index - 1) / 2) {
            throw new CommandException("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices");
        }
        if (count > VERTICES_MAX) {
            throw new CommandException("ERR a polygon has at most " + VERTICES_MAX + " vertices");
        }
        double[] longitudes = new double[(int) count];
        double[] latitudes = new double[(int) count];
        for (int i = 0; i < count; i++) {
            GeoPoint vertex = GeoPoint.parse(call, index + 1 + 2 * i);
            longitudes[i] = vertex.longitude();
            latitudes[i] = vertex.latitude();
        }
        return new GeoPolygon(longitudes, latitudes);
    }

    int vertexCount() {
        return longitudes.length;
    }

    /** The place above the mean of the vertices, as points in space. */
    GeoPoint center() {
        double x = 0;
        double y = 0;
        double z = 0;
        for (int i = 0; i < longitudes.length; i++) {
            double longitude = Math.toRadians(longitudes[i]);
            double latitude = Math.toRadians(latitudes[i]);
            x += Math.cos(latitude) * Math.cos(longitude);
            y += Math.cos(latitude) * Math.sin(longitude);
            z += Math.sin(latitude);
        }
        return new GeoPoint(Math.toDegrees(Math.atan2(y, x)), Math.toDegrees(Math.atan2(z, Math.hypot(x, y))));
    }

    @Override
    public boolean contains(GeoPoint point) {
        double x = point.longitude();
        double y = point.latitude();
        if (x < columns.getMin() || x > columns.getMax() || y < rows.getMin() || y > rows.getMax()) {
            return false;
        }
        boolean isInside = false;
        for (int to = 0, from = longitudes.length - 1; to < longitudes.length; from = to++) {
            if ((latitudes[from] > y) != (latitudes[to] > y)) {
                double share = (y - latitudes[from]) / (latitudes[to] - latitudes[from]);
                isInside ^= x < longitudes[from] + share * (longitudes[to] - longitudes[from]);
            }
        }
        return isInside;
    }

    @Override
    public Set<Cell> cells() {
        for (int bits = GeoPoint.BITS; ; bits--) {
            long left = GeoPoint.cell(columns.getMin(), LONGITUDE_MAX, bits);
            long right = GeoPoint.cell(columns.getMax(), LONGITUDE_MAX, bits);
            long bottom = GeoPoint.cell(rows.getMin(), LATITUDE_MAX, bits);
            long top = GeoPoint.cell(rows.getMax(), LATITUDE_MAX, bits);
            if (right - left <= 2 && top - bottom <= 2) {
                Set<Cell> cells = new LinkedHashSet<>();
                for (long column = left; column <= right; column++) {
                    for (long row = bottom; row <= top; row++) {
                        cells.add(Cell.at(column, row, bits));
                    }
                }
                return cells;
            }
        }
    }
}
