package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.CausalWrites;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Remains;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.record.ValuePart;
import org.jspecify.annotations.Nullable;

/**
 * Makes what a change of elements leaves of a collection. The caller is in the exclusive section. Confined to its
 * thread.
 *
 * <p>A small collection is one record: its header holds the elements. It becomes a header and a record for each element
 * when it has more than {@value NodeCollections#HELD_MAX} of them or too many bytes, and stays so until it is deleted.
 * In a cluster that takes several changes: see {@link Growth}. All records of one change have the same version.
 *
 * <p>Elements are written before their header: whoever has the header of a change has its elements. But the header goes
 * first for an actor none of whose changes counts yet, because nobody counts elements of such an actor, and elements
 * that they replace might be missed meanwhile. Elements of a collection that begins are written without having been
 * read. What this actor itself has said of such an element before it does not say any more when it adds the element
 * anew, and about what others have said the new record claims nothing.
 */
public final class CollectionWriter {
    /** Bytes of a header that holds elements: it is written whole with each change. */
    public static final int HELD_BYTES_MAX = 2048;

    /**
     * The same for the names and values of a collection that begins. Many are never changed, such as copies and cached
     * objects, so only a later change pays for a record of each element. Such a header takes about 4 KiB.
     */
    private static final int NEW_BYTES_MAX = 3584;

    private final NodeCollections node;
    private final Overlay overlay;
    private final Growth growth;
    private final long actor;
    private final Record ownHeader = new Record();
    private Record header = ownHeader;
    private final Record ownElement = new Record();
    private Record element = ownElement;
    private final Record held = new Record();
    private final Record moved = new Record();
    private final Record probe = new Record();
    private final Key elementKey = new Key();
    private final Context seenOfHeader = new Context();
    private final Context seenOfElement = new Context();
    private final Context seenOfMoved = new Context();
    private final ShownElements shown = new ShownElements();

    /** The record of the only element that is being changed, when it need not be read again. */
    private @Nullable Record knownElement;

    /** Whether later readers find the elements that are moved out now, whatever becomes of this change. */
    private boolean mayLeaveHeader;

    CollectionWriter(NodeCollections node, Overlay overlay) {
        this.node = node;
        this.overlay = overlay;
        this.growth = new Growth(node, overlay);
        this.actor = node.store.actor();
    }

    /**
     * See {@link CollectionView#change}.
     *
     * @param sole what the command has read of the only element that changes, used up; null to read it again
     */
    void change(Key key, @Nullable Record read, @Nullable Record sole, ElementChanges changes, boolean begins) {
        boolean mayHold = overlay.commit().mayHoldElements(changes.type());
        overlay.commit().checkState(key);
        mayLeaveHeader = overlay.isAlone() || (!begins && growth.moveOut(key, read));
        Record knownHeader = isAsHeld(key) ? read : null;
        knownElement = knownHeader == null ? null : sole;
        long nowMillis = overlay.section().nowMillis();
        header = readUnlessKnown(knownHeader, key, seenOfHeader, ownHeader);
        if (begins) {
            CausalWrites.maybeBury(overlay, key, seenOfHeader, header);
        }
        long beforeHlc = header.maxHlc();
        long latest = later(beforeHlc, seenOfHeader.maxHlc());
        boolean holds = mayHold || (header.isCollection() && header.causal().tellsOfElements());
        if (holds && fits(header, changes, begins)) {
            long hlc = CausalWrites.tick(node.clock, nowMillis, latest);
            header.changeElements(hlc, actor, changes, seenOfHeader, begins, nowMillis);
            overlay.write(key, header, true);
        } else {
            changeOutside(nowMillis, latest, key, changes, begins, holds);
        }
        if (overlay.isAlone()) {
            // Should the change be dropped, no header has the new version, and what is known counts for nothing.
            node.knownMembers().changed(key, beforeHlc, header.maxHlc(), changes, begins);
        }
    }

    /** Whether what the command has read of a key is all that this node holds of it. */
    private boolean isAsHeld(Key key) {
        if (overlay.isAlone()) {
            return overlay.isUnchanged();
        }
        return overlay.commit().holdsOnlyWhatWasRead(key) && !overlay.changes().touch(key);
    }

    /**
     * Announces the reads of the elements that a command changes. A worker of a cluster keeps no record that it has
     * read, so it would wait for each one again. An event loop has them all.
     */
    void expect(Key key, ElementChanges changes) {
        if (overlay.section().mayBlock() && !overlay.isAlone() && changes.count() > 1) {
            Key element = new Key();
            for (int i = 0; i < changes.count(); i++) {
                boolean ignored = overlay.expect(changes.key(i, element, key));
            }
        }
    }

    private Record readUnlessKnown(@Nullable Record known, Key key, Context seen, Record spare) {
        if (known == null) {
            CausalWrites.read(overlay, key, seen, spare);
            return spare;
        }
        seen.of(known);
        return known;
    }

    /** @param isWhole whether the record has all of the state that was read */
    private void write(Key key, Record record, boolean isWhole) {
        // Only then is the store still as it was read, and need not merge.
        boolean isAsRead = overlay.isAlone()
                ? overlay.commitsAtOnce()
                : overlay.commit().isAtomic() && !overlay.changes().touch(key);
        overlay.write(key, record, isWhole && isAsRead);
    }

    private boolean fits(Record before, ElementChanges changes, boolean begins) {
        if (begins || !before.isCollection()) {
            return changes.count() <= node.heldMax && changes.bytes() <= NEW_BYTES_MAX;
        }
        return !before.hasElementsOutside()
                && before.causal().elementCount() + changes.added() <= node.heldMax
                && before.size() + changes.bytes() <= HELD_BYTES_MAX;
    }

