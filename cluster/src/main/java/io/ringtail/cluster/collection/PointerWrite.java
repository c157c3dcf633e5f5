package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.DeferredChange;
import io.ringtail.cluster.view.RecordSink;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/**
 * The next version of a {@link Pointer}, which stands for all changes that a group makes in the inode. The commands of
 * the group find the inode here, and neither read nor write the name. It has one state. Reused for other names; confined
 * to its thread.
 */
final class PointerWrite extends DeferredChange {
    /** About what the record takes beside its key and the bytes of the pointer. */
    private static final int HEADER_BYTES = 100;

    private final Record header = new Record();

    private final Key name = new Key();
    private final Key inode = new Key();
    private CollectionType type = CollectionType.SET;
    private byte[] pointer = {};
    private long endMillis;

    boolean isFree() {
        return isIdle();
    }

    void begin(Key at, Key target, Record changed, CollectionType of, byte[] bytes, long expireAtMillis) {
        header.copyOf(changed);
        name.setEncoded(at.bytes(), 0, at.size());
        inode.setEncoded(target.bytes(), 0, target.size());
        type = of;
        pointer = bytes;
        endMillis = expireAtMillis;
    }

    /** Whether the name has a collection of a type at a moment. */
    boolean shows(CollectionType wanted, long nowMillis) {
        return type == wanted && (endMillis == 0 || endMillis > nowMillis);
    }

    Key inode() {
        return inode;
    }

    byte[] pointer() {
        return pointer;
    }

    /** When the collection expires; 0 is never. */
    long endMillis() {
        return endMillis;
    }

    @Override
    protected void write(RecordSink sink, boolean mayBeUndone) {
        sink.write(name, header, true);
    }

    @Override
    protected Key key() {
        return name;
    }

    @Override
    protected long bytes() {
        return (long) name.size() + HEADER_BYTES + pointer.length;
    }

    @Override
    protected boolean isInUse() {
        return false;
    }

    @Override
    protected boolean hasUnnamedState() {
        return false;
    }

    @Override
    protected int nameState() {
        return 0;
    }

    @Override
    protected void restore(int state) {}

    @Override
    protected void forgetStates() {}
}
