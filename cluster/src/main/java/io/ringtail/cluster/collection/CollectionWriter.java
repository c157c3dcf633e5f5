package io.ringtail.cluster.collection;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;

/**
 * Makes what a change of elements leaves of a collection. The caller is in the exclusive section. Confined to its
 * thread.
 *
 * <p>A small collection is one record: its header holds the elements. It becomes a header and a record for each element
 * when it has more than {@value NodeCollections#HELD_MAX} of them or {@value #HELD_BYTES_MAX} bytes, and stays so until
 * it is deleted. In a cluster that takes several changes: see {@link Growth}. All records of one change have the same
 * version.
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

    private final NodeClock clock;
    private final long actor;
    private final int heldMax;
    private final Record ownHeader = new Record();
    private Record header = ownHeader;
    private final Record ownElement = new Record();
    private Record element = ownElement;
    private final Record held = new Record();
    private final Record moved = new Record();
    private final Key elementKey = new Key();
    private final Context seenOfHeader = new Context();
    private final Context seenOfElement = new Context();
    private final Context seenOfMoved = new Context();
    private final ShownElements shown = new ShownElements();
    private long headerBeforeHlc;

    /** @param heldMax elements that a header holds itself */
    CollectionWriter(NodeClock clock, long actor, int heldMax) {
        this.heldMax = heldMax;
        this.clock = clock;
        this.actor = actor;
    }

    /** The way to what is held, and to where it is written. */
    interface Place {
        /**
         * Has {@code seen} be the context of what the command has read of a key, and {@code state} that with all that
         * is held here.
         */
        void read(Key key, Context seen, Record state);

        /** The records of these elements are about to be read, in this order. */
        void expect(Key key, ElementChanges changes);

        /** @param isWhole whether the record has all of the state that {@link #read} has found */
        void write(Key key, Record record, boolean isWhole);

        /** {@link #read} of the header; which record has it now. */
        Record readHeader(Key key, Context seen, Record spare);

        /** The same of an element, before anything is written. */
        Record readElement(Key key, Context seen, Record spare);

        /** Writes a header that was made of the state that {@link #readHeader} has found. */
        void writeHeader(Key key, Record whole);

        /** Sees to it that an element has a record of its own. */
        void put(Key key, Record element);

        /** Whether later readers find the elements that are {@link #put} now, whatever becomes of this change. */
        boolean takesHeld();
    }

    /**
     * @param begins whether the collection begins with these elements, of which none is removed
     * @param mayHold whether all nodes can read a header that holds elements
     */
    void change(long nowMillis, Key key, ElementChanges changes, boolean begins, boolean mayHold, Place place) {
        header = place.readHeader(key, seenOfHeader, ownHeader);
        headerBeforeHlc = header.maxHlc();
        long latest = later(header.maxHlc(), seenOfHeader.maxHlc());
        boolean holds = mayHold || (header.isCollection() && header.causal().tellsOfElements());
        if (holds && fits(header, changes, begins)) {
            header.changeElements(tick(clock, nowMillis, latest), actor, changes, seenOfHeader, begins, nowMillis);
            place.writeHeader(key, header);
        } else {
            changeOutside(nowMillis, latest, key, changes, begins, holds, place);
        }
    }

    private boolean fits(Record before, ElementChanges changes, boolean begins) {
        if (begins || !before.isCollection()) {
            return changes.count() <= heldMax && changes.bytes() <= HELD_BYTES_MAX;
        }
        return !before.hasElementsOutside()
                && before.causal().elementCount() + changes.added() <= heldMax
                && before.size() + changes.bytes() <= HELD_BYTES_MAX;
    }

    private void changeOutside(
            long nowMillis,
            long latestOfHeader,
            Key key,
            ElementChanges changes,
            boolean begins,
            boolean holds,
            Place place) {
        boolean isThere = !begins && header.isLive(nowMillis) && header.showsCollection();
        boolean hasOutside = isThere && header.hasElementsOutside();
        int heldBefore = isThere ? shown.of(header, nowMillis).count() : 0;
        long outside = isThere ? shown.outside() : 0;
        long end = isThere ? shown.outsideEndMillis() : 0;
        long latest = latestOfHeader;
        element = ownElement;
        if (hasOutside) {
            place.expect(key, changes);
            for (int i = 0; i < changes.count(); i++) {
                element = place.readElement(changes.key(i, elementKey, key), seenOfElement, ownElement);
                latest = later(latest, element.maxHlc());
            }
        }
        long hlc = tick(clock, nowMillis, latest);
        boolean counts = begins
                || seenOfHeader.members().indexOf(actor) >= 0
                        && header.isCausal()
                        && header.causal().counts(actor);
        boolean keepsHeld = heldBefore > 0 && !place.takesHeld();
        if (heldBefore > 0 && !keepsHeld) {
            moveOut(key, place);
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
            place.writeHeader(key, header);
        }
        if (hasOutside) {
            place.expect(key, changes);
        }
        for (int i = 0; i < changes.count(); i++) {
            changes.key(i, elementKey, key);
            boolean isWhole = false;
            if (hasOutside) {
                // A sole element has just been read.
                if (changes.count() > 1 || heldBefore > 0) {
                    place.read(elementKey, seenOfElement, element);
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
            changeElement(hlc, changes, i);
            boolean isCrowded = element.isCausal() && element.causal().actorCount() > Record.MAX_ACTORS;
            place.write(elementKey, isCrowded ? element.prune(Record.MAX_ACTORS) : element, isWhole && !isCrowded);
        }
        if (counts) {
            place.writeHeader(key, header);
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
        long end = 0;
        if (held.isCollection()) {
            shown.of(held, nowMillis);
            while (shown.next()) {
                end = earlier(end, shown.endMillis());
            }
        }
        return end;
    }

    /** Gives the elements that the header holds records of their own. */
    private void moveOut(Key key, Place place) {
        for (int i = 0; i < header.causal().elementCount(); i++) {
            if (element.ofElement(header, i)) {
                place.put(header.causal().keyOfElement(i, elementKey, key), element);
            }
        }
    }

    /** The earlier of two ends, of which 0 is never. */
    static long earlier(long end, long other) {
        return end == 0 || (other != 0 && other < end) ? other : end;
    }

    /** The greatest time in the header as it was before the last change. */
    long headerBeforeHlc() {
        return headerBeforeHlc;
    }

    /** The header as the last change has left it. */
    Record header() {
        return header;
    }

    /** The greatest time in the header since the last change. */
    long headerHlc() {
        return header.maxHlc();
    }

    private void changeElement(long hlc, ElementChanges changes, int index) {
        switch (changes.kind(index)) {
            case PUT -> element.addSibling(hlc, actor, seenOfElement, changes, index);
            case REMOVE -> {
                Record ignored = element.addTombstone(hlc, actor, seenOfElement);
            }
            case ADD -> {
                Record ignored = element.increment(hlc, actor, changes.delta(index), changes.isThere(index));
            }
        }
    }

    private static long later(long a, long b) {
        return Long.compareUnsigned(a, b) >= 0 ? a : b;
    }

    /** A new event is later than all that it may have seen. */
    static long tick(NodeClock clock, long nowMillis, long latest) {
        // The wall clock is read only if the turn's time, which may be a little old, leaves a doubt.
        if (clock.isTooFarAhead(latest, nowMillis) && clock.isTooFarAhead(latest)) {
            throw new QuorumException(
                    "ERR the key was written by a clock that was far ahead, and cannot be written before that time has"
                            + " come");
        }
        if (Long.compareUnsigned(latest, clock.nowHlc()) > 0) {
            clock.observe(latest);
        }
        return clock.tick(nowMillis);
    }
}
