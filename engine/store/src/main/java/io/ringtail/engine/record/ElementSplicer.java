package io.ringtail.engine.record;

import static io.ringtail.engine.record.ElementsFormat.ADDEND;
import static io.ringtail.engine.record.ElementsFormat.EMPTY;
import static io.ringtail.engine.record.ElementsFormat.ENDS;
import static io.ringtail.engine.record.ElementsFormat.NEXT;
import static io.ringtail.engine.record.ElementsFormat.SAME_EVENT;
import static io.ringtail.engine.record.ElementsFormat.SAME_PLACE;
import static io.ringtail.engine.record.Numbers.putLong;
import static io.ringtail.engine.record.Numbers.putVarint;
import static io.ringtail.engine.record.PackedCursor.behindVersion;

import io.ringtail.engine.record.ElementChanges.Kind;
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

    /** What a header grows by beside a name and a value: the new element, two new beginnings of others, and a count. */
    private static final int GROWTH_BYTES_MAX = 3 * ElementsFormat.ELEMENT_MAX + 1;

    private final PackedCursor cursor = new PackedCursor();
    /** The header with the changes so far. */
    private final PackedHeader made = new PackedHeader();

    private final byte[][] arrays = {{}, {}};
    private byte[] target = arrays[0];
    private int targetSize;

    /** The version of the new elements, encoded. */
    private final byte[] version = new byte[ElementsFormat.VERSION_MAX];

    // Where the version of the element is that was written last; NONE before the first.
    private byte[] lastVersionArray = version;
    private int lastVersionOffset;

    /**
     * Makes the changes in a packed header that {@linkplain Causal#goesOnAsItIs goes on as it is}, and in
     * which nothing has expired.
     *
     * @return false, and nothing done, when the elements have to be decoded for these changes
     */
    boolean change(Causal header, long hlc, long actor, ElementChanges changes) {
        if (!takes(header.packed, changes)) {
            return false;
        }
        VersionVector members = header.context.members;
        int ignoredSize = ElementsFormat.putVersion(header, hlc, actor, version, 0);
        made.copy(header.packed);
        for (int i = 0; i < changes.count(); i++) {
            if (changes.elementType() != header.type()
                    || !splice(changes.get(i), members.indexOf(actor), members.size() > 1)) {
                return false;
            }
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
        packed.move(target, targetSize, CausalFormat.typeOffset(header), countOffset);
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

    /** Writes anew the elements at the place of a name, and the beginning of the element behind them. */
    private boolean splice(ElementChanges.Change change, int actorIndex, boolean hasSeveralActors) {
        made.begin(cursor);
        boolean isFound = made.findAgain(cursor, change.nameArray, change.nameOffset, change.nameSize);
        int dropped = isFound ? countDropped(change, actorIndex) : 0;
        boolean removes = change.kind == Kind.REMOVE;
        int count = made.count - dropped + (removes ? 0 : 1);
        if (count == 0 || (isFound && (hasSeveralActors || !made.isPlain) && cursor.isRepeated())) {
            return false;
        }
        byte[] source = made.bytes;
        beginTarget(source, made.size + change.nameSize + change.valueSize + GROWTH_BYTES_MAX);
        copy(source, 0, made.countOffset);
        boolean staysPlain = made.isPlain && change.kind != Kind.ADD && change.endMillis == 0;
        targetSize = ElementsFormat.putCount(target, targetSize, count, staysPlain);
        copy(source, made.firstOffset(), isFound ? cursor.offset : made.size);
        lastVersionArray = source;
        lastVersionOffset = isFound ? cursor.previousVersionOffset : cursor.versionOffset;
        long freedPlaces = isFound && removes ? cursor.gap() + 1 : 0;
        putPlace(change, actorIndex, isFound);
        if (cursor.next()) {
            putCurrent(cursor.gap() + freedPlaces);
            copy(source, cursor.endOffset, made.size);
        }
        boolean ignored = made.read(target, targetSize, made.typeOffset, made.countOffset);
        int ignoredEnd = ElementsFormat.putCount(target, made.countOffset, count, made.isPlain);
        return true;
    }

    /** An increment leaves the value, and what other actors have added. */
    private static boolean increments(ElementChanges.Change change) {
        return change.kind == Kind.ADD && change.isThere;
    }

    /** How many elements go at the cursor's place. */
    private int countDropped(ElementChanges.Change change, int actorIndex) {
        int start = cursor.offset;
        int versionBefore = cursor.previousVersionOffset;
        int dropped = 0;
        do {
            dropped += !increments(change) || cursor.isAddendOf(actorIndex) ? 1 : 0;
        } while (cursor.nextNamesake());

        cursor.moveTo(start, versionBefore);
        return dropped;
    }

    /** The new element has the latest version, so it comes last. The cursor passes the old ones. */
    private void putPlace(ElementChanges.Change change, int actorIndex, boolean isFound) {
        long gap = isFound ? cursor.gap() : 0;
        long sum = change.delta;
        long endMillis = change.endMillis;
        for (boolean hasMore = isFound; hasMore; hasMore = cursor.nextNamesake()) {
            if (!increments(change)) {
                continue;
            }
            endMillis = Math.max(endMillis, cursor.endMillis());
            if (cursor.isAddendOf(actorIndex)) {
                sum += cursor.sum();
            } else {
                putCurrent(gap);
                gap = SAME_PLACE;
            }
        }
        if (change.kind != Kind.REMOVE) {
            putNew(change, gap, endMillis, sum);
        }
    }

    private void putNew(ElementChanges.Change change, long gap, long endMillis, long sum) {
        int content = change.kind == Kind.ADD ? ADDEND : change.valueSize == 0 ? EMPTY : 0;
        putHead(content | (endMillis == 0 ? 0 : ENDS), version, 0, gap);
        targetSize = endMillis == 0 ? targetSize : putLong(target, targetSize, endMillis);
        putBytes(change.nameArray, change.nameOffset, change.nameSize);
        if (content == ADDEND) {
            targetSize = putLong(target, targetSize, sum);
        } else if (content != EMPTY) {
            putBytes(change.valueArray, change.valueOffset, change.valueSize);
        }
    }

    /** Writes the cursor's element, which may follow another element now. */
    private void putCurrent(long gap) {
        putHead(cursor.flags & ~(SAME_EVENT | NEXT), cursor.bytes, cursor.versionOffset, gap);
        copy(cursor.bytes, cursor.contentOffset, cursor.endOffset);
    }

    /** Writes flags, version and gap, each as far as the element before does not tell it. */
    private void putHead(int flags, byte[] versionArray, int versionOffset, long gap) {
        int versionEnd = behindVersion(versionArray, versionOffset);
        boolean isSameEvent = lastVersionOffset != PackedCursor.NONE
                && Arrays.equals(
                        versionArray,
                        versionOffset,
                        versionEnd,
                        lastVersionArray,
                        lastVersionOffset,
                        behindVersion(lastVersionArray, lastVersionOffset));
        target[targetSize++] = (byte) (flags | (isSameEvent ? SAME_EVENT : 0) | (gap == 0 ? NEXT : 0));
        if (!isSameEvent) {
            copy(versionArray, versionOffset, versionEnd);
        }
        targetSize = gap == 0 ? targetSize : putVarint(target, targetSize, gap);
        lastVersionArray = versionArray;
        lastVersionOffset = versionOffset;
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
