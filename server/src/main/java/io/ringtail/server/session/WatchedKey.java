package io.ringtail.server.session;

import io.ringtail.cluster.execution.DataView;
import io.ringtail.cluster.message.Digest;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;

/** A key that a client watches, with the version that it had then. Immutable. */
@SuppressWarnings("ArrayRecordComponent") // equal only to what is made of the same array
public record WatchedKey(int database, byte[] key, boolean live, long hlc, long actor, long expiryHlc) {
    /** The key as it is now. {@code spare} is overwritten. */
    public static WatchedKey read(DataView data, int database, byte[] key, Record spare) {
        if (!data.read(new Key().set(database, key), spare, ValuePart.NONE)) {
            return new WatchedKey(database, key, false, 0, 0, 0);
        }
        // Where siblings are kept, a write may leave the version that is shown as it was.
        long version = spare.isCausal() ? new Digest().set(spare).hash(0) : spare.hlc();
        return new WatchedKey(database, key, true, version, spare.actor(), spare.expiryHlc());
    }

    public boolean isUnchanged(DataView data, Record spare) {
        return equals(read(data, database, key, spare));
    }
}
