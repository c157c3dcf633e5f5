package io.ringtail.cluster.watch;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.TokenRanges;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * When keys expire next, as far as a bound on memory allows: the earliest deadlines are kept. Guarded by its
 * {@link KeyWatch}.
 *
 * <p>Invariant: no deadline before the {@linkplain #horizon horizon} has been dropped.
 *
 * <p>A deadline that is <i>parked</i> is never the {@linkplain #first first}, but a write of its key still finds it.
 */
final class Deadlines {
    private static final int ENTRY_BYTES = 260;

    /** A cache has millions of keys that expire in hours. Their deadlines would burden the collector all that time. */
    private static final int FAR_SHARE = 32;

    /**
     * When an encoded key expires, as a whole or in part. Ordered by time, then by key.
     *
     * @param writtenHlc with {@code writer}, the version of the record that says so
     * @param expected what expires then, and what expires last if that is later. Empty if only the store can tell
     */
    record Deadline(long millis, ByteBuffer key, long writtenHlc, long writer, List<Expiry> expected)
            implements Comparable<Deadline> {
        static final Deadline NEVER = before(Long.MAX_VALUE);

        /** Comes before all deadlines of a time. */
        static Deadline before(long millis) {
            return new Deadline(millis, ByteBuffer.allocate(0), 0, 0, List.of());
        }

        int heapBytes() {
            int bytes = ENTRY_BYTES + key.limit();
            for (int i = 0; i < expected.size(); i++) {
                bytes += expected.get(i).fieldBytes();
            }
            return bytes;
        }

        Deadline inDoubt() {
            return new Deadline(millis, key, writtenHlc, writer, List.of());
        }

        Expiry.@Nullable Kind expectedKind() {
            return expected.isEmpty() ? null : expected.getFirst().kind();
        }

        @Override
        public int compareTo(Deadline other) {
            return millis != other.millis ? Long.compare(millis, other.millis) : key.compareTo(other.key);
        }
    }

    private final long bytesMax;
    private final Map<ByteBuffer, Deadline> byKey = new HashMap<>();

    /** Only times and keys count here: the rest may have been {@linkplain #outdate outdated}. */
    private final TreeSet<Deadline> byTime = new TreeSet<>();

    private Deadline horizon = Deadline.NEVER;
    private long bytes;
    private long nearMillis = Long.MAX_VALUE;

    Deadlines(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    static ByteBuffer copyOf(Key key) {
        return ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size()));
    }

    static Key decode(ByteBuffer key) {
        return new Key().setEncoded(key.array(), 0, key.limit());
    }

    /** Keeps the time of a key's deadline, but has the store tell what expires. */
    void doubt(Key key) {
        Deadline known = find(key);
        if (known != null && remove(known)) {
            add(known.inDoubt());
        }
    }

    /** The same for keys that the store drops, which would look like purged ones. Reminders stay as they are. */
    void doubt(TokenRanges ranges) {
        byKey.values().stream()
                .filter(each -> each.writtenHlc != 0 && !each.expected.isEmpty())
                .map(each -> decode(each.key))
                .filter(ranges::contains)
                .toList()
                .forEach(this::doubt);
    }

    /**
     * Like {@link #doubt(Key)}, after a write of some version, and in constant time. The deadline must not be parked.
     */
    void outdate(Deadline known, long writtenHlc, long writer) {
        boolean isLater = Long.compareUnsigned(writtenHlc, known.writtenHlc) > 0;
        Deadline next =
                isLater ? new Deadline(known.millis, known.key, writtenHlc, writer, List.of()) : known.inDoubt();
        byKey.put(known.key, next);
        bytes += next.heapBytes() - known.heapBytes();
    }

    /** Of two deadlines of one key the earlier stays. */
    void add(Deadline deadline) {
        Deadline known = byKey.get(deadline.key);
        if (deadline.compareTo(known == null ? horizon : known) >= 0) {
            return;
        }
        if (known != null) {
            remove(known);
        }
        byKey.put(deadline.key, deadline);
        byTime.add(deadline);
        bytes += deadline.heapBytes();
        while (!byTime.isEmpty() && bytes > bytesMaxUpTo(byTime.last())) {
            horizon = current(byTime.last());
            remove(horizon);
        }
    }

    private long bytesMaxUpTo(Deadline last) {
        return last.millis > nearMillis ? bytesMax / FAR_SHARE : bytesMax;
    }

    /** Deadlines after this time are <i>far</i>. They are kept only while there are few deadlines. */
    void nearUntil(long millis) {
        nearMillis = millis;
    }

    @Nullable Deadline find(Key key) {
        return byKey.isEmpty() ? null : byKey.get(ByteBuffer.wrap(key.bytes(), 0, key.size()));
    }

    /** Returns whether it was there. */
    boolean remove(Deadline deadline) {
        boolean wasThere = byKey.remove(deadline.key, deadline);
        if (wasThere) {
            byTime.remove(deadline);
            bytes -= deadline.heapBytes();
        }
        return wasThere;
    }

    /** Returns whether it was there. */
    boolean park(Deadline deadline) {
        return deadline.equals(byKey.get(deadline.key)) && byTime.remove(deadline);
    }

    /** Does nothing if a write has replaced it meanwhile. */
    void unpark(Deadline deadline) {
        if (deadline.equals(byKey.get(deadline.key))) {
            byTime.add(deadline);
        }
    }

    Deadline first() {
        return byTime.isEmpty() ? Deadline.NEVER : current(byTime.first());
    }

    private Deadline current(Deadline ordered) {
        return Objects.requireNonNull(byKey.get(ordered.key));
    }

    /** The earliest deadline that was dropped. */
    Deadline horizon() {
        return horizon;
    }

    boolean hasRoom() {
        return bytes < bytesMax / 2;
    }

    /** Takes later deadlines again: the caller goes on to look for those that were dropped. */
    void liftHorizon() {
        horizon = Deadline.NEVER;
    }

    void clear(int database, long floorHlc) {
        // A hint or a hand-over may bring an old clearing, which spares later writes.
        byKey.values().stream()
                .filter(each -> (each.key.get(Key.DATABASE_OFFSET) & 0xFF) == database)
                .filter(each -> Long.compareUnsigned(each.writtenHlc, floorHlc) <= 0)
                .toList()
                .forEach(this::remove);
    }
}
