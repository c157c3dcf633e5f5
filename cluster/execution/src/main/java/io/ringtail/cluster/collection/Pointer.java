package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.CausalWrites;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.DeferredChange;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.RecordSink;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The name of a collection that is in an {@linkplain Inodes inode}, as one command follows, makes or moves it.
 *
 * <p>Each group that changes the inode writes the pointer again, as a {@link PointerWrite}. So the name's record has
 * the time of the last change, as any header has, and {@code WATCH}, waiting clients, tracking and eviction need not know
 * of inodes.
 *
 * <p>Reused for every command of a thread; confined to it.
 */
public final class Pointer {
    /** A collection that is larger when it outgrows the count stays under its name. It gets an inode when it is copied. */
    static final int MOVED_BYTES_MAX = 4 << 20;

    /** The limits of names lie within this part of the common limit. */
    private static final int SPREAD_SHARE = 8;

    /** The first number that is tried for an inode changes about once a minute. */
    private static final int MINUTE_SHIFT = 16;

    private enum State {
        NONE,
        /** The name has this pointer. */
        FOLLOWED,
        /** The inode is new, and the name does not point to it yet. */
        ALLOCATED
    }

    private final DataView data;
    private final CollectionView elements;
    private final Overlay overlay;
    private final Key name = new Key();
    private final Key inode = new Key();
    private final Record header = new Record();
    private final Context seen = new Context();
    private final ElementChanges change = new ElementChanges();

    /** Those that this has made. {@code DeferredChanges} bounds how many are not free. */
    private final List<PointerWrite> pool = new ArrayList<>();

    private State state = State.NONE;
    private CollectionType type = CollectionType.SET;
    private byte[] bytes = {};
    private long endMillis;

    public Pointer(DataView data, CollectionView elements) {
        this.data = data;
        this.elements = elements;
        this.overlay = elements.overlay;
    }

    /**
     * Gives a collection another name and keeps its expiry, if its inode can have that name. The caller
     * deletes the old name. Returns false if the elements have to be copied.
     *
     * @param read the pointer that {@link DataView#read} has found at {@code from}
     */
    public boolean move(Key from, Record read, Key to) {
        if (!elements.inodes.mayName(follow(from, read), to)) {
            return false;
        }
        name.setEncoded(to.bytes(), 0, to.size());
        create(endMillis);
        return true;
    }

    // ---- for open collections

    void clear() {
        state = State.NONE;
    }

    boolean isSet() {
        return state != State.NONE;
    }

    /** When the collection expires; 0 is never. */
    long endMillis() {
        return isSet() ? endMillis : 0;
    }

    /** Returns the key of the inode that a live pointer names. It is valid until this is set again. */
    Key follow(Key at, Record pointer) {
        CollectionType of = Objects.requireNonNull(pointer.collectionType());
        follow(at, of, Inodes.pointerOf(pointer), pointer.expireAtMillis());
        return Inodes.target(bytes, inode);
    }

    /** The same if an earlier command of the group has changed the inode. Otherwise it returns null. */
    @Nullable
    Key resume(Key at, CollectionType of) {
        if (!(overlay.deferred(at) instanceof PointerWrite dirty) || !dirty.shows(of, data.nowMillis())) {
            return null;
        }
        follow(at, of, dirty.pointer, dirty.endMillis);
        return inode.setEncoded(dirty.inode.bytes(), 0, dirty.inode.size());
    }

    private void follow(Key at, CollectionType of, byte[] pointer, long expireAtMillis) {
        name.setEncoded(at.bytes(), 0, at.size());
        type = of;
        bytes = pointer;
        endMillis = expireAtMillis;
        state = State.FOLLOWED;
        overlay.followed.set(name, bytes);
    }

