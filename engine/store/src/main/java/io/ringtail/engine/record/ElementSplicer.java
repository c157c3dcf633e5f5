package io.ringtail.engine.record;

import static io.ringtail.engine.record.ElementsFormat.EMPTY;
import static io.ringtail.engine.record.ElementsFormat.NEXT;
import static io.ringtail.engine.record.ElementsFormat.SAME_EVENT;
import static io.ringtail.engine.record.Numbers.putVarint;

import java.util.Arrays;

/**
 * Changes a {@link PackedHeader}: it copies the bytes around each element that comes or goes, and decodes no other
 * element. The result has the bytes that the same change of the decoded header leads to.
 *
 * <p>Belongs to one record. It writes to two arrays of its own by turns, and never to the array that it was given,
 * because a command may still hold slices of that array. Confined to one thread at a time.
 */
final class ElementSplicer {
    /** Each change copies the header. Many changes are made by decoding and encoding it once. */
    private static final int CHANGES_MAX = 8;

    /** Bounds the arrays that are kept. */
    private static final int HEADER_BYTES_MAX = 1 << 14;

    /** What a header grows by beside a name and a value: flags, two versions, two sizes or a gap, and a count. */
    private static final int GROWTH_BYTES_MAX = 1 + 2 * ElementsFormat.VERSION_MAX + 2 * 5 + 1;

    private final PackedCursor cursor = new PackedCursor();
    /** The header with the changes so far. */
    private final PackedHeader made = new PackedHeader();

    private final byte[][] arrays = {{}, {}};
    private byte[] target = arrays[0];
    private int targetSize;

    /** The version of the new elements, encoded. */
    private final byte[] version = new byte[ElementsFormat.VERSION_MAX];

    private int versionSize;
    /** Whether an element has that version already. */
    private boolean isVersionUsed;

    /**
     * Makes the changes in a packed header that {@linkplain Causal#goesOnAsItIs goes on as it is}.
     *
     * @return false, and nothing done, when the elements have to be decoded for these changes
     */
    boolean change(Causal header, long hlc, long actor, ElementChanges changes) {
        if (!takes(header.packed, changes)) {
            return false;
        }
        VersionVector members = header.context.members;
        versionSize = ElementsFormat.putVersion(header, hlc, actor, version, 0);
        made.copy(header.packed);
        for (int i = 0; i < changes.count(); i++) {
            ElementChanges.Change change = changes.get(i);
            made.begin(cursor);
            isVersionUsed = i > 0;
            if (change.kind == ElementChanges.Kind.ADD
                    || change.endMillis != 0
                    || members.size() > 1 && cursor.isRepeated(change.nameArray, change.nameOffset, change.nameSize)) {
                return false;
            }
            beginTarget(made.bytes, made.size + change.nameSize + change.valueSize + GROWTH_BYTES_MAX);
            boolean isFound = made.findAgain(cursor, change.nameArray, change.nameOffset, change.nameSize);
            if (change.kind == ElementChanges.Kind.REMOVE) {
                // A header without elements is not packed.
                if (!isFound || made.count == 1) {
                    return false;
                }
                remove();
            } else if (isFound) {
                replace(change);
            } else {
                append(change);
            }
            made.set(target, targetSize, made.typeOffset, made.countOffset, made.count);
        }
        header.context.type = header.type() | (changes.leavesAny() ? Context.ADDS : 0);
        members.raise(actor, hlc);
        int ignored = ContextFormat.putMembers(header.context, target, made.typeOffset);
        header.packed.copy(made);
        return true;
    }

    private boolean takes(PackedHeader packed, ElementChanges changes) {
        return changes.count() > 0
                && changes.count() <= CHANGES_MAX
                && packed.size + changes.bytes() <= HEADER_BYTES_MAX
                && (changes.count() == 1 || (packed.bytes != arrays[0] && packed.bytes != arrays[1]));
    }

    /** Encodes anew what stands before the elements, after a change that has left their versions as they are. */
    void renewHead(Causal header) {
        PackedHeader packed = header.packed;
        beginTarget(packed.bytes, (int) CausalFormat.headSizeMax(header) + packed.size);
        int countOffset = CausalFormat.encodeHead(header, CausalFormat.KIND_ELEMENTS, target, 0, true);
        targetSize = countOffset;
        copy(packed.bytes, packed.countOffset, packed.size);
        packed.set(target, targetSize, CausalFormat.typeOffset(header), countOffset, packed.count);
    }

