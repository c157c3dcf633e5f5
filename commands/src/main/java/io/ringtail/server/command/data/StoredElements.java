package io.ringtail.server.command.data;

import io.ringtail.cluster.collection.ElementLoader;
import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.NamedElements;

/**
 * A set or a hash that a command stores in place of whatever a key holds, within the limits of its elements. Made for
 * one command; confined to its thread.
 */
final class StoredElements {
    /** Of a collection that cannot be written in the background, and is in memory as a whole. */
    private static final int HELD_BYTES_MAX = 256 << 20;

    private final Call call;
    private final Key key;
    private final CollectionType type;
    private final ElementLoader loader;

    /** @param key not to be changed until {@link #finish} */
    StoredElements(Call call, Key key, CollectionType type) {
        this.call = call;
        this.key = key;
        this.type = type;
        this.loader = new ElementLoader(call.data(), call.elements(), key, type);
    }

    /** Stores the collection whose header {@link Call#record} is under another key, with its expiry. */
    static void copy(Call call, Key from, Key to) {
        Record header = call.record();
        CollectionType type = header.collectionType();
        if (type == null) {
            throw new IllegalStateException("a collection of a later version");
        }
        long endMillis = header.expireAtMillis();
        StoredElements copy = new StoredElements(call, to, type);
        OpenCollection source = call.collection();
        boolean ignored = call.open(source, from, type);
        call.elements().maybeTakeLong(source.header());
        source.forEach((name, nameOffset, nameSize, value, offset, size) ->
                copy.add(name, nameOffset, nameSize, value, offset, size, source.endMillis()));
        copy.finish(endMillis);
    }

    long count() {
        return loader.count();
    }

    /** See {@link ElementLoader#add}. */
    void add(byte[] name, int nameOffset, int nameSize, byte[] value, int offset, int size, long endMillis) {
        Call.checkElement(key, nameSize);
        loader.add(name, nameOffset, nameSize, value, offset, size, endMillis);
        if (loader.heldBytes() > HELD_BYTES_MAX) {
            throw new CommandFailure("ERR the " + type.title() + " is too large for this command: its elements take"
                    + " more than " + HELD_BYTES_MAX + " bytes");
        }
    }

    /** @param endMillis of the key; 0 is never */
    void finish(long endMillis) {
        if (!call.data().bulk().isInBackground()) {
            NamedElements.checkBytes(key, loader.count());
        }
        loader.finish();
        if (endMillis != 0) {
            call.data().expire(key, endMillis);
        }
    }
}
