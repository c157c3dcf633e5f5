package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link CollectionView} that asks the node's {@link FieldCounts} and updates them.
 * Confined to its thread.
 */
final class CountedFields {
    private final FieldCounts counts;
    private final CriticalSection section;
    private final Overlay overlay;

    CountedFields(FieldCounts counts, CriticalSection section, Overlay overlay) {
        this.counts = counts;
        this.section = section;
        this.overlay = overlay;
    }

    /** Returns null if the hash would have to be scanned. */
    FieldCount.@Nullable Tally known(Key key, Record header) {
        return counts.tally(key, header, section.nowMillis());
    }

    /** Has the hash scanned unless its count is known. */
    FieldCount.Tally tally(Key key, Record header, Consumer<FieldCount> scan) {
        FieldCount.Tally known = known(key, header);
        return known != null ? known : count(key, header, scan);
    }

    /** A scan has found no element. The next command need not pass all expired fields again. */
    void foundEmpty(Key key, Record header) {
        if (header.collectionType() == CollectionType.HASH && header.hasEnds()) {
            FieldCount.Tally ignored = count(key, header, _ -> {});
        }
    }

    private FieldCount.Tally count(Key key, Record header, Consumer<FieldCount> scan) {
        // A scan that may miss fields must not answer for other clients.
        FieldCounts keeper = overlay.source().gathersAll(key) ? counts : new FieldCounts();
        return keeper.count(key, header, section.nowMillis(), scan);
    }

    /**
     * Called before the changes of a large collection are written. Returns the count that {@link #end} takes.
     *
     * @param expiryOf the expiry of a field before the changes, or {@link FieldCount#ABSENT}
     */
    @Nullable
    FieldCount beginChange(Key key, Record header, ElementChanges made, ToLongFunction<byte[]> expiryOf) {
        FieldCount count = counts.of(key);
        if (count == null) {
            return null;
        }
        // The new header will also have what this node holds beside the header that was read.
        Record held = overlay.commit().heldBeside(key);
        if (!overlay.source().gathersAll(key) || (held != null && !header.covers(held))) {
            counts.forget(key, count);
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
        return counts.change(key, count, header, changes, section.nowMillis()) ? count : null;
    }

    /** The same before the key itself gets another expiry, which changes the header and no field. */
    @Nullable
    FieldCount beginExpire(Key key, Record header) {
        FieldCount count = counts.of(key);
        return count != null && counts.change(key, count, header, List.of(), section.nowMillis()) ? count : null;
    }

    /** The change has been staged, with this header. */
    static void end(@Nullable FieldCount count, Record header) {
        if (count != null) {
            count.written(FieldCounts.versionOf(header));
        }
    }
}
