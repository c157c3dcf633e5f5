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
                middle(evenBits(bits >>> 1), LONGITUDE_MAX),
                middle(evenBits(bits), LATITUDE_MAX));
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
        return toEvenBits(column) << 1 | toEvenBits(row);
    }

    /** Spreads the lower half of a number. {@link Long#expand} is far slower on many processors. */
    private static long toEvenBits(long number) {
        long bits = number & 0x0000_0000_FFFF_FFFFL;
        bits = (bits | bits << 16) & 0x0000_FFFF_0000_FFFFL;
        bits = (bits | bits << 8) & 0x00FF_00FF_00FF_00FFL;
        bits = (bits | bits << 4) & 0x0F0F_0F0F_0F0F_0F0FL;
        bits = (bits | bits << 2) & 0x3333_3333_3333_3333L;
        return (bits | bits << 1) & EVEN_BITS;
    }

    /** The inverse of {@link #toEvenBits}. */
    private static long evenBits(long number) {
        long bits = number & EVEN_BITS;
        bits = (bits | bits >>> 1) & 0x3333_3333_3333_3333L;
        bits = (bits | bits >>> 2) & 0x0F0F_0F0F_0F0F_0F0FL;
        bits = (bits | bits >>> 4) & 0x00FF_00FF_00FF_00FFL;
        bits = (bits | bits >>> 8) & 0x0000_FFFF_0000_FFFFL;
        return (bits | bits >>> 16) & 0x0000_0000_FFFF_FFFFL;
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
