package io.ringtail.server.command.sorted;

import io.ringtail.protocol.DoubleText;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * A place on the earth, in degrees. Its score in a sorted set is Redis': 26 bits of longitude and 26 of latitude by
 * turns, so the places of one cell of the map have neighbouring scores. The earth is taken for a sphere.
 */
record GeoPoint(double longitude, double latitude) {
    static final int BITS = 26;
    static final double LONGITUDE_MAX = 180;

    /** Where a square Mercator map ends. */
    static final double LATITUDE_MAX = 85.05112878;

    static final double EARTH_RADIUS_METERS = 6372797.560856;

    private static final long EVEN_BITS = 0x5555_5555_5555_5555L;
    private static final String GEOHASH_DIGITS = "0123456789bcdefghjkmnpqrstuvwxyz";

    /** From two arguments. */
    static GeoPoint parse(Call call, int index) {
        double longitude = call.real(index, CommandException.NOT_A_FLOAT);
        double latitude = call.real(index + 1, CommandException.NOT_A_FLOAT);
        if (Math.abs(longitude) > LONGITUDE_MAX || Math.abs(latitude) > LATITUDE_MAX) {
            throw new CommandException(
                    "ERR invalid longitude,latitude pair " + decimals(longitude, 6) + "," + decimals(latitude, 6));
        }
        return new GeoPoint(longitude, latitude);
    }

    /** The middle of the smallest cell. */
    static GeoPoint ofScore(double score) {
        long bits = (long) score;
        return new GeoPoint(
                middle(Long.compress(bits >>> 1, EVEN_BITS), LONGITUDE_MAX),
                middle(Long.compress(bits, EVEN_BITS), LATITUDE_MAX));
    }

    private static double middle(long cell, double max) {
        double width = 2 * max / (1L << BITS);
        return Math.clamp(((-max + cell * width) + (-max + (cell + 1) * width)) / 2, -max, max);
    }

    /** Which of the {@code 2^bits} columns or rows a coordinate is in. Beyond the map the count goes on. */
    static long cell(double degrees, double max, int bits) {
        return (long) Math.floor((degrees + max) / (2 * max) * (1L << bits));
    }

    static long interleave(long column, long row) {
        return Long.expand(column, EVEN_BITS) << 1 | Long.expand(row, EVEN_BITS);
    }

    private long hash(double latitudeMax) {
        return interleave(cell(longitude, LONGITUDE_MAX, BITS), cell(latitude, latitudeMax, BITS));
    }

    double score() {
        return (double) hash(LATITUDE_MAX);
    }

    /** The standard geohash, whose map goes to the poles. The last of its eleven digits is always 0. */
    String geohash() {
        long hash = hash(90);
        StringBuilder text = new StringBuilder();
        for (int shift = 2 * BITS - 5; shift > 0; shift -= 5) {
            text.append(GEOHASH_DIGITS.charAt((int) (hash >>> shift & 31)));
        }
        return text.append('0').toString();
    }

    /** By the haversine formula. */
    double metersTo(GeoPoint other) {
        double from = Math.toRadians(latitude);
        double to = Math.toRadians(other.latitude);
        double north = Math.sin((to - from) / 2);
        double east = Math.sin((Math.toRadians(other.longitude) - Math.toRadians(longitude)) / 2);
        double haversine = Math.min(1, north * north + Math.cos(from) * Math.cos(to) * east * east);
        return EARTH_RADIUS_METERS * (east == 0 ? Math.abs(to - from) : 2 * Math.asin(Math.sqrt(haversine)));
    }

    void reply(ReplyWriter reply) {
        reply.arrayHeader(2);
        reply.doubleText(rounded(longitude, 17).stripTrailingZeros().toPlainString());
        reply.doubleText(rounded(latitude, 17).stripTrailingZeros().toPlainString());
    }

    static String decimals(double value, int places) {
        return Double.isFinite(value) ? rounded(value, places).toPlainString() : DoubleText.of(value);
    }

    private static BigDecimal rounded(double value, int places) {
        return new BigDecimal(value).setScale(places, RoundingMode.HALF_EVEN);
    }
}