    static boolean takes(PackedHeader packed) {
        return packed.count > 0 && packed.size <= HEADER_BYTES_MAX;
    }

    private void beginTarget(byte[] source, int capacity) {
        int index = source == arrays[0] ? 1 : 0;
        if (arrays[index].length < capacity) {
            arrays[index] = new byte[2 * capacity];
        }
        target = arrays[index];
        targetSize = 0;
    }

    /** The cursor is at the element, which keeps its place. */
    private void replace(ElementChanges.Change change) {
        byte[] source = made.bytes;
        copy(source, 0, cursor.offset);
        putHead(source[cursor.offset] & NEXT, change, cursor.previousVersionOffset);
        copy(source, cursor.bodyOffset, cursor.nameOffset + cursor.nameSize);
        putValue(change);
        int rest = cursor.endOffset;
        boolean staysAsItIs = rest == made.size || !isVersionUsed && (source[rest] & SAME_EVENT) == 0;
        if (staysAsItIs || !cursor.next()) {
            copy(source, rest, made.size);
            return;
        }
        // The next element may have shared the old version, or may share the new one.
        moveBehind(isNewVersion(cursor.versionOffset), source[cursor.offset]);
        copy(source, cursor.bodyOffset, made.size);
    }

    /** The cursor is at the element. The next one takes over its gap, and perhaps its version. */
    private void remove() {
        byte[] source = made.bytes;
        copy(source, 0, made.countOffset);
        targetSize = ElementsFormat.putCount(target, targetSize, made.count - 1, true);
        copy(source, made.firstOffset(), cursor.offset);
        made.count--;
        long gap = cursor.gap();
        int previousVersionOffset = cursor.previousVersionOffset;
        if (cursor.next()) {
            moveBehind(cursor.hasVersionAt(previousVersionOffset), source[cursor.offset] & ~NEXT);
            targetSize = putVarint(target, targetSize, gap + 1 + cursor.gap());
            copy(source, cursor.nameSizeOffset(), made.size);
        }
    }

    /** Writes the flags and the version of the cursor's element, which now follows another element. */
    private void moveBehind(boolean isSameEvent, int flags) {
        target[targetSize++] = (byte) (flags & ~SAME_EVENT | (isSameEvent ? SAME_EVENT : 0));
        if (!isSameEvent) {
            copy(made.bytes, cursor.versionOffset, PackedCursor.behindVersion(made.bytes, cursor.versionOffset));
        }
    }

    /** The cursor has passed all elements. */
    private void append(ElementChanges.Change change) {
        copy(made.bytes, 0, made.countOffset);
        targetSize = ElementsFormat.putCount(target, targetSize, made.count + 1, true);
        copy(made.bytes, made.firstOffset(), made.size);
        made.count++;
        putHead(NEXT, change, cursor.versionOffset);
        putBytes(change.nameArray, change.nameOffset, change.nameSize);
        putValue(change);
    }

    /** Writes the flags of a new element, and its version unless the element before has the same. */
    private void putHead(int placeFlag, ElementChanges.Change change, int previousVersionOffset) {
        boolean isSameEvent = previousVersionOffset != PackedCursor.NONE && isNewVersion(previousVersionOffset);
        int flags = placeFlag | (isSameEvent ? SAME_EVENT : 0) | (change.valueSize == 0 ? EMPTY : 0);
        target[targetSize++] = (byte) flags;
        if (!isSameEvent) {
            copy(version, 0, versionSize);
        }
    }

    /** No encoded version is the beginning of another one. */
    private boolean isNewVersion(int offset) {
        return isVersionUsed
                && offset + versionSize <= made.size
                && Arrays.equals(made.bytes, offset, offset + versionSize, version, 0, versionSize);
    }

    private void putValue(ElementChanges.Change change) {
        if (change.valueSize > 0) {
            putBytes(change.valueArray, change.valueOffset, change.valueSize);
        }
    }

    private void putBytes(byte[] source, int offset, int size) {
        targetSize = putVarint(target, targetSize, size);
        copy(source, offset, offset + size);
    }

    private void copy(byte[] source, int from, int to) {
        System.arraycopy(source, from, target, targetSize, to - from);
        targetSize += to - from;
    }
}
