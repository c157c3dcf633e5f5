package io.ringtail.cluster.collection;

import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.resident.HashSpan;
import io.ringtail.engine.resident.SortedElements;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@link SortedElements} as the records of a collection, from a hash on. Confined to one thread. */
final class PackedMembers implements PausingCursor {
    private final SortedElements elements;
    private final Key collection;
    private final int type;
    private final long fromHash;
    private final Key key = new Key();
    private final Record record = new Record();
    private boolean isPaused;

    /** @param collection not to be changed before this is closed */
    PackedMembers(SortedElements elements, Key collection, int type, long fromHash) {
        this.elements = elements;
        this.collection = collection;
        this.type = type;
        this.fromHash = fromHash;
    }

    /** Some names from a hash on, and behind the last from the first. Returns null if a span is not at hand. */
    static @Nullable List<byte[]> names(Function<HashSpan, @Nullable SortedElements> spans, long fromHash, int wanted) {
        List<byte[]> names = new ArrayList<>(wanted);
        boolean isAround = false;
        // The spans double, because most elements may have expired.
        for (long from = fromHash, count = wanted; names.size() < wanted; count *= 2) {
            SortedElements each = spans.apply(new HashSpan(from, (int) Math.min(count, Integer.MAX_VALUE - 1)));
            if (each == null) {
                return null;
            }
            while (names.size() < wanted && each.next(from)) {
                if (isAround && Long.compareUnsigned(each.hash(), fromHash) >= 0) {
                    return names;
                }
                names.add(each.name());
            }
            from = each.endHash();
            if (from == 0 && isAround) {
                break;
            }
            isAround |= from == 0;
        }
        return names;
    }

    @Override
    public boolean next() {
        if (!elements.next(fromHash)) {
            isPaused = elements.endHash() != 0;
            return false;
        }
        key.setElement(collection, type, elements.hash(), elements.array(), elements.nameOffset(), elements.nameSize());
        // Nobody looks at the version: a command that changes an element reads its record.
        record.setValue(1, 1, elements.endMillis(), elements.array(), elements.valueOffset(), elements.valueSize());
        return true;
    }

    @Override
    public boolean isPaused() {
        return isPaused;
    }

    @Override
    public long pausedAt() {
        return elements.endHash();
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public Record record() {
        return record;
    }

    @Override
    public void close() {}
}
