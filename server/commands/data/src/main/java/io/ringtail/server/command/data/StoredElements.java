package io.ringtail.server.command.data;

import io.ringtail.cluster.collection.ElementLoader;
import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.NamedElements;

/**
 * A set or a hash that a command stores in place of whatever a key holds, within the limits of its elements. Made for
 * one command; confined to its thread.
 */
final class StoredElements {
    /** Of a collection that is dumped or cannot be written in the background, and is in memory as a whole. */
    private static final int HELD_BYTES_MAX = 256 << 20;

    /** What a dumped element takes beside its bytes. */
    private static final int OVERHEAD = 64;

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
        long endMillis = call.record().expireAtMillis();
        if (!call.record().hasElementsOutside() && !call.record().isPointer()) {
            // A header has its elements in the order of their arrival, and a spill needs that of their hashes.
            write(call, to, read(call, from), endMillis);
            return;
        }
        StoredElements copy = new StoredElements(call, to, typeOfRead(call));
        OpenCollection source = call.collection();
        boolean ignored = call.open(source, from, copy.type);
        call.elements().maybeTakeLong(source.header());
        source.forEach((name, nameOffset, nameSize, value, offset, size) ->
                copy.add(name, nameOffset, nameSize, value, offset, size, source.endMillis()));
        copy.finish(endMillis);
    }

    /** All of the collection whose header {@link Call#record} is, to be dumped. */
    static ElementChanges read(Call call, Key from) {
        ElementChanges elements = new ElementChanges().begin(typeOfRead(call));
        OpenCollection source = call.collection();
        boolean ignored = call.open(source, from, elements.type());
        long[] bytes = {0};
        source.forEach((name, nameOffset, nameSize, value, offset, size) -> {
            bytes[0] += OVERHEAD + nameSize + size;
            checkHeld(elements.type(), bytes[0]);
            elements.putCopy(name, nameOffset, nameSize, value, offset, size, source.endMillis());
        });
        return elements;
    }

    /** Stores elements that are in memory as a whole. */
    static void write(Call call, Key to, ElementChanges elements, long endMillis) {
        for (int i = 0; i < elements.count(); i++) {
            Call.checkElement(to, elements.name(i).length);
        }
        NamedElements.checkBytes(to, elements.count());
        new ElementLoader(call.data(), call.elements(), to, elements.type()).store(elements);
        if (endMillis != 0) {
            call.data().expire(to, endMillis);
        }
    }

    private static CollectionType typeOfRead(Call call) {
        CollectionType type = call.record().collectionType();
        if (type == null) {
            throw new IllegalStateException("a collection of a later version");
        }
        return type;
    }

    long count() {
        return loader.count();
    }

    /** See {@link ElementLoader#add}. */
    void add(byte[] name, int nameOffset, int nameSize, byte[] value, int offset, int size, long endMillis) {
        Call.checkElement(key, nameSize);
        loader.add(name, nameOffset, nameSize, value, offset, size, endMillis);
        checkHeld(type, loader.heldBytes());
    }

    private static void checkHeld(CollectionType type, long bytes) {
        if (bytes > HELD_BYTES_MAX) {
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
