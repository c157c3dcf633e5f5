package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.cluster.view.CausalWrites;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;

/**
 * Stores a new set or hash in place of whatever a key holds. A small one is gathered, and is an ordinary change. The
 * elements of a large one are written as they come, in the {@linkplain BulkWrites background}, and the header last.
 *
 * <p>Made for one command; confined to its thread.
 */
public final class ElementLoader {
    private static final Context NOTHING = new Context();

    private final CollectionView elements;
    private final Overlay overlay;
    private final Pointer pointer;
    private final ElementChanges gathered = new ElementChanges();
    private final Record header = new Record();
    private final Context seen = new Context();
    private final Key elementKey = new Key();
    private final Record element = new Record();
    /** The name, or its new inode. */
    private Key key;

    private long count;

    /** The version of the elements; 0 while they are gathered. */
    private long hlc;

    /** When the first element expires; 0 is never. */
    private long firstEndMillis;

    /** @param key not to be changed until {@link #finish} */
    public ElementLoader(DataView data, CollectionView elements, Key key, CollectionType type) {
        this.pointer = new Pointer(data, elements);
        this.elements = elements;
        this.overlay = elements.overlay;
        this.key = key;
        gathered.begin(type);
    }

    public long count() {
        return count;
    }

    /** About what the elements take of the heap. */
    public long heldBytes() {
        return gathered.bytes() + 100L * gathered.count();
    }

    /** Adds an element with a new name. Those of a large collection come in the order of their hashes. */
    public void add(byte[] name, int nameOffset, int nameSize, byte[] value, int offset, int size, long endMillis) {
        count++;
        if (hlc != 0) {
            write(name, nameOffset, nameSize, value, offset, size, endMillis);
            return;
        }
        gathered.putCopy(name, nameOffset, nameSize, value, offset, size, endMillis);
        if (overlay.bulk.isLong(count, gathered.bytes() + count * key.size())) {
            overlay.bulk.takeLong();
            if (overlay.bulk.isInBackground()) {
                beginWriting();
            }
        }
    }

    private void beginWriting() {
        if (elements.inodes.mayCreate(key)) {
            key = pointer.allocate(key, gathered.type(), 0);
        }
        overlay.commit().checkState(key);
        CausalWrites.read(overlay, key, seen, header);
        CausalWrites.maybeBury(overlay, key, seen, header);
        hlc = CausalWrites.tick(
                elements.node.clock,
                overlay.section().nowMillis(),
                header.detach().maxHlc());
        for (int i = 0; i < gathered.count(); i++) {
            byte[] name = gathered.name(i);
            byte[] value = gathered.value(i);
            write(name, 0, name.length, value, 0, value.length, gathered.endMillis(i));
        }
    }

    private void write(byte[] name, int nameOffset, int nameSize, byte[] value, int offset, int size, long endMillis) {
        firstEndMillis = CollectionWriter.earlier(firstEndMillis, endMillis);
        MemberKeys.set(elementKey, key, gathered.type().id(), name, nameOffset, nameSize);
        element.clear().addSibling(hlc, elements.node.store.actor(), NOTHING, value, offset, size, endMillis);
        overlay.bulk.write(elementKey, element, false);
    }

    /** Makes the collection the key's value. At least one element has been added. */
    public void finish() {
        if (hlc == 0) {
            store(gathered);
            return;
        }
        long nowMillis = overlay.section().nowMillis();
        header.changeOutside(
                hlc, elements.node.store.actor(), gathered, seen, true, nowMillis, false, count, firstEndMillis);
        overlay.write(key, header, true);
        pointer.changed(true);
    }

    /** Makes elements the key's value that are all in memory, in place of adding them one by one. */
    public void store(ElementChanges all) {
        boolean isLarge = pointer.isDue(key, 0, all.count());
        elements.change(isLarge ? pointer.allocate(key, all.type(), 0) : key, null, all, true);
        pointer.changed(true);
    }
}
