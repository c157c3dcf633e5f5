package io.ringtail.engine.changes;

import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * A set of key prefixes, each in one database. Immutable.
 *
 * <p>The prefixes are sorted, and none begins with another one. So a binary search finds the only one that a key can
 * begin with.
 */
public final class WatchedPrefixes {

    private static final Comparator<Prefix> ORDER =
            Comparator.comparingInt(Prefix::database).thenComparing(Prefix::bytes, Arrays::compareUnsigned);

    public static final WatchedPrefixes NONE = new WatchedPrefixes(0, List.of());

    @SuppressWarnings("ArrayRecordComponent") // never compared for equality
    public record Prefix(int database, byte[] bytes) {
        /** 0 if the key begins with this prefix; otherwise on which side of the key the prefix is. */
        private int compareWith(int otherDatabase, byte[] key, int offset, int size) {
            return database != otherDatabase
                    ? Integer.compare(database, otherDatabase)
                    : Arrays.compareUnsigned(
                            bytes, 0, bytes.length, key, offset, offset + Math.min(size, bytes.length));
        }
    }

    private final long version;
    private final Prefix[] sorted;

    /** The databases whose prefix is empty. A follower watches all of them, and a write then searches nothing. */
    private final boolean[] isWhole = new boolean[Key.MAX_DATABASES];

    /** @param version is the caller's, and is told to the readers of a list */
    public WatchedPrefixes(long version, Collection<Prefix> prefixes) {
        this.version = version;
        List<Prefix> shortest = new ArrayList<>();
        for (Prefix prefix : prefixes.stream().sorted(ORDER).toList()) {
            if (shortest.isEmpty()
                    || shortest.getLast().compareWith(prefix.database, prefix.bytes, 0, prefix.bytes.length) != 0) {
                shortest.add(prefix);
                isWhole[prefix.database] = prefix.bytes.length == 0;
            }
        }
        sorted = shortest.toArray(Prefix[]::new);
    }

    public long version() {
        return version;
    }

    public boolean isEmpty() {
        return sorted.length == 0;
    }

    public boolean hasSamePrefixes(WatchedPrefixes other) {
        return Arrays.equals(sorted, other.sorted, ORDER);
    }

    public boolean covers(Key key) {
        return covers(key.database(), key.bytes(), key.userKeyOffset(), key.userKeySize());
    }

    public boolean covers(int database, byte[] key, int offset, int size) {
        if (isWhole[database]) {
            return true;
        }
        int low = 0;
        int high = sorted.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = sorted[middle].compareWith(database, key, offset, size);
            if (order == 0) {
                return true;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return false;
    }

    byte[] encode() {
        int size = Long.BYTES
                + Arrays.stream(sorted)
                        .mapToInt(prefix -> 1 + Integer.BYTES + prefix.bytes.length)
                        .sum();
        ByteBuffer out = ByteBuffer.allocate(size).putLong(version);
        for (Prefix prefix : sorted) {
            out.put((byte) prefix.database).putInt(prefix.bytes.length).put(prefix.bytes);
        }
        return out.array();
    }

    /** Of bytes that have passed their checksum. */
    static WatchedPrefixes decode(ByteBuffer in) {
        long version = in.getLong();
        List<Prefix> prefixes = new ArrayList<>();
        while (in.hasRemaining()) {
            int database = in.get() & 0xFF;
            byte[] bytes = new byte[in.getInt()];
            in.get(bytes);
            prefixes.add(new Prefix(database, bytes));
        }
        return new WatchedPrefixes(version, prefixes);
    }
}
