package io.ringtail.cluster.view;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;

/** Says whether a reader sees less of a record now than it would have seen earlier. Pure. */
final class ExpirySince {
    private ExpirySince() {}

    /** The record shows what it holds at {@code nowMillis} afterwards. */
    static boolean isIn(Record record, long earlierMillis, long nowMillis) {
        boolean hasExpired = earlierMillis < nowMillis
                && record.isLive(earlierMillis)
                && (isDue(record.expireAtMillis(), nowMillis) || hasLostField(record, earlierMillis, nowMillis));
        boolean ignored = record.isLive(nowMillis);
        return hasExpired;
    }

    private static boolean isDue(long endMillis, long nowMillis) {
        return endMillis != 0 && endMillis <= nowMillis;
    }

    /** The header of a large hash knows only when its first field expires. From then on any field may have. */
    private static boolean hasLostField(Record header, long earlierMillis, long nowMillis) {
        if (header.collectionType() != CollectionType.HASH) {
            return false;
        }
        ShownElements fields = new ShownElements().of(header, earlierMillis);
        return isDue(fields.outsideEndMillis(), nowMillis) || fields.nextEndMillis() <= nowMillis;
    }
}
