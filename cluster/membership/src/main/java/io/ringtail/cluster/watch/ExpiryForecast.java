package io.ringtail.cluster.watch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.watch.Deadlines.Deadline;
import io.ringtail.cluster.watch.Expiry.Kind;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import java.util.ArrayList;
import java.util.List;

/** Says what will expire of one record, unless it is written again. Pure. */
final class ExpiryForecast {
    private ExpiryForecast() {}

    /** The first moment after another at which a reader sees less of a record; {@link Long#MAX_VALUE} for none. */
    static long nextMillis(Record record, long afterMillis) {
        if (!record.hasEnds() || (record.isCausal() && !record.isLive(afterMillis))) {
            return Long.MAX_VALUE;
        }
        long ownMillis = ownMillis(record, afterMillis);
        return record.collectionType() == CollectionType.HASH && record.causal().hasElementEnds()
                ? Math.min(
                        ownMillis, new ShownElements().of(record, afterMillis).nextEndMillis())
                : ownMillis;
    }

    private static long ownMillis(Record record, long afterMillis) {
        return record.expireAtMillis() > afterMillis ? record.expireAtMillis() : Long.MAX_VALUE;
    }

    /** The deadline at {@link #nextMillis}. */
    static Deadline next(Key key, Record record, long afterMillis) {
        long firstMillis = nextMillis(record, afterMillis);
        if (firstMillis == Long.MAX_VALUE) {
            return Deadline.NEVER;
        }
        long ownMillis = ownMillis(record, afterMillis);
        Expiry first = at(key, record, firstMillis, ownMillis);
        long lastMillis = record.lastEndMillis();
        List<Expiry> expected =
                lastMillis > firstMillis ? List.of(first, at(key, record, lastMillis, ownMillis)) : List.of(first);
        // The writer goes on with the record, which shows what it holds at the moment asked for last.
        boolean ignored = record.isLive(afterMillis);
        return new Deadline(firstMillis, Deadlines.copyOf(key), record.maxHlc(), record.maxActor(), expected);
    }

    /**
     * Whether a record goes on with a value or a collection that was to expire as a whole at a deadline. Its writer has
     * then seen the key alive. A writer that finds the key expired begins it anew.
     */
    static boolean outlives(Record written, Deadline deadline) {
        return deadline.expectedKind() == Kind.KEY
                && written.isCausal()
                && written.isLive(deadline.millis() - 1)
                && HybridLogicalClock.millis(written.hlc()) < deadline.millis();
    }

    /** The same deadline with the names of the fields that it expects to expire. */
    static Deadline withFields(Deadline deadline, Key key, Record record, long afterMillis) {
        if (deadline.expected().isEmpty() || key.hasSubkey()) {
            return deadline;
        }
        List<Expiry> expected = deadline.expected().stream()
                .map(each -> new Expiry(each.kind(), each.millis(), fieldsEndingAt(record, each.millis())))
                .toList();
        // As in next: the writer goes on with the record.
        boolean ignored = record.isLive(afterMillis);
        return new Deadline(deadline.millis(), deadline.key(), deadline.writtenHlc(), deadline.writer(), expected);
    }

    /** Of the fields that the header of a hash holds itself; none if the key expires as a whole then. */
    static List<String> fieldsEndingAt(Record header, long millis) {
        List<String> names = new ArrayList<>();
        if (header.isLive(millis - 1)
                && header.collectionType() == CollectionType.HASH
                && header.expireAtMillis() != millis) {
            ShownElements fields = new ShownElements().of(header, millis - 1);
            while (fields.next()) {
                if (fields.endMillis() == millis) {
                    names.add(new String(fields.nameArray(), fields.nameOffset(), fields.nameSize(), ISO_8859_1));
                }
            }
        }
        return names;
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
