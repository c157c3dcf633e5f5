package io.ringtail.server.command.data;

import io.ringtail.cluster.collection.ElementLoader;
import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.NamedElements;

/**
 * All of a collection, read to be dumped. It is in memory as a whole, {@value #MAX_BYTES} bytes at
 * most. Made for one command; confined to its thread.
 */
final class CopiedCollection {
    private static final int MAX_BYTES = 256 << 20;
    /** What an element takes beside its bytes. */
    private static final int OVERHEAD = 64;

    private final ElementChanges elements = new ElementChanges();
    private long bytes;

    private CopiedCollection(CollectionType type) {
        elements.begin(type);
    }

    /** Reads the collection whose header {@link Call#record} is. */
    static CopiedCollection read(Call call, Key from) {
        Record header = call.record();
        CollectionType type = header.collectionType();
        if (type == null) {
            throw new IllegalStateException("a collection of a later version");
        }
        CopiedCollection copy = new CopiedCollection(type);
        OpenCollection source = call.collection();
        boolean ignored = call.open(source, from, type);
        source.forEach((name, nameOffset, nameSize, value, offset, size) -> {
            copy.bytes += OVERHEAD + nameSize + size;
            if (copy.bytes > MAX_BYTES) {
                throw new CommandFailure("ERR the " + type.title()
                        + " is too large for this command: its elements take more than "
                        + MAX_BYTES + " bytes");
            }
            copy.elements.putCopy(name, nameOffset, nameSize, value, offset, size, source.endMillis());
        });
        return copy;
    }

    ElementChanges elements() {
        return elements;
    }

    /** Stores a collection in place of whatever a key holds. */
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
}
