package io.ringtail.server.session;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.view.Absence;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.record.ValuePart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key that a client watches, with the version that it had then. Immutable.
 *
 * @param untilMillis when the next field of a hash expires, which changes the hash and not its version
 * @param absence null if the key existed, or if another node has sent this
 * @param entries null unless the key is a stream with entries; also null if another node has sent this
 */
@SuppressWarnings("ArrayRecordComponent") // equal only to what is made of the same array
public record WatchedKey(
        int database, byte[] key, boolean live, long hlc, long actor, long expiryHlc, long untilMillis,
        @Nullable Absence absence, @Nullable Entries entries) {

    /** Reads what tells the entries of a stream from any others; empty if the key has no such entries. */
    public interface Streams {
        List<Long> entriesVersion(Key key);
    }

    /** A stream without its consumer groups. As in Redis, what consumers do is no change of the key. */
    public record Entries(List<Long> version, long expireAtMillis) {
        static @Nullable Entries read(Key key, Record header, Streams streams) {
            long expireAtMillis = header.expireAtMillis();
            List<Long> version = header.collectionType() == CollectionType.STREAM ? streams.entriesVersion(key) : List.of();
            return version.isEmpty() ? null : new Entries(version, expireAtMillis);
        }
    }

    public WatchedKey(int database, byte[] key, boolean live, long hlc, long actor, long expiryHlc) {
        this(database, key, live, hlc, actor, expiryHlc, Long.MAX_VALUE, null, null);
    }

    /** The key as it is now. {@code spare} and {@code hash} are overwritten. */
    public static WatchedKey read(
            DataView data, int database, byte[] key, Record spare, OpenCollection hash, Streams streams) {
        WatchedKey seen = readVersion(data, database, key, spare);
        if (!seen.live) {
            return new WatchedKey(database, key, false, 0, 0, 0, Long.MAX_VALUE, Absence.of(spare, data), null);
        }
        long untilMillis = Long.MAX_VALUE;
        if (spare.collectionType() == CollectionType.HASH && (spare.hasEnds() || spare.isPointer())) {
            OpenCollection.Found ignored = hash.open(new Key().set(database, key), CollectionType.HASH);
            untilMillis = hash.nextEndMillis();
        }
        Entries entries = Entries.read(new Key().set(database, key), spare, streams);
        return new WatchedKey(database, key, true, seen.hlc, seen.actor, seen.expiryHlc, untilMillis, null, entries);
    }

    private static WatchedKey readVersion(DataView data, int database, byte[] key, Record spare) {
        if (!data.read(new Key().set(database, key), spare, ValuePart.NONE)) {
            return new WatchedKey(database, key, false, 0, 0, 0);
        }
        return new WatchedKey(database, key, true, versionOf(spare, data), spare.actor(), spare.expiryHlc());
    }

    /** Of a live record. It changes with each write of the value. */
    public static long versionOf(Record live, DataView data) {
        if (!live.isCausal()) {
            return live.hlc();
        }
        // The write-back of a resident tree keeps the time of its last change. The digest has the root's size too.
        if (data.isAlone() && TreeHeader.hasSoleRoot(live)) {
            return live.maxHlc();
        }
        if (TreeHeader.isChained(live)) {
            return TreeHeader.changeHash(live);
        }
        // Where siblings are kept, a write may leave the version that is shown as it was.
        return new Digest().set(live).hash(0);
    }

    /** What another node is to compare. Once a field has expired, that is a version which no key has. */
    public WatchedKey asOf(long nowMillis) {
        return new WatchedKey(database, key, live && nowMillis < untilMillis, hlc, actor, expiryHlc);
    }

    public boolean isUnchanged(DataView data, Record spare, Streams streams) {
        WatchedKey now = readVersion(data, database, key, spare);
        if (asOf(data.nowMillis()).equals(now)) {
            return absence == null || absence.hasLasted(spare);
        }
        return entries != null && now.live && entries.equals(Entries.read(new Key().set(database, key), spare, streams));
    }
}
