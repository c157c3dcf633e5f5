package io.ringtail.server.metrics;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the most used keys in a sample of the commands, by the Space-Saving algorithm: a new key takes the place and
 * the count of the least used one. Counts fade within seconds. Guarded by itself; adding allocates nothing.
 */
public final class HotKeys {
    /** Of a longer name only the beginning is kept. */
    public static final int NAME_BYTES_MAX = 128;

    private static final int PLACES = 128;
    private static final int SAMPLES_PER_SECOND = 500;
    private static final int GAP_MIN = 16;
    private static final int GAP_MAX = 1024;
    /** A key that was seen less often may have been seen by chance. */
    private static final double SAMPLES_MIN = 3;
    private static final double FADE_SECONDS = 4;

    /** @param name one character for each byte */
    public record Hot(int database, String name, boolean isCut, double perSecond) {}

    private static final class Place {
        final byte[] name = new byte[NAME_BYTES_MAX];
        int size;
        int database;
        /** The part of the count that was not inherited. */
        double own;
        double samples;
    }

    private final long[] hashes = new long[PLACES];
    private final double[] counts = new double[PLACES];
    private final Place[] places = Stream.generate(Place::new).limit(PLACES).toArray(Place[]::new);
    private volatile int gap = GAP_MIN;
    private volatile List<Hot> hottest = List.of();

    /** One of so many commands is to be added. */
    public int gap() {
        return gap;
    }

    /** @param weight how many commands this one stands for */
    public synchronized void add(int database, long hash, byte[] array, int offset, int size, int weight) {
        int at = 0;
        for (int i = 0; i < PLACES && hashes[at] != hash + database; i++) {
            at = hashes[i] == hash + database || counts[i] < counts[at] ? i : at;
        }
        Place place = places[at];
        if (hashes[at] != hash + database) {
            hashes[at] = hash + database;
            System.arraycopy(array, offset, place.name, 0, Math.min(size, NAME_BYTES_MAX));
            place.size = size;
            place.database = database;
            place.own = 0;
            place.samples = 0;
        }
        counts[at] += weight;
        place.own += weight;
        place.samples++;
    }

    synchronized void tick(double seconds, long commandsPerSecond) {
        gap = Math.clamp(commandsPerSecond / SAMPLES_PER_SECOND, GAP_MIN, GAP_MAX);
        double kept = Math.exp(-seconds / FADE_SECONDS);
        List<Hot> found = new ArrayList<>();
        for (int i = 0; i < PLACES; i++) {
            Place place = places[i];
            if (place.samples >= SAMPLES_MIN) {
                int size = Math.min(place.size, NAME_BYTES_MAX);
                String name = new String(place.name, 0, size, StandardCharsets.ISO_8859_1);
                found.add(new Hot(place.database, name, size < place.size, place.own * (1 - kept) / seconds));
            }
            counts[i] *= kept;
            place.own *= kept;
            place.samples *= kept;
        }
        found.sort(Comparator.comparingDouble(Hot::perSecond).reversed());
        hottest = List.copyOf(found);
    }

    /** The most used first, as of the last second. */
    public List<Hot> hottest() {
        return hottest;
    }

    synchronized void clear() {
        Arrays.fill(hashes, 0);
        Arrays.fill(counts, 0);
        Arrays.setAll(places, _ -> new Place());
        hottest = List.of();
    }
}
