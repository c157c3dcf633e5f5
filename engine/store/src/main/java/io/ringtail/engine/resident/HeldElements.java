package io.ringtail.engine.resident;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The elements that the header of a large set or hash still holds, for the {@link ElementPacker}. In a cluster they
 * leave the header only two changes after the collection has become large. A collection that is loaded and then only
 * read may never get these changes. Reused; confined to one thread at a time.
 */
final class HeldElements {
    private final ShownElements shown = new ShownElements();
    private final Record own = new Record();

    static int compare(Key one, Key other) {
        return Key.compare(one.bytes(), 0, one.size(), other.bytes(), 0, other.size());
    }

    /** The keys that their records have or would have, in the order of the store. */
    Queue<Key> keys(Key collection, Record header) {
        List<Key> keys = new ArrayList<>();
        int type = header.causal().type();
        for (shown.of(header, ElementPacker.ANY_TIME); shown.next(); ) {
            keys.add(MemberKeys.set(
                    new Key(), collection, type, shown.nameArray(), shown.nameOffset(), shown.nameSize()));
        }
        keys.sort(HeldElements::compare);
        return new ArrayDeque<>(keys);
    }

    /**
     * An element as a read by its name finds it: its stored record together with what the header holds of it. Returns
     * null if the two parts expire at different times, because the result then depends on the time of the read.
     *
     * @param stored empty if the element has no record
     * @return valid until the next call
     */
    @Nullable
    Record withHeld(Record header, Key member, Record stored) {
        byte[] name = member.bytes();
        int offset = MemberKeys.memberOffset(member);
        int size = MemberKeys.memberSize(member);
        if (!shown.of(header, ElementPacker.ANY_TIME).find(name, offset, size)) {
            return stored;
        }
        CollectionType type = CollectionType.of(header.causal().type());
        if (type == null || !own.ofElement(header, type, name, offset, size)) {
            return null;
        }
        if (!stored.isEmpty() && header.hasMember(stored, ElementPacker.ANY_TIME)) {
            own.merge(stored);
        }
        boolean isLive = header.withoutVoidCounts(own).isLive(ElementPacker.ANY_TIME);
        return isLive && own.expireAtMillis() == shown.endMillis() ? own : null;
    }
}
