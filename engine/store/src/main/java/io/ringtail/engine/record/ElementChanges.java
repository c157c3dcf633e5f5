package io.ringtail.engine.record;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one command does to the elements of a collection, as one event. The command has looked at each element that it
 * names, and says of each whether it was there. Each name comes once: of two values the
 * second holds. Names and values are not copied.
 *
 * <p>Reused for every command of a thread; confined to it.
 */
public final class ElementChanges {
    /** Larger rooms are given up after the command. */
    private static final int KEPT_COUNT = 1024;

    /** So many are looked through for a name. */
    private static final int SEARCHED_MAX = 16;

    private static final byte[] EMPTY = new byte[0];

    /** What becomes of an element. */
    public enum Kind {
        PUT,
        REMOVE,
        /** Adds to the number that it holds, 0 if it was not there; what others add at the same time is added, too. */
        ADD
    }

    static final class Change extends NamedValue {
        Kind kind = Kind.PUT;
        long delta;
        boolean isThere;
    }

    private static final Change[] NONE = {};

    private CollectionType type = CollectionType.SET;
    private int elementType = type.id();
    private Change[] changes = NONE;
    private int count;
    private long bytes;
    private int added;
    private int removed;
    /** Once there are many. */
    private @Nullable Map<ByteBuffer, Change> byName;

    public ElementChanges begin(CollectionType of) {
        if (changes.length > KEPT_COUNT) {
            changes = NONE;
        }
        for (int i = 0; i < count && i < changes.length; i++) {
            changes[i].release();
        }
        type = of;
        elementType = of.id();
        count = 0;
        bytes = 0;
        added = 0;
        removed = 0;
        byName = null;
        return this;
    }

    /** Makes this the change that writes a {@linkplain Inodes pointer}. */
    public ElementChanges point(CollectionType of, byte[] pointer) {
        begin(of).put(EMPTY, 0, 0, pointer, 0, pointer.length, 0, false);
        elementType |= Element.POINTER_BIT;
        return this;
    }

    int elementType() {
        return elementType;
    }

    /** The change of an element; null when there is none yet. */
    private @Nullable Change find(byte[] name, int offset, int size) {
        if (count > SEARCHED_MAX) {
            Map<ByteBuffer, Change> known = byName;
            if (known == null) {
                known = new HashMap<>();
                byName = known;
                for (int i = 0; i < count; i++) {
                    known.put(ByteBuffer.wrap(changes[i].nameArray, changes[i].nameOffset, changes[i].nameSize), changes[i]);
                }
            }
            return known.get(ByteBuffer.wrap(name, offset, size));
        }
        for (int i = 0; i < count; i++) {
            if (changes[i].hasName(name, offset, size)) {
                return changes[i];
            }
        }
        return null;
    }

    private Change next(Kind kind, byte[] name, int offset, int size, boolean isThere) {
        if (count == changes.length) {
            int before = changes.length;
            changes = Arrays.copyOf(changes, Math.max(4, 2 * before));
            for (int i = before; i < changes.length; i++) {
                changes[i] = new Change();
            }
        }
        Change change = changes[count++];
        change.kind = kind;
        change.name(name, offset, size).value(EMPTY, 0, 0);
        change.endMillis = 0;
        change.delta = 0;
        change.isThere = isThere;
        bytes += size;
        if (byName != null) {
            byName.put(ByteBuffer.wrap(name, offset, size), change);
        }
        return change;
    }

    /**
     * Puts an element, in place of what was said of it before.
     *
     * @param endMillis when it ends; 0 is never
     */
    public void put(
            byte[] name, int nameOffset, int nameSize, byte[] value, int valueOffset, int valueSize, long endMillis, boolean isThere) {
        Change known = find(name, nameOffset, nameSize);
        Change change = known == null ? next(Kind.PUT, name, nameOffset, nameSize, isThere) : known;
        change.value(value, valueOffset, valueSize);
        change.endMillis = endMillis;
        bytes += valueSize;
        added += isThere || known != null ? 0 : 1;
    }

    /** {@link #put} of copies of a new name and its value, for a collection that begins. */
    public void putCopy(byte[] name, int nameOffset, int nameSize, byte[] value, int offset, int size, long endMillis) {
        byte[] both = Arrays.copyOfRange(name, nameOffset, nameOffset + nameSize + size);
        ShortBytes.copy(value, offset, both, nameSize, size);
        next(Kind.PUT, both, 0, nameSize, false).value(both, nameSize, size).endMillis = endMillis;
        bytes += size;
        added++;
    }

    /**
     * Adds other changes to those with which a collection begins. Returns false if one of them needs the element that
     * was there.
     */
    public boolean putAll(ElementChanges others) {
        for (int i = 0; i < others.count; i++) {
            Change other = others.changes[i];
            if (other.kind == Kind.PUT) {
                put(other.nameArray, other.nameOffset, other.nameSize,
                        other.valueArray, other.valueOffset, other.valueSize, other.endMillis, false);
            } else if (other.isThere) {
                return false;
            } else {
                add(other.nameArray, other.nameOffset, other.nameSize, other.delta, false);
            }
        }
        return true;
    }

    /** Only for one that is there. */
    public void remove(byte[] name, int nameOffset, int nameSize) {
        if (find(name, nameOffset, nameSize) != null) {
            return;
        }
        Change ignored = next(Kind.REMOVE, name, nameOffset, nameSize, true);
        removed++;
    }

    public void add(byte[] name, int nameOffset, int nameSize, long delta, boolean isThere) {
        next(Kind.ADD, name, nameOffset, nameSize, isThere).delta = delta;
        bytes += Long.BYTES;
        added += isThere ? 0 : 1;
    }

    public CollectionType type() {
        return type;
    }

    public int count() {
        return count;
    }

    Change get(int index) {
        assert index < count;
        return changes[index];
    }

    public Kind kind(int index) {
        return get(index).kind;
    }

    public boolean isThere(int index) {
        return get(index).isThere;
    }

    /** What a change adds. */
    public long delta(int index) {
        return get(index).delta;
    }

    /** When the element ends that a change puts; 0 is never. */
    public long endMillis(int index) {
        return get(index).endMillis;
    }

    /** Sets {@code into} to the key of the element that a change is about. */
    public Key key(int index, Key into, Key header) {
        Change change = get(index);
        return MemberKeys.set(into, header, type.id(), change.nameArray, change.nameOffset, change.nameSize);
    }

    /** Whether there is one change, and it is about the element of a member's key. */
    public boolean areOnlyOf(Key member) {
        return count == 1
                && changes[0].hasName(member.bytes(), MemberKeys.memberOffset(member), MemberKeys.memberSize(member));
    }

    /** A copy of the name of the element that a change is about. */
    public byte[] name(int index) {
        Change change = get(index);
        return Arrays.copyOfRange(change.nameArray, change.nameOffset, change.nameOffset + change.nameSize);
    }

    /** A copy of the value that a change puts. */
    public byte[] value(int index) {
        Change change = get(index);
        return Arrays.copyOfRange(change.valueArray, change.valueOffset, change.valueOffset + change.valueSize);
    }

    /** Bytes of all names and values. */
    public long bytes() {
        return bytes;
    }

    /** How many elements come that were not there. */
    public int added() {
        return added;
    }

    /** How many go. */
    public int removed() {
        return removed;
    }

    /** Whether one is put or added to, so that something is left in the collection. */
    public boolean leavesAny() {
        return count > removed;
    }
}
