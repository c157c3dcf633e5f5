package io.ringtail.engine.record;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a collection that its header holds itself, and notes of those that have records of their own.
 *
 * <p>Small collections have all of their elements here, so that one read finds them and one write changes them. Each
 * element has the version of the event that wrote it, and the header's context says which events are known. So two
 * headers merge without tombstones: an element stays if both have it, or if one has it and the other does not know its
 * event. What was removed is known, and not there.
 *
 * <p>Elements that have records of their own are noted in the same way: who changes such elements replaces the notes it
 * has seen by one that says how many there are. A single note that knew all changes is right. If two changed elements
 * at the same time, the elements have to be counted. The header of a set from before there were notes
 * counts as if each actor with a change that is not void had left one without a count: see {@link #areImplied}.
 *
 * <p>Sorted: notes first, then by place. Reusable and mutable; confined to one thread at a time.
 */
final class Elements {
    private static final Element[] NONE = new Element[0];
    private static final int COUNT_BITS = 40;
    private static final int SPARE_KEPT = 16;
    private static final int SMALL_USES_MAX = 32;

    /** The first {@link #count} are in use, the rest are spare. */
    private Element[] all = NONE;

    private int count;

    /** Uses in a row that have needed no more than the spare elements that are always kept. */
    private int smallUses;

    void clear() {
        smallUses = count > SPARE_KEPT ? 0 : smallUses + 1;
        truncate(0);
        // Pools have hundreds of records. Each would keep room for the largest header that it has ever met.
        if (smallUses == SMALL_USES_MAX && all.length > SPARE_KEPT) {
            all = Arrays.copyOf(all, SPARE_KEPT);
        }
    }

    private void truncate(int newCount) {
        for (int i = newCount; i < count; i++) {
            all[i].release();
        }
        count = newCount;
    }

    int size() {
        return count;
    }

    Element get(int index) {
        assert index < count;
        return all[index];
    }

    /** An element after the last; the caller fills it, and {@linkplain #sort sorts}. */
    Element append() {
        if (count == all.length) {
            int before = all.length;
            all = Arrays.copyOf(all, before + Math.clamp(before, 4, SPARE_KEPT));
            for (int i = before; i < all.length; i++) {
                all[i] = new Element();
            }
        }
        return all[count++];
    }

    void copy(Elements other) {
        clear();
        for (int i = 0; i < other.count; i++) {
            append().copy(other.all[i]);
        }
    }

    private void keep(int to, int from) {
        if (to != from) {
            Element kept = all[from];
            all[from] = all[to];
            all[to] = kept;
        }
    }

    /** They are nearly in order. */
    void sort() {
        for (int i = 1; i < count; i++) {
            moveIntoPlace(i);
        }
    }

    /** The elements before the index are in order. */
    private void moveIntoPlace(int index) {
        Element moved = all[index];
        int at = index;
        while (at > 0 && all[at - 1].compareTo(moved) > 0) {
            all[at] = all[at - 1];
            at--;
        }
        all[at] = moved;
    }

    // ---- merge

    /** Merges what another header has; both contexts are as they were before they merge. */
    void merge(Context known, Elements other, Context otherKnown) {
        if (count + other.count == 0) {
            return;
        }
        int likely = 0;
        int before = count;
        int kept = 0;
        for (int i = 0; i < before; i++) {
            Element mine = all[i];
            // A header has no element of an event that it does not know.
            boolean isKnown = knows(otherKnown, mine);
            int theirs = isKnown ? other.indexOf(mine, likely) : -1;
            if (theirs >= 0) {
                likely = theirs + 1;
                if (mine.compareContent(other.all[theirs]) < 0) {
                    mine.copy(other.all[theirs]);
                }
            } else if (isKnown) {
                continue;
            }
            keep(kept++, i);
        }
        truncate(kept);
        for (int i = 0; i < other.count; i++) {
            // One that was here is known, and if it has gone it is to stay away.
            if (!knows(known, other.all[i])) {
                append().copy(other.all[i]);
            }
        }
        sort();
    }

    private static boolean knows(Context known, Element element) {
        return known.members.covers(element.hlc, element.actor) || known.isThroughFloor(element.hlc, element.actor);
    }

    /** Where an event's element is, probably near {@code likely}; -1 when it is not here. */
    private int indexOf(Element wanted, int likely) {
        if (likely < count && all[likely].isOfSameEvent(wanted)) {
            return likely;
        }
        for (int i = 0; i < count; i++) {
            if (all[i].isOfSameEvent(wanted)) {
                return i;
            }
        }
        return -1;
    }

    /** Leaves out what a deletion or a later value of the whole key has made void. */
    void dropVoid(VersionVector cleared, Context context) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (!cleared.covers(all[i].hlc, all[i].actor) && !context.isThroughFloor(all[i].hlc, all[i].actor)) {
                keep(kept++, i);
            }
        }
        truncate(kept);
    }

    /** Leaves out what is not later than a time, unless {@code held} is given and has it. */
    void forgetThrough(long throughHlc, @Nullable Elements held) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (Long.compareUnsigned(all[i].hlc, throughHlc) > 0 || (held != null && held.indexOf(all[i], i) >= 0)) {
                keep(kept++, i);
            }
        }
        truncate(kept);
    }

    void rename(long hlc, long actor, long newHlc) {
        for (int i = 0; i < count; i++) {
            if (all[i].hlc == hlc && all[i].actor == actor) {
                all[i].hlc = newHlc;
            }
        }
        sort();
    }

    // ---- writing

    /**
     * Makes changes by one event.
     *
     * @param seen what the writer has seen: what it has not seen of an element stays beside the new value
     * @param mayAdd whether elements are added that are not here
     */
    void apply(long hlc, long actor, ElementChanges changes, Context seen, long nowMillis, boolean mayAdd) {
        dropEnded(seen, nowMillis);
        // Each name comes once, so only what was here before can be replaced.
        boolean wasEmpty = count == 0;
        for (int i = 0; i < changes.count(); i++) {
            ElementChanges.Change change = changes.get(i);
            if (!mayAdd && change.kind == ElementChanges.Kind.ADD && change.isThere) {
                // The element's own record has the sum. Readers merge the two.
                continue;
            }
            int type = changes.elementType();
            long position = -1;
            long sum = change.delta;
            // What is added to a number ends with it.
            long end = change.endMillis;
            int kept = wasEmpty ? count : 0;
            for (int j = kept; j < count; j++) {
                Element element = all[j];
                if (element.isNamed(type, change.nameArray, change.nameOffset, change.nameSize)) {
                    position = position < 0 ? element.position : position;
                    boolean isAdded = change.kind == ElementChanges.Kind.ADD && change.isThere;
                    boolean isOwnAddend = element.kind == Element.ADDEND && element.actor == actor;
                    end = isAdded ? Math.max(end, element.endMillis) : end;
                    if (isAdded && isOwnAddend) {
                        sum += element.sum;
                        continue;
                    }
                    if (!isAdded && knows(seen, element)) {
                        continue;
                    }
                }
                keep(kept++, j);
            }
            truncate(kept);
            if (change.kind != ElementChanges.Kind.REMOVE && (mayAdd || position >= 0)) {
                long place = position < 0 ? nextPosition() : position;
                boolean adds = change.kind == ElementChanges.Kind.ADD;
                append().set(hlc, actor, adds ? Element.ADDEND : Element.VALUE, type, place, end, adds ? sum : 0)
                        .name(change.nameArray, change.nameOffset, change.nameSize)
                        .value(change.valueArray, change.valueOffset, change.valueSize);
                moveIntoPlace(count - 1);
            }
        }
    }

    private long nextPosition() {
        return count == 0 || all[count - 1].kind == Element.OUTSIDE ? 0 : all[count - 1].position + 1;
    }

    private void dropEnded(Context seen, long nowMillis) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            Element element = all[i];
            if (element.kind == Element.OUTSIDE || !element.isEnded(nowMillis) || !knows(seen, element)) {
                keep(kept++, i);
            }
        }
        truncate(kept);
    }

    /** Notes how many elements have records of their own, in place of the notes that {@code seen} has seen. */
    void noteOutside(long hlc, long actor, int type, long outside, long endMillis, Context seen) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (all[i].kind != Element.OUTSIDE || !knows(seen, all[i])) {
                keep(kept++, i);
            }
        }
        truncate(kept);
        long sum = outside == Element.UNKNOWN ? outside : outside | checkOf(seen.members, actor);
        append().set(hlc, actor, Element.OUTSIDE, type, 0, endMillis, sum);
        sort();
    }

    /**
     * The bits above a note's count: a hash of the changes by other actors that its writer knew. An actor for whom the
     * collection is still small leaves no note, so this is what tells that the count has missed its change.
     */
    private static long checkOf(VersionVector members, long writer) {
        long sum = 0;
        for (int i = 0; i < members.size(); i++) {
            sum += members.actor(i) == writer ? 0 : members.hlc(i);
        }
        return (sum * 0x9E3779B97F4A7C15L) >>> (COUNT_BITS + 1) << COUNT_BITS;
    }

    /** All elements have records of their own now. A pointer that the writer has not read stays too. */
    void keepNotesOnly() {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (all[i].kind == Element.OUTSIDE || all[i].isPointer()) {
                keep(kept++, i);
            }
        }
        truncate(kept);
    }

    // ---- headers that have no notes

    /** Whether this is what the header of a set says that has none: one note of each actor with a change that counts. */
    boolean areImplied(Causal header) {
        VersionVector members = header.context.members;
        int notes = 0;
        for (int i = 0; i < members.size(); i++) {
            if (header.counts(members.actor(i))) {
                if (!hasPlainNote(members.hlc(i), members.actor(i), notes)) {
                    return false;
                }
                notes++;
            }
        }
        return notes == count;
    }

    private boolean hasPlainNote(long hlc, long actor, int likely) {
        for (int i = 0; i < count; i++) {
            Element note = all[(likely + i) % count];
            if (note.kind != Element.OUTSIDE) {
                return false;
            }
            if (note.hlc == hlc && note.actor == actor) {
                return note.sum == Element.UNKNOWN && note.endMillis == 0 && note.type == 0;
            }
        }
        return false;
    }

    void imply(Causal header) {
        clear();
        VersionVector members = header.context.members;
        for (int i = 0; i < members.size(); i++) {
            if (header.counts(members.actor(i))) {
                append().set(members.hlc(i), members.actor(i), Element.OUTSIDE, 0, 0, 0, Element.UNKNOWN);
            }
        }
        sort();
    }

    /** An actor has changed elements that have records of their own, and does not say how many there are. */
    void noteSome(long hlc, long actor) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (all[i].kind != Element.OUTSIDE || all[i].actor != actor) {
                keep(kept++, i);
            }
        }
        truncate(kept);
        append().set(hlc, actor, Element.OUTSIDE, 0, 0, 0, Element.UNKNOWN);
        sort();
    }

    // ---- reading

    /** Whether elements of a type may have records of their own: also those that are removed, and tell of it there. */
    boolean hasOutside(int type) {
        for (int i = 0; i < count && all[i].kind == Element.OUTSIDE; i++) {
            if (isNoteOf(i, type)) {
                return true;
            }
        }
        return false;
    }

    /** The {@linkplain Inodes pointer} of a collection of a type; null if there is none. */
    @Nullable Element pointer(int type) {
        Element found = null;
        for (int i = 0; i < count; i++) {
            boolean isOfType = all[i].isPointer() && all[i].type == (type | Element.POINTER_BIT);
            if (isOfType && (found == null || all[i].compareValue(found) > 0)) {
                found = all[i];
            }
        }
        return found;
    }

    private boolean isNoteOf(int index, int type) {
        return all[index].type == type || all[index].type == 0;
    }

    /** How many of a type have records of their own; {@link Element#UNKNOWN} when they have to be counted. */
    long outside(int type, VersionVector members, long nowMillis) {
        long found = 0;
        int notes = 0;
        for (int i = 0; i < count && all[i].kind == Element.OUTSIDE; i++) {
            if (isNoteOf(i, type)) {
                notes++;
                found = all[i].sum ^ checkOf(members, all[i].actor);
                found = notes > 1 || all[i].isEnded(nowMillis) || found >>> COUNT_BITS != 0 ? Element.UNKNOWN : found;
            }
        }
        return found;
    }

    /** When the first ends of those that have records of their own, as far as notes say; 0 when none does. */
    long outsideEndMillis() {
        long first = 0;
        for (int i = 0; i < count && all[i].kind == Element.OUTSIDE; i++) {
            long end = all[i].endMillis;
            first = first == 0 || (end != 0 && end < first) ? end : first;
        }
        return first;
    }

    boolean haveEnds() {
        for (int i = 0; i < count; i++) {
            if (all[i].endMillis != 0) {
                return true;
            }
        }
        return false;
    }

    /** When the last ends, if all do and none has a record of its own; else 0. */
    long lastEndMillis() {
        long last = 0;
        for (int i = 0; i < count; i++) {
            if (all[i].kind == Element.OUTSIDE || all[i].endMillis == 0) {
                return 0;
            }
            last = Math.max(last, all[i].endMillis);
        }
        return last;
    }

    boolean isSameAs(Elements other) {
        if (count != other.count) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            if (!all[i].isOfSameEvent(other.all[i]) || all[i].compareContent(other.all[i]) != 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            text.append(" <").append(all[i]).append('>');
        }
        return text.toString();
    }
}
