package io.ringtail.cluster.watch;

import io.ringtail.cluster.watch.Deadlines.Deadline;
import io.ringtail.cluster.watch.Expiry.Kind;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import java.util.List;

/** Says what will expire of one record, unless it is written again. Pure. */
final class ExpiryForecast {
    private ExpiryForecast() {}

    /** The first moment after another at which a reader sees less of a record. */
    static Deadline next(Key key, Record record, long afterMillis) {
        if (!record.hasEnds() || (record.isCausal() && !record.isLive(afterMillis))) {
            return Deadline.NEVER;
        }
        long ownMillis = record.expireAtMillis() > afterMillis ? record.expireAtMillis() : Long.MAX_VALUE;
        long firstMillis = record.collectionType() == CollectionType.HASH
                ? Math.min(
                        ownMillis, new ShownElements().of(record, afterMillis).nextEndMillis())
                : ownMillis;
        if (firstMillis == Long.MAX_VALUE) {
            return Deadline.NEVER;
        }
        Expiry first = at(key, record, firstMillis, ownMillis);
        long lastMillis = record.lastEndMillis();
        List<Expiry> expected =
                lastMillis > firstMillis ? List.of(first, at(key, record, lastMillis, ownMillis)) : List.of(first);
        // The writer goes on with the record, which shows what it holds at the moment asked for last.
        boolean ignored = record.isLive(afterMillis);
        return new Deadline(firstMillis, Deadlines.copyOf(key), record.maxHlc(), record.maxActor(), expected);
    }

    /** @param ownMillis the expiry of the record as a whole. Earlier moments are those of a hash's fields */
    private static Expiry at(Key key, Record record, long millis, long ownMillis) {
        boolean stays = record.isLive(millis);
        if (millis < ownMillis) {
            return new Expiry(stays ? Kind.FIELDS : Kind.LAST_FIELDS, millis);
        }
        return new Expiry(stays ? Kind.OTHER : key.hasSubkey() ? Kind.FIELDS : Kind.KEY, millis);
    }
}
