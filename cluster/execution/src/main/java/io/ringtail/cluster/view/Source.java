package io.ringtail.cluster.view;

import io.ringtail.cluster.scan.KeyFilter;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.DeltaRange;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.resident.HashSpan;
import io.ringtail.engine.resident.SortedElements;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Where a {@link DataView} reads what its command has not changed: this node's store, records fetched from
 * replicas, or replicas that a worker waits for.
 *
 * <p>Every method may throw {@link Restart}. Confined to its thread.
 */
public interface Source {
    /** Reads at least a part of a record, visible or not. {@code into} is empty when there is none. */
    void read(Key key, Record into, ValuePart part);

    /**
     * Announces a read, so that several records are fetched together.
     *
     * @return false when the record has to be fetched first
     */
    default boolean expect(Key key) {
        return true;
    }

    /** Brings what reads of these keys will touch closer to the processor. */
    default void prefetch(Key[] keys, int count) {}

    /** A command begins: what an earlier one has announced and not read is of no use to it. */
    default void forgetExpected() {}

    /** Scans elements from a hash on, which is unsigned. Only where elements have records of their own. */
    PausingCursor members(Key key, Record header, long fromHash);

    /** The elements of a span, if they are at hand; else null. Only where elements have records of their own. */
    default @Nullable SortedElements packed(Key key, Record header, HashSpan span) {
        return null;
    }

    /** The names of as many elements as wanted, from a hash on and then from the first. Likewise. */
    List<byte[]> gather(Key key, Record header, long fromHash, int wanted, boolean toChange);

    /** The deltas that are to be found in a range, in the order of their times. */
    List<Delta> deltas(DeltaRange range);

    default long countMembers(Key key, Record header) {
        return members(key, header, 0).countRest();
    }

    /** Whether {@link #gather} finds every acknowledged element. Not at levels whose reads may miss writes. */
    default boolean gathersAll(Key key) {
        return true;
    }

    /** See {@link DataView#scan}. */
    PausingCursor scan(int database, long fromToken, long throughToken);

    /** Of the hash slots {@code [firstSlot, endSlot)}. */
    default long countKeys(int database, int firstSlot, int endSlot) {
        return scan(database, HashSlot.firstToken(firstSlot), HashSlot.lastToken(endSlot - 1))
                .countRest();
    }

    /** The same for each of the slots by itself. */
    default long[] countKeysBySlot(int database, int firstSlot, int endSlot) {
        return IntStream.range(firstSlot, endSlot)
                .mapToLong(slot -> countKeys(database, slot, slot + 1))
                .toArray();
    }

    default void eachKey(int database, KeyFilter filter, Consumer<Key> taker) {
        eachKey(scan(database, 0, -1), filter, taker);
    }

    /** Closes the cursor. */
    static void eachKey(RecordCursor cursor, KeyFilter filter, Consumer<Key> taker) {
        try (cursor) {
            while (cursor.next()) {
                Key key = cursor.key();
                if (filter.takes(key.bytes(), key.userKeyOffset(), key.userKeySize())) {
                    taker.accept(key);
                }
            }
        }
    }
}
