package io.ringtail.cluster.execution;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;

/** Members put into a set or taken out, by their keys. */
public final class SetChanges {
    private SetChanges() {}

    public static ElementChanges of(boolean adds, Key... members) {
        ElementChanges changes = new ElementChanges().begin(CollectionType.SET);
        for (Key member : members) {
            int offset = MemberKeys.memberOffset(member);
            if (adds) {
                changes.put(member.bytes(), offset, member.size() - offset, new byte[0], 0, 0, 0, false);
            } else {
                changes.remove(member.bytes(), offset, member.size() - offset);
            }
        }
        return changes;
    }
}