    /**
     * Whether a command that takes a collection from one count to another is to move it into an inode. A move copies
     * all elements, and collections often grow in step. So each name has a somewhat lower limit of its own, and few move
     * at once. The common limit is for those that have passed their own without a move.
     */
    boolean isDue(Key at, long countBefore, long count) {
        int countMax = elements.node.countWithoutInodeMax();
        int ownMax = countMax - Math.floorMod(at.token(), countMax / SPREAD_SHARE + 1);
        boolean passes = (countBefore <= ownMax && count > ownMax) || (countBefore <= countMax && count > countMax);
        return passes && !isSet() && elements.inodes.mayCreate(at);
    }

    /**
     * Returns the key of an inode that has no record. The name is to point to it from {@link #changed} on.
     *
     * <p>A command that starts again has to come to the same key, or it would fetch records for ever. So the number
     * depends on nothing that the command has staged.
     */
    Key allocate(Key at, CollectionType of, long expireAtMillis) {
        name.setEncoded(at.bytes(), 0, at.size());
        overlay.guardRead(name);
        overlay.source().read(name, header, ValuePart.ALL);
        long number = header.maxHlc() + (data.nowMillis() >>> MINUTE_SHIFT);
        do {
            Key tried = Inodes.key(name, number++);
            overlay.read(inode.setEncoded(tried.bytes(), 0, tried.size()), header, ValuePart.ALL);
        } while (!header.isEmpty());
        type = of;
        endMillis = expireAtMillis;
        state = State.ALLOCATED;
        return inode;
    }

    /**
     * The command has changed the inode, if there is one.
     *
     * @param begins whether the inode had no elements, so that the expiry of the name is not this collection's
     */
    void changed(boolean begins) {
        switch (state) {
            case NONE -> {}
            // A read that may miss writes cannot be sure that the inode was empty.
            case FOLLOWED -> write(begins && overlay.source().gathersAll(inode));
            case ALLOCATED -> create(endMillis);
        }
    }

    /** The command has left no element in the inode, if there is one. */
    void emptied() {
        if (isSet()) {
            data.delete(name, null);
            state = State.NONE;
        }
    }

    private void create(long expireAtMillis) {
        byte[] back = Inodes.backPointer(name);
        data.write(Inodes.backPointerKey(inode), back, 0, back.length, 0);
        bytes = Inodes.pointer(inode, elements.node.clock.nowHlc());
        state = State.FOLLOWED;
        write(true);
        if (expireAtMillis != 0) {
            data.expire(name, expireAtMillis);
        }
    }

    /** @param replaces whether all that the name holds is void afterwards */
    private void write(boolean replaces) {
        overlay.commit().checkState(name);
        if (!replaces && overlay.deferred(name) instanceof PointerWrite dirty) {
            overlay.defer(dirty, true);
            return;
        }
        CausalWrites.read(overlay, name, seen, header);
        CausalWrites.maybeBury(overlay, name, seen, header);
        long nowMillis = data.nowMillis();
        long hlc = CausalWrites.tick(elements.node.clock, nowMillis, header.maxHlc());
        header.changeElements(hlc, elements.node.store.actor(), change.point(type, bytes), seen, replaces, nowMillis);
        if (replaces) {
            overlay.write(name, header, true);
        } else {
            PointerWrite next = freeWrite();
            next.begin(name, inode, header, type, bytes, endMillis);
            overlay.defer(next, true);
        }
    }

    private PointerWrite freeWrite() {
        for (int i = 0; i < pool.size(); i++) {
            if (pool.get(i).isFree()) {
                return pool.get(i);
            }
        }
        pool.add(new PointerWrite());
        return pool.getLast();
    }

    /**
     * The next version of a {@link Pointer}, which stands for all changes that a group makes in the inode. The commands
     * of the group find the inode here, and neither read nor write the name. It has one state. Reused for other names;
     * confined to its thread.
     */
    private static final class PointerWrite extends DeferredChange {
        /** About what the record takes beside its key and the bytes of the pointer. */
        private static final int HEADER_BYTES = 100;

        private final Record header = new Record();

        private final Key name = new Key();
        private final Key inode = new Key();
        private CollectionType type = CollectionType.SET;
        private byte[] pointer = {};

        /** When the collection expires; 0 is never. */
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
}
