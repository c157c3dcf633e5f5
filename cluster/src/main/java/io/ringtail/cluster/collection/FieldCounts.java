package io.ringtail.cluster.collection;

import io.ringtail.cluster.message.Digest;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link FieldCount}s of the large hashes that were counted last. The header of a large hash knows its count only
 * until the first field expires. Without these, every {@code HLEN} after that would scan all fields.
 *
 * <p>One for each node. Safe for concurrent use. Any count may be forgotten at any time.
 */
final class FieldCounts {
    private static final int HASHES_MAX = 64;

    /** About 4 MiB. */
    private static final int WEIGHT_MAX = 3 * FieldCount.EXPIRIES_MAX;

    /** Guarded by this. The count that was used longest ago comes first. */
    private final LinkedHashMap<ByteBuffer, FieldCount> counts = new LinkedHashMap<>(16, 0.75f, true);

    /** Spares writers the monitor on a node where no field expires. */
    private volatile boolean isUsed;

    /** Differs for any two states of a header, also for those that nodes have written at the same time. */
    static long versionOf(Record header) {
        return new Digest().set(header).hash(0);
    }

    @Nullable
    FieldCount of(Key key) {
        if (!isUsed) {
            return null;
        }
        synchronized (this) {
            return counts.get(ByteBuffer.wrap(key.bytes(), 0, key.size()));
        }
    }

    /** Returns null if the hash has to be scanned. */
    FieldCount.@Nullable Tally tally(Key key, Record header, long nowMillis) {
        FieldCount known = of(key);
        return known == null ? null : known.tally(versionOf(header), nowMillis);
    }

    /** Has a hash scanned, and keeps the count unless another thread is scanning the same hash. */
    FieldCount.Tally count(Key key, Record header, long nowMillis, Consumer<FieldCount> scan) {
        FieldCount count = new FieldCount(versionOf(header), nowMillis);
        synchronized (this) {
            isUsed = true;
            counts.merge(
                    ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size())),
                    count,
                    (known, _) -> known.isScanning() ? known : count);
        }
        try {
            scan.accept(count);
            return count.endScan();
        } finally {
            if (count.isScanning()) {
                forget(key, count);
            }
            trim();
        }
    }

    /** See {@link FieldCount#change}. Forgets a count that cannot follow. */
    boolean change(Key key, FieldCount count, Record before, List<FieldCount.Change> changes, long nowMillis) {
        boolean follows = count.change(versionOf(before), changes, nowMillis);
        if (!follows) {
            forget(key, count);
        }
        trim();
        return follows;
    }

    synchronized void forget(Key key, FieldCount count) {
        counts.remove(ByteBuffer.wrap(key.bytes(), 0, key.size()), count);
    }

    private synchronized void trim() {
        int weight = 0;
        for (FieldCount count : counts.values()) {
            weight += count.weight();
        }
        while (counts.size() > HASHES_MAX || (weight > WEIGHT_MAX && counts.size() > 1)) {
            weight -= counts.pollFirstEntry().getValue().weight();
        }
    }
}
