package io.ringtail.cluster.collection;

import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.scan.ScanWitness;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Witnesses;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The {@link FieldCount}s of the large hashes that were counted last. The header of a large hash knows its count only
 * until the first field expires. Without these, every {@code HLEN} after that would scan all fields.
 *
 * <p>One for each node. Safe for concurrent use: each caller brings the overlay of its own thread. Any count may be
 * forgotten at any time.
 */
final class FieldCounts {
    private static final int HASHES_MAX = 64;

    /** About 4 MiB. */
    private static final int WEIGHT_MAX = 3 * FieldCount.EXPIRIES_MAX;

    /** Guarded by this. The count that was used longest ago comes first. */
    private final LinkedHashMap<ByteBuffer, FieldCount> counts = new LinkedHashMap<>(16, 0.75f, true);

    /** Spares writers the monitor on a node where no field expires. */
    private volatile boolean isUsed;

    private final Store store;

    FieldCounts(Store store) {
        this.store = store;
    }

    /** Differs for any two states of a header, also for those that nodes have written at the same time. */
    private static long versionOf(Record header) {
        return new Digest().set(header).hash(0);
    }

    private @Nullable FieldCount of(Key key) {
        if (!isUsed) {
            return null;
        }
        synchronized (this) {
            return counts.get(ByteBuffer.wrap(key.bytes(), 0, key.size()));
        }
    }

    /** Returns null if the hash would have to be scanned. */
    FieldCount.@Nullable Tally known(Overlay overlay, Key key, Record header) {
        FieldCount count = of(key);
        FieldCount.Tally tally = count == null
                ? null
                : count.tally(versionOf(header), overlay.section().nowMillis());
        if (Witnesses.ARE_ON && tally != null && !overlay.section().readsOneReplica()) {
            witness(overlay, key, header, tally);
        }
        return tally;
    }

    /** Only a single node and a trusting leader surely hold all fields of their header. */
    private void witness(Overlay overlay, Key key, Record header, FieldCount.Tally tally) {
        if (overlay.isAlone() || overlay.commit().holdsOnlyWhatWasRead(key)) {
            // The count may be as of another thread's later time, and holds from then until the next expiry.
            long millis =
                    Math.min(tally.nextExpiryMillis() - 1, overlay.section().nowMillis() + FieldCount.LAG_MILLIS_MAX);
            ScanWitness.checkFieldCount(store, key, header, millis, tally.count());
        }
    }

    /** Has the hash scanned unless its count is known. */
    FieldCount.Tally tally(Overlay overlay, Key key, Record header, Consumer<FieldCount> scan) {
        FieldCount.Tally known = known(overlay, key, header);
        return known != null ? known : count(overlay, key, header, scan);
    }

    /** A scan has found no element. The next command need not pass all expired fields again. */
    void foundEmpty(Overlay overlay, Key key, Record header) {
        if (header.collectionType() == CollectionType.HASH && header.hasEnds()) {
            FieldCount.Tally ignored = count(overlay, key, header, _ -> {});
        }
    }

    /**
     * Called before the changes of a large collection are written. Returns the count that {@link #end} takes.
     *
     * @param expiryOf the expiry of a field before the changes, or {@link FieldCount#ABSENT}
     */
    @Nullable
    FieldCount beginChange(
            Overlay overlay, Key key, Record header, ElementChanges made, ToLongFunction<byte[]> expiryOf) {
        FieldCount count = of(key);
        if (count == null) {
            return null;
        }
        // The new header will also have what this node holds beside the header that was read.
        Record held = overlay.commit().heldBeside(key);
        if (!overlay.source().gathersAll(key) || (held != null && !header.covers(held))) {
            forget(key, count);
            return null;
        }
        List<FieldCount.Change> changes = new ArrayList<>(made.count());
        for (int i = 0; i < made.count(); i++) {
            byte[] name = made.name(i);
            long before = made.isThere(i) ? expiryOf.applyAsLong(name) : FieldCount.ABSENT;
            long after = switch (made.kind(i)) {
                case PUT -> made.endMillis(i);
                case REMOVE -> FieldCount.ABSENT;
                case ADD -> before == FieldCount.ABSENT ? 0 : before;
            };
            changes.add(new FieldCount.Change(MemberKeys.hash(name, 0, name.length), before, after));
        }
        return change(overlay, key, count, header, changes) ? count : null;
    }

    /** The same before the key itself gets another expiry, which changes the header and no field. */
    @Nullable
    FieldCount beginExpire(Overlay overlay, Key key, Record header) {
        FieldCount count = of(key);
        return count != null && change(overlay, key, count, header, List.of()) ? count : null;
    }

    /** The change has been staged, with this header. */
    static void end(@Nullable FieldCount count, Record header) {
        if (count != null) {
            count.written(versionOf(header));
        }
    }

    /** Has a hash scanned, and keeps the count unless another thread is scanning the same hash. */
    private FieldCount.Tally count(Overlay overlay, Key key, Record header, Consumer<FieldCount> scan) {
        FieldCount count = new FieldCount(versionOf(header), overlay.section().nowMillis());
        // A scan that may miss fields must not answer for other clients.
        if (overlay.source().gathersAll(key) && !overlay.section().readsOneReplica()) {
            synchronized (this) {
                isUsed = true;
                counts.merge(
                        ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size())),
                        count,
                        (known, _) -> known.isScanning() ? known : count);
            }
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
    private boolean change(Overlay overlay, Key key, FieldCount count, Record before, List<FieldCount.Change> changes) {
        boolean follows =
                count.change(versionOf(before), changes, overlay.section().nowMillis());
        if (!follows) {
            forget(key, count);
        }
        trim();
        return follows;
    }

    private synchronized void forget(Key key, FieldCount count) {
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
