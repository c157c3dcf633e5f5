package io.ringtail.server.metrics;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * When and how often this node has run commands on the keys of caches. A table of fixed size: four keys share a bucket,
 * and a fifth one replaces the key that has been idle longest for its count.
 *
 * <pre>
 *   entry = 16 bits of the key's hash · count (12 bits) · tick of the last use (36 bits)
 * </pre>
 *
 * <p>Safe for concurrent use without locks. A race loses one use.
 */
public final class RecentUse {
    public static final int COUNT_MAX = (1 << 12) - 1;

    private static final int WAYS = 4;
    private static final int ENTRIES_MAX = 1 << 25;
    private static final int TICK_BITS = 36;
    private static final int HASH_SHIFT = 48;
    /** A tick has 4 ms, so ticks last nine years. */
    private static final int NANOS_SHIFT = 22;
    /** Counts are halved every 275 seconds. */
    private static final int HALVING_SHIFT = 16;

    /** What is known of one key. */
    public record Use(long idleMillis, int count) {}

    private final long[] entries;
    private final long startNanos;
    private volatile List<byte[]> prefixes = List.of();

    public RecentUse(long bytes, long nowNanos) {
        entries = new long[Integer.highestOneBit(Math.clamp(bytes / Long.BYTES, WAYS, ENTRIES_MAX))];
        startNanos = nowNanos;
    }

    public void follow(List<byte[]> ofCaches) {
        prefixes = ofCaches;
    }

    public boolean follows(byte[] array, int offset, int size) {
        List<byte[]> all = prefixes;
        for (int i = 0; i < all.size(); i++) {
            byte[] prefix = all.get(i);
            if (Arrays.equals(prefix, 0, prefix.length, array, offset, offset + Math.min(size, prefix.length))) {
                return true;
            }
        }
        return false;
    }

    public void touch(long hash, long nowNanos) {
        long now = tick(nowNanos);
        int at = indexOf(hash);
        long count = at < 0 ? 1 : Math.min(COUNT_MAX, count(entries[at], now) + 1);
        entries[at < 0 ? leastUsed(bucket(hash), now) : at] =
                (hash >>> HASH_SHIFT << HASH_SHIFT) | (count << TICK_BITS) | now;
    }

    /** Null if the key was not used here, or is forgotten. */
    public @Nullable Use find(long hash, long nowNanos) {
        int at = indexOf(hash);
        long now = tick(nowNanos);
        return at < 0 ? null : new Use((idle(entries[at], now) << NANOS_SHIFT) / 1_000_000, count(entries[at], now));
    }

    private int indexOf(long hash) {
        int first = bucket(hash);
        for (int i = first; i < first + WAYS; i++) {
            if (entries[i] != 0 && (entries[i] ^ hash) >>> HASH_SHIFT == 0) {
                return i;
            }
        }
        return -1;
    }

    private int leastUsed(int first, long now) {
        int least = first;
        for (int i = first + 1; i < first + WAYS && entries[least] != 0; i++) {
            boolean isLess = idle(entries[i], now) * (count(entries[least], now) + 1)
                    >= idle(entries[least], now) * (count(entries[i], now) + 1);
            least = isLess ? i : least;
        }
        return least;
    }

    private int bucket(long hash) {
        return (int) hash & (entries.length - WAYS);
    }

    private long tick(long nowNanos) {
        return (Math.max(0, nowNanos - startNanos) >>> NANOS_SHIFT) & ((1L << TICK_BITS) - 1);
    }

    private static long idle(long entry, long now) {
        return Math.max(0, now - (entry & ((1L << TICK_BITS) - 1)));
    }

    private static int count(long entry, long now) {
        long halvings = (now >>> HALVING_SHIFT) - ((now - idle(entry, now)) >>> HALVING_SHIFT);
        return ((int) (entry >>> TICK_BITS) & COUNT_MAX) >>> Math.min(halvings, Integer.SIZE - 1);
    }
}
