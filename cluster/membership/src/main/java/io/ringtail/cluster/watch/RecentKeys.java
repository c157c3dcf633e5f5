package io.ringtail.cluster.watch;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** A value for each of the encoded keys that were used last, within a bound on memory. Safe for concurrent use. */
final class RecentKeys<V> {
    private static final int ENTRY_BYTES = 200;

    private record Sized<V>(V value, int bytes) {}

    private final long bytesMax;
    private final LinkedHashMap<ByteBuffer, Sized<V>> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    RecentKeys(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    synchronized @Nullable V get(ByteBuffer key) {
        Sized<V> entry = entries.get(key);
        return entry == null ? null : entry.value;
    }

    /** The newest entry stays, however large it is. */
    synchronized void put(ByteBuffer key, V value, int valueBytes) {
        Sized<V> entry = new Sized<>(value, ENTRY_BYTES + key.limit() + valueBytes);
        Sized<V> replaced = entries.put(key, entry);
        bytes += entry.bytes - (replaced == null ? 0 : replaced.bytes);
        while (bytes > bytesMax && entries.size() > 1) {
            bytes -= entries.pollFirstEntry().getValue().bytes;
        }
    }
}
