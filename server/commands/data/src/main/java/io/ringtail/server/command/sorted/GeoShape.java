package io.ringtail.server.command.sorted;

import java.util.Set;

/** A part of the earth that places are searched in. Immutable. */
sealed interface GeoShape permits GeoArea, GeoPolygon {
    /** The scores {@code [from, to)}. */
    record Cell(double from, double to) {
        /** One of {@code 2^bits} columns and rows. Beyond the map the count starts again. */
        static Cell at(long column, long row, int bits) {
            long mask = (1L << bits) - 1;
            long hash = GeoPoint.interleave(column & mask, row & mask);
            int shift = 2 * (GeoPoint.BITS - bits);
            return new Cell((double) (hash << shift), (double) ((hash + 1) << shift));
        }
    }

    boolean contains(GeoPoint point);

    /** Up to nine cells that cover it. */
    Set<Cell> cells();
}