    private void changeOutside(
            long nowMillis, long latestOfHeader, Key key, ElementChanges changes, boolean begins, boolean holds) {
        boolean isThere = !begins && header.isLive(nowMillis) && header.showsCollection();
        boolean hasOutside = isThere && header.hasElementsOutside();
        int heldBefore = isThere ? shown.of(header, nowMillis).count() : 0;
        long outside = isThere ? shown.outside() : 0;
        long end = isThere ? shown.outsideEndMillis() : 0;
        long latest = latestOfHeader;
        element = ownElement;
        if (hasOutside) {
            expect(key, changes);
            for (int i = 0; i < changes.count(); i++) {
                element = readUnlessKnown(knownElement, changes.key(i, elementKey, key), seenOfElement, ownElement);
                latest = later(latest, element.maxHlc());
            }
        }
        long hlc = CausalWrites.tick(node.clock, nowMillis, latest);
        boolean counts = begins
                || seenOfHeader.members().indexOf(actor) >= 0
                        && header.isCausal()
                        && header.causal().counts(actor);
        boolean keepsHeld = heldBefore > 0 && !mayLeaveHeader;
        if (heldBefore > 0 && !keepsHeld) {
            moveOut(key);
        }
        if (heldBefore > 0) {
            held.copyOf(header);
        } else {
            held.clear();
        }
        for (int i = 0; i < changes.count(); i++) {
            end = earlier(end, changes.endMillis(i));
        }
        if (holds) {
            // Each change is of an element that was held, or of one that was not.
            int keptMost = keepsHeld ? heldBefore : 0;
            outside = outside < 0
                    ? outside
                    : outside
                            + heldBefore
                            - keptMost
                            + changes.added()
                            - changes.removed()
                            + removedOfKept(changes, keepsHeld);
            end = keepsHeld ? end : earlier(end, heldEnd(nowMillis));
            header.changeOutside(hlc, actor, changes, seenOfHeader, begins, nowMillis, keepsHeld, outside, end);
        } else {
            header.changeMembers(hlc, actor, changes.type().id(), changes.leavesAny(), seenOfHeader, begins, nowMillis);
        }
        if (!counts) {
            overlay.write(key, header, true);
        }
        if (hasOutside) {
            expect(key, changes);
        }
        for (int i = 0; i < changes.count(); i++) {
            changes.key(i, elementKey, key);
            boolean isWhole = false;
            if (hasOutside) {
                // A sole element has just been read.
                if (changes.count() > 1 || heldBefore > 0) {
                    CausalWrites.read(overlay, elementKey, seenOfElement, element);
                }
                int incrementers = element.incrementerCount();
                isWhole = header.withoutVoidCounts(element).incrementerCount() == incrementers;
                header.withoutVoidCounts(seenOfElement);
            } else {
                element.clear();
                seenOfElement.clear();
            }
            if (heldBefore > 0 && moved.ofElement(held, changes, i)) {
                Record ignored = element.merge(moved).detach();
                seenOfElement.merge(seenOfMoved.of(moved));
            }
            if (hasOutside && changes.type() == CollectionType.HASH && !changes.isThere(i)) {
                // The remains of a set's member are tombstones, which merge harmlessly. A field's may have counts.
                // The header may still hold the expired value whose counts this node has purged.
                CausalWrites.maybeBury(overlay, elementKey, seenOfElement, element);
            }
            changeElement(hlc, changes, i);
            write(elementKey, element, isWhole);
        }
        if (counts) {
            overlay.write(key, header, true);
        }
    }

    /** How many elements are removed that the header goes on to count by itself. */
    private int removedOfKept(ElementChanges changes, boolean keepsHeld) {
        int removed = 0;
        for (int i = 0; keepsHeld && i < changes.count(); i++) {
            removed += changes.kind(i) == ElementChanges.Kind.REMOVE && moved.ofElement(held, changes, i) ? 1 : 0;
        }
        return removed;
    }

    /** When the first of the elements ends that the header held; 0 when none does. */
    private long heldEnd(long nowMillis) {
        long end = held.isCollection() ? shown.of(held, nowMillis).nextEndMillis() : Long.MAX_VALUE;
        return end == Long.MAX_VALUE ? 0 : end;
    }

    /** Gives the elements that the header holds records of their own. */
    private void moveOut(Key key) {
        for (int i = 0; i < header.causal().elementCount(); i++) {
            if (element.ofElement(header, i)) {
                header.causal().keyOfElement(i, elementKey, key);
                if (overlay.commitsAtOnce()) {
                    write(elementKey, element, false);
                } else if (overlay.isAlone()) {
                    overlay.read(elementKey, probe, ValuePart.ALL);
                    write(elementKey, probe.merge(element), false);
                }
            }
        }
    }

    /** The earlier of two ends, of which 0 is never. */
    static long earlier(long end, long other) {
        return end == 0 || (other != 0 && other < end) ? other : end;
    }

    /** The header as the last change has left it. */
    Record header() {
        return header;
    }

    private void changeElement(long hlc, ElementChanges changes, int index) {
        switch (changes.kind(index)) {
            case PUT -> element.addSibling(hlc, actor, seenOfElement, changes, index);
            case REMOVE -> {
                Record ignored = element.addTombstone(hlc, actor, seenOfElement);
            }
            case ADD -> {
                Record ignored = element.increment(hlc, actor, changes.delta(index), changes.isThere(index));
                Remains.keepSupersededSum(element, actor);
            }
        }
    }

    private static long later(long a, long b) {
        return Long.compareUnsigned(a, b) >= 0 ? a : b;
    }
}
