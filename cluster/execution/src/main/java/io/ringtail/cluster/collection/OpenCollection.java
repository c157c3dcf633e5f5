package io.ringtail.cluster.collection;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.resident.HashSpan;
import io.ringtail.engine.resident.SortedElements;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One collection as a command sees it and changes it, wherever its elements are.
 *
 * <p>A command opens it, looks at elements, says what becomes of them, and {@linkplain #commit commits} that as one
 * event. Reused for every command of a thread; confined to it.
 */
public final class OpenCollection {
    private static final byte[] EMPTY = {};
    private static final int NEAR_MILLIS = 60_000;

    private final DataView data;
    private final CollectionView elements;
    private final Overlay overlay;
    private final FieldCounts fieldCounts;
    private final KeptHeader kept;
    private final Record header;
    private final Pointer pointer;
    private final Record element = new Record();
    private final Record heldElement = new Record();
    private final Key elementKey = new Key();
    private final ShownElements held = new ShownElements();
    private final ElementChanges changes = new ElementChanges();
    private final ToLongFunction<byte[]> expiryOf =
            name -> find(name, 0, name.length) ? endMillis() : FieldCount.ABSENT;
    private Key key = new Key();
    private CollectionType type = CollectionType.SET;
    private boolean isThere;
    private boolean hasOutside;

    /** Whether {@link #element} is just what was read at {@link #elementKey} since the collection was opened. */
    private boolean isElementAsRead;

    private byte[] valueArray = EMPTY;
    private int valueOffset;
    private int valueSize;
    private long endMillis;

    public OpenCollection(DataView data, CollectionView elements) {
        this.elements = elements;
        this.data = data;
        this.overlay = elements.overlay;
        this.fieldCounts = elements.node.fieldCounts;
        this.kept = elements.newKeptHeader();
        this.header = kept.record;
        this.pointer = new Pointer(data, elements);
    }

    /** What there is instead of a collection of the wanted type. */
    public enum Found {
        /** There is one, though it may have lost its last element. */
        COLLECTION,
        NOTHING,
        ANOTHER_TYPE
    }

    /** @param of not to be changed as long as this is used */
    public Found open(Key of, CollectionType wanted) {
        type = wanted;
        changes.begin(wanted);
        isElementAsRead = false;
        pointer.clear();
        key = pointer.resume(of, wanted) instanceof Key inode ? inode : of;
        boolean ignored = kept.read(key);
        if (kept.pointsTo(wanted)) {
            key = pointer.follow(of, header);
            ignored = kept.read(key);
        }
        boolean isLive = data.countRead(header);
        isThere = isLive && header.collectionType() == wanted;
        hasOutside = isThere && header.hasElementsOutside();
        if (isThere) {
            held.of(header, data.nowMillis());
        }
        return isThere ? Found.COLLECTION : isLive && !data.isEmptied(key, header) ? Found.ANOTHER_TYPE : Found.NOTHING;
    }

    /** The key under which the elements are stored: the one that was opened, or that of its inode. */
    public Key key() {
        return key;
    }

    /** The header that was read; not to be changed. */
    public Record header() {
        return header;
    }

    /** Whether elements have records of their own: looking at all of them may take long. */
    public boolean isLarge() {
        return hasOutside;
    }

    /** Says which elements will be looked at, so that those with records of their own are read together. */
    public void expect(Key[] keys, int count) {
        if (hasOutside && count > 1) {
            data.expect(keys, count);
        }
    }

    /** The same for names that {@link #some} has given. An event loop has got their records with them. */
    public void expectGathered(List<byte[]> names) {
        if (hasOutside && overlay.section().mayBlock() && !overlay.isAlone()) {
            Key[] keys = names.stream()
                    .map(name -> MemberKeys.set(new Key(), key, type.id(), name, 0, name.length))
                    .toArray(Key[]::new);
            expect(keys, keys.length);
        }
    }

    /** Finds an element; what it is, {@link #valueArray} and the others tell. */
    public boolean find(byte[] name, int offset, int size) {
        if (!isThere) {
            return false;
        }
        boolean isHeld = held.find(name, offset, size);
        if (hasOutside && isOutside(name, offset, size, isHeld)) {
            valueArray = element.valueArray();
            valueOffset = element.valueOffset();
            valueSize = element.valueSize();
            endMillis = element.expireAtMillis();
            return true;
        }
        if (isHeld) {
            showHeld();
        }
        return isHeld;
    }

    private boolean isOutside(byte[] name, int offset, int size, boolean isHeld) {
        if (!fits(size)) {
            return false;
        }
        MemberKeys.set(elementKey, key, type.id(), name, offset, size);
        isElementAsRead = true;
        if (!data.readRecord(elementKey, element) || !header.hasMember(element, data.nowMillis())) {
            return false;
        }
        int incrementers = element.incrementerCount();
        if (isHeld && heldElement.ofElement(header, type, name, offset, size)) {
            element.merge(heldElement);
        }
        isElementAsRead = header.withoutVoidCounts(element).incrementerCount() == incrementers && !isHeld;
        return element.isLive(data.nowMillis());
    }

    /** Whether an element can have a name of this size. An inode keeps the limit of its first name. */
    public boolean fits(int nameSize) {
        return key.userKeySize() + nameSize <= MemberKeys.MAX_SIZE + (pointer.isSet() ? Inodes.NUMBER_SIZE : 0);
    }

    private void checkFits(int nameSize) {
        if (pointer.isSet() && !fits(nameSize)) {
            throw new QuorumException("ERR element is too long: together with the key's name before it was renamed, it"
                    + " has more than " + MemberKeys.MAX_SIZE + " bytes");
        }
    }

    private void showHeld() {
        valueArray = held.valueArray();
        valueOffset = held.valueOffset();
        valueSize = held.valueSize();
        endMillis = held.endMillis();
    }

    /** Valid until another element is looked at. */
    public byte[] valueArray() {
        return valueArray;
    }

    public int valueOffset() {
        return valueOffset;
    }

    public int valueSize() {
        return valueSize;
    }

    /** When the element ends, in milliseconds since 1970; 0 is never. */
    public long endMillis() {
        return endMillis;
    }

    /** Whether the header does not tell how many elements there are. */
    public boolean lacksCount() {
        return hasOutside && held.outside() < 0;
    }

    /** Whether fewer elements can be read than the header tells of. It looks for no more than so many. */
    public boolean lacksElements(int countMax) {
        if (!hasOutside) {
            return false;
        }
        long expected = Math.min(held.outside(), countMax);
        if (expected < 0) {
            // The header has no count, but unless elements have expired there is one at least.
            boolean mayHaveEnded = held.outsideEndMillis() != 0 && held.outsideEndMillis() <= data.nowMillis();
            expected = mayHaveEnded || held.count() > 0 ? 0 : 1;
        }
        try (PausingCursor cursor = elements.members(key, header, 0)) {
            while (expected > 0 && cursor.next()) {
                expected--;
            }
        }
        return expected > 0;
    }

    /** How many elements there are. May have to count them. */
    public long size() {
        if (!isThere) {
            return 0;
        }
        long outside = held.outside();
        if (outside >= 0) {
            return outside + held.count();
        }
        return held.outsideEndMillis() == 0 ? elements.count(key, header) : tally().count();
    }

    /** The count outlives the command, so it must not rest on a read that may be repeated. */
    private FieldCount.Tally tally() {
        return fieldCounts.tally(
                overlay,
                key,
                header,
                count -> visitAll(
                        elements.records(key, header, 0),
                        (name, offset, size, _, _, _) -> count.met(MemberKeys.hash(name, offset, size), endMillis)));
    }

    /** No element ends before this time; {@link Long#MAX_VALUE} when none ends. May have to count them. */
    public long nextEndMillis() {
        if (!isThere) {
            return Long.MAX_VALUE;
        }
        long outsideMillis = held.outsideEndMillis();
        // The header's time may be that of a field which has got a later one since. That matters only if it is near.
        if (outsideMillis != 0 && outsideMillis - data.nowMillis() < NEAR_MILLIS) {
            return tally().nextExpiryMillis();
        }
        long heldMillis = held.of(header, data.nowMillis()).nextEndMillis();
        return outsideMillis == 0 ? heldMillis : Math.min(heldMillis, outsideMillis);
    }

    /**
     * Told of elements, one after the other; what is given is valid for the call, and {@link #endMillis} tells when the
     * element ends.
     */
    @FunctionalInterface
    public interface Visitor {
        void element(byte[] name, int nameOffset, int nameSize, byte[] value, int valueOffset, int valueSize);
    }

    /**
     * Goes over all elements: of a small collection in the order in which they were added, of another in that of their
     * hashes.
     */
    public void forEach(Visitor visitor) {
        if (!isThere) {
            return;
        }
        if (!hasOutside) {
            held.of(header, data.nowMillis());
            while (held.next()) {
                endMillis = held.endMillis();
                visitor.element(
                        held.nameArray(),
                        held.nameOffset(),
                        held.nameSize(),
                        held.valueArray(),
                        held.valueOffset(),
                        held.valueSize());
            }
            return;
        }
        if (!(packed() instanceof SortedElements all)) {
            visitAll(elements.records(key, header, 0), visitor);
            return;
        }
        while (all.next()) {
            endMillis = all.endMillis();
            visitor.element(
                    all.array(), all.nameOffset(), all.nameSize(), all.array(), all.valueOffset(), all.valueSize());
        }
    }

    private void visitAll(PausingCursor cursor, Visitor visitor) {
        try (cursor) {
            while (cursor.next()) {
                visit(cursor, visitor);
            }
        }
    }

    /** Shows the element at which a {@link #scan} stands. */
    public void visit(PausingCursor cursor, Visitor visitor) {
        Key at = cursor.key();
        int offset = MemberKeys.memberOffset(at);
        Record record = header.withoutVoidCounts(cursor.record());
        endMillis = record.hasValue() ? record.expireAtMillis() : 0;
        if (!type.hasValues()) {
            visitor.element(at.bytes(), offset, at.size() - offset, EMPTY, 0, 0);
        } else if (record.hasValue()) {
            visitor.element(
                    at.bytes(),
                    offset,
                    at.size() - offset,
                    record.valueArray(),
                    record.valueOffset(),
                    record.valueSize());
        } else if (find(at.bytes(), offset, at.size() - offset)) {
            visitor.element(at.bytes(), offset, at.size() - offset, valueArray, valueOffset, valueSize);
        }
    }

    /** {@link CollectionView#sorted} of a large collection; null for a small one. */
    public @Nullable SortedElements packed() {
        return hasOutside ? elements.sorted(key, header) : null;
    }

    /** Scans about so many elements in the order of their hashes, from one on. The scan may pause for good then. */
    public PausingCursor scan(long fromHash, int count) {
        return elements.members(key, header, new HashSpan(fromHash, count));
    }

    /**
     * Names of some elements, or of all: in the order of their hashes from a random one on.
     *
     * @param wanted how many, if there are so many
     * @param toChange whether the command goes on to change them
     */
    public List<byte[]> some(int wanted, boolean toChange) {
        return isThere
                ? elements.gather(key, header, ThreadLocalRandom.current().nextLong(), wanted, toChange)
                : List.of();
    }

    /** The names of a small collection's elements at some indexes. */
    public List<byte[]> namesAt(BitSet indexes) {
        List<byte[]> names = new ArrayList<>();
        held.of(header, data.nowMillis());
        for (int i = 0, end = indexes.length(); i < end && held.next(); i++) {
            if (indexes.get(i)) {
                names.add(Arrays.copyOfRange(held.nameArray(), held.nameOffset(), held.nameOffset() + held.nameSize()));
            }
        }
        return names;
    }

    // ---- changes

    /** Puts an element in place of what {@link #find} has found at its name. Nothing is copied. */
    public void put(
            byte[] name, int nameOffset, int nameSize, byte[] value, int offset, int size, long end, boolean wasFound) {
        checkFits(nameSize);
        changes.put(name, nameOffset, nameSize, value, offset, size, end, wasFound);
    }

    /** Removes an element that {@link #find} has found. */
    public void remove(byte[] name, int offset, int size) {
        changes.remove(name, offset, size);
    }

    /** Adds to the number at a name. Whether the sum fits has been looked at. */
    public void add(byte[] name, int offset, int size, long delta, boolean wasFound) {
        checkFits(size);
        changes.add(name, offset, size, delta, wasFound);
    }

    /** Whether {@link #add} can count an increment of the element that has just been found. */
    public boolean hasRoomToCount(byte[] name, int offset, int size, long delta) {
        long actor = elements.node.store.actor();
        return held.hasRoomToCount(name, offset, size, actor, delta)
                && (!hasOutside || element.hasRoomToCount(actor, delta));
    }

    /** How many elements were put that were not there. */
    public int added() {
        return changes.added();
    }

    public int removed() {
        return changes.removed();
    }

    public boolean hasChanges() {
        return changes.count() > 0;
    }

    /**
     * Makes the changes. A collection that loses its last element is deleted. What it was is not to be looked at any
     * more.
     */
    public void commit() {
        if (changes.count() == 0) {
            return;
        }
        if (!changes.leavesAny() && leavesNothing()) {
            data.delete(key, null);
            pointer.emptied();
            return;
        }
        kept.forget();
        boolean begins = begins();
        if (!maybeMoveToInode(begins)) {
            if (hasOutside && !begins) {
                elements.writer.expect(key, changes);
            }
            FieldCount counted =
                    hasOutside && !begins ? fieldCounts.beginChange(overlay, key, header, changes, expiryOf) : null;
            boolean hasElement = isElementAsRead && changes.areOnlyOf(elementKey);
            isElementAsRead = false;
            elements.writer.change(key, header, hasElement ? element : null, changes, begins);
            FieldCounts.end(counted, elements.writer.header());
        }
        pointer.changed(begins);
    }

    /** If the changes make the collection large, stores it with them in a new inode. */
    private boolean maybeMoveToInode(boolean begins) {
        boolean onlyAdds = changes.added() > 0 && changes.removed() == 0;
        if (!onlyAdds || pointer.isSet() || !Inodes.suit(key) || (!begins && held.outside() < 0)) {
            return false;
        }
        long count = begins ? 0 : size();
        ElementChanges all = !pointer.isDue(key, count, count + changes.added()) ? null : begins ? changes : changed();
        if (all != null) {
            elements.change(pointer.allocate(key, type, begins ? 0 : header.expireAtMillis()), null, all, true);
        }
        return all != null;
    }

    /** All elements as the changes leave them; null if they take too much memory. */
    private @Nullable ElementChanges changed() {
        ElementChanges all = new ElementChanges().begin(type);
        try (PausingCursor cursor = elements.members(key, header, 0)) {
            while (all.bytes() <= Pointer.MOVED_BYTES_MAX && cursor.next()) {
                visit(
                        cursor,
                        (name, nameOffset, nameSize, value, offset, size) ->
                                all.putCopy(name, nameOffset, nameSize, value, offset, size, endMillis));
            }
        }
        return all.bytes() <= Pointer.MOVED_BYTES_MAX && all.putAll(changes) ? all : null;
    }

    private boolean leavesNothing() {
        long outside = held.outside();
        return outside >= 0
                && outside + held.count() <= changes.removed()
                && overlay.source().gathersAll(key);
    }

    /**
     * Whether the collection begins with what is put: also when the one that was there has lost all its elements, and
     * its end is not to be this one's.
     */
    private boolean begins() {
        return !isThere
                || ((header.expireAtMillis() != 0 || pointer.endMillis() != 0)
                        && !header.isSurelyFilled()
                        // Who cannot be sure keeps what may be there.
                        && overlay.source().gathersAll(key)
                        && data.isEmptied(key, header));
    }
}
