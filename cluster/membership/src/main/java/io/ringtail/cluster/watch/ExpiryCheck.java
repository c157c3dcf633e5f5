package io.ringtail.cluster.watch;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.watch.Deadlines.Deadline;
import io.ringtail.cluster.watch.Expiry.Kind;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds in the store what has really expired at a deadline. One record does not tell: a field counts only if the header
 * of its hash shows it, and a large hash exists only while it has a field. Confined to one thread, which may block.
 */
final class ExpiryCheck {
    private final StoreSession data;
    private final RecentKeys<ByteBuffer> witnesses;
    private final Record header = new Record();
    private final Record witness = new Record();

    /** @param witnesses for large collections, an element that is likely to be there still. It spares a walk */
    ExpiryCheck(StoreSession data, RecentKeys<ByteBuffer> witnesses) {
        this.data = data;
        this.witnesses = witnesses;
    }

    /** Leaves {@code into} empty if the store has no record. */
    Record read(Key key, Record into) throws IOException {
        return data.get(key, into, ValuePart.NONE, true) == Lookup.FOUND ? into : into.clear();
    }

    /** Returns null if nothing has expired. The record is that of the deadline's key, which may be a field. */
    @Nullable
    Kind find(Key key, Record record, Deadline due, long nowMillis) throws IOException {
        return key.hasSubkey() ? ofField(key, record, due.millis(), nowMillis) : ofKey(key, record, due);
    }

    /** The fields that a hash has lost with a record, which is its header or one field. Walks nothing. */
    List<String> fields(Key key, Record record, long millis) throws IOException {
        if (!key.hasSubkey()) {
            return ExpiryForecast.fieldsEndingAt(record, millis);
        }
        boolean hasExpired = ExpiryForecast.next(key, record, millis - 1).millis() == millis
                && readHash(owner(key), millis)
                && header.hasMember(record, millis - 1)
                && !header.hasMember(record, millis);
        return hasExpired ? List.of(fieldName(key)) : List.of();
    }

    static String fieldName(Key field) {
        int offset = MemberKeys.memberOffset(field);
        return new String(field.bytes(), offset, MemberKeys.memberSize(field), StandardCharsets.ISO_8859_1);
    }

    /** Whether the hash of the field that was looked at last has been written since. Its header is in memory. */
    boolean hasChanged(Key hash) throws IOException {
        return read(hash, witness).maxHlc() != header.maxHlc();
    }

    private @Nullable Kind ofKey(Key key, Record record, Deadline due) throws IOException {
        long millis = due.millis();
        if (!record.isLive(millis - 1)) {
            // Compaction may have removed the value since it expired.
            return record.isEmpty() || record.maxHlc() == due.writtenHlc() ? due.expectedKind() : null;
        }
        Deadline found = ExpiryForecast.next(key, record, millis - 1);
        if (found.millis() != millis) {
            return due.expectedKind() == Kind.OTHER ? Kind.OTHER : null;
        }
        if (!exists(key, record, millis - 1)) {
            return null;
        }
        boolean wereLast = found.expectedKind() == Kind.FIELDS && !exists(key, record, millis);
        return wereLast ? Kind.LAST_FIELDS : found.expectedKind();
    }

    private @Nullable Kind ofField(Key key, Record field, long millis, long nowMillis) throws IOException {
        Key hash = owner(key);
        boolean hasDeadline = ExpiryForecast.next(key, field, millis - 1).millis() == millis;
        if (!hasDeadline || !readHash(hash, millis) || !header.hasMember(field, millis - 1)) {
            return null;
        }
        if (header.hasMember(field, millis)) {
            return Kind.OTHER;
        }
        // A command that has removed the other fields since the deadline has reported the end of the key itself.
        long writtenMillis = HybridLogicalClock.millis(header.maxHlc());
        boolean isWrittenSince =
                header.maxHlc() != field.maxHlc() && writtenMillis >= millis && writtenMillis <= nowMillis;
        return isWrittenSince || exists(hash, header, millis) ? Kind.FIELDS : Kind.LAST_FIELDS;
    }

    /** Whether a field that has been written again since its deadline was in the hash until then. */
    boolean wasInHash(Key hash, Deadline due) throws IOException {
        return readHash(hash, due.millis())
                && !header.causal().voidsChange(due.writtenHlc(), due.writer(), due.millis());
    }

    /** Whether the key was a hash until a moment, and has not expired as a whole then. */
    private boolean readHash(Key key, long millis) throws IOException {
        return read(key, header).isLive(millis - 1)
                && header.collectionType() == CollectionType.HASH
                && header.expireAtMillis() != millis;
    }

    boolean exists(Key key, Record record, long millis) throws IOException {
        if (!record.isLive(millis)) {
            return false;
        }
        return !record.showsCollection() || record.isSurelyFilled() || hasElement(key, record, millis);
    }

    private boolean hasElement(Key key, Record collection, long millis) throws IOException {
        int type = collection.causal().type();
        ByteBuffer name = Deadlines.copyOf(key);
        ByteBuffer likely = witnesses.get(name);
        if (likely != null && collection.hasMember(read(Deadlines.decode(likely), witness), millis)) {
            return true;
        }
        try (RecordCursor all = data.scanVersionsBehind(MemberKeys.before(key, type, 0), key.token(), key.token())) {
            while (all.next() && MemberKeys.isMember(all.key(), key, type)) {
                if (collection.hasMember(all.record(), millis)) {
                    witnesses.put(name, Deadlines.copyOf(all.key()), all.key().size());
                    return true;
                }
            }
        }
        return false;
    }

    /** The key that points to an inode at a moment; null if there is none. */
    static @Nullable Key nameOf(StoreSession data, Key inode, long millis) throws IOException {
        Record record = new Record();
        Key name = data.get(Inodes.backPointerKey(inode), record, true) == Lookup.FOUND ? Inodes.nameOf(record) : null;
        boolean pointsThere = name != null
                && data.get(name, record, true) == Lookup.FOUND
                && record.isLive(millis)
                && Inodes.pointsTo(record, inode);
        return pointsThere ? name : null;
    }

    /** The key of the collection that an element belongs to; any other key as it is. */
    static Key owner(Key key) {
        int size = key.userKeyOffset() + key.userKeySize();
        return key.hasSubkey() ? new Key().setEncoded(Arrays.copyOf(key.bytes(), size), 0, size) : key;
    }
}
