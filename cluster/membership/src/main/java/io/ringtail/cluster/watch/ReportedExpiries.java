package io.ringtail.cluster.watch;

import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;

/** The keys and moments whose expiry was reported last, within a bound on memory. Safe for concurrent use. */
final class ReportedExpiries {
    private final RecentKeys<Boolean> recent;

    ReportedExpiries(long bytesMax) {
        recent = new RecentKeys<>(bytesMax);
    }

    void add(Key key, long millis) {
        recent.put(nameAt(key, millis), true, 0);
    }

    boolean has(Key key, long millis) {
        return recent.get(nameAt(key, millis)) != null;
    }

    private static ByteBuffer nameAt(Key key, long millis) {
        return ByteBuffer.allocate(key.size() + Long.BYTES)
                .put(key.bytes(), 0, key.size())
                .putLong(millis)
                .flip();
    }
}
