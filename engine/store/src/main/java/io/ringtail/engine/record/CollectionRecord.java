package io.ringtail.engine.record;

import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Record} that serves collections: it changes and reads a header, and relates members to their
 * header. {@link Causal} explains headers, and {@link Elements} the elements that they hold. Confined to one thread at
 * a time.
 */
public abstract sealed class CollectionRecord extends EncodedRecord permits Record {
    /** A collection that is a set. */
    public static final int TYPE_SET = 1;

    CollectionRecord() {}

    // ---- changing a header

    /**
     * Notes in this header that an actor has changed a member. The member is a record of its own with the same version.
     * A write over the header, or its deletion, voids the changes of members that its context knows. See {@link
     * Record#addSibling} for the rules of a write.
     *
     * @param type {@link #TYPE_SET}
     */
    public Record changeMember(long hlc, long actor, int type) {
        checkType(type);
        Causal header = causalState();
        header.checkNewest(hlc, 0);
        header.context.type = type;
        header.context.members.raise(actor, hlc);
        header.elements().noteSome(hlc, actor);
        return settle();
    }

    private static void checkType(int type) {
        if (type < 1 || type >= Context.ADDS) {
            throw new IllegalArgumentException("collection of type " + type);
        }
    }

    /**
     * Notes that an actor has changed members, which are records of their own with the same version. A collection that
     * begins replaces all that the writer has seen. An existing collection keeps its members and its expiry, and
     * replaces the values and deletions that were concurrent with it.
     *
     * @param adds whether members were added, and not removed
     * @param seen what the writer has seen of the header
     * @param begins whether there was no such collection at {@code nowMillis}
     */
    public Record changeMembers(
            long hlc, long actor, int type, boolean adds, Context seen, boolean begins, long nowMillis) {
        checkType(type);
        causalState().changeCollection(hlc, actor, type, adds, seen, begins, nowMillis);
        state().elements().noteSome(hlc, actor);
        return settle();
    }

    /** The same for elements that this header holds itself. Names and values are not copied. */
    public Record changeElements(
            long hlc, long actor, ElementChanges changes, Context seen, boolean begins, long nowMillis) {
        boolean isSpliced = causal
                && !begins
                && state().isPacked()
                && !state().packed.hasEnded(nowMillis)
                && state().goesOnAsItIs(hlc, actor, changes.type().id(), seen, nowMillis)
                && splice(hlc, actor, changes, seen, nowMillis);
        if (!isSpliced) {
            changeDecoded(hlc, actor, changes, seen, begins, nowMillis);
        } else if (shown == SHOWN_FOR_GOOD && showsCollection && !state().hasElementEnds()) {
            // A reader sees the same collection as before, in a later version.
            this.hlc = hlc;
            this.actor = actor;
            room().forgetEncoded();
            return self();
        }
        return settle();
    }

    private void changeDecoded(
            long hlc, long actor, ElementChanges changes, Context seen, boolean begins, long nowMillis) {
        byte[] plain = null;
        if (causal && begins && state().isPacked() && seen.members.isSameAs(state().context.members)) {
            // The change makes all elements void, so they need not be decoded.
            plain = Witnesses.ARE_ON
                    ? HeaderWitness.changed(state(), hlc, actor, changes, seen, true, nowMillis)
                    : null;
            state().packed.clear();
        }
        causalState().changeCollection(hlc, actor, changes.type().id(), changes.leavesAny(), seen, begins, nowMillis);
        state().elements().apply(hlc, actor, changes, seen, nowMillis, true);
        if (plain != null) {
            HeaderWitness.checkOverwritten(state(), plain);
        }
    }

    private boolean splice(long hlc, long actor, ElementChanges changes, Context seen, long nowMillis) {
        byte[] plain =
                Witnesses.ARE_ON ? HeaderWitness.changed(state(), hlc, actor, changes, seen, false, nowMillis) : null;
        boolean isSpliced = room().splicer().change(state(), hlc, actor, changes);
        if (plain != null && isSpliced) {
            HeaderWitness.checkSpliced(state(), plain);
        }
        return isSpliced;
    }

    /** Replaces elements that this header holds, and nothing else. The event need not be the newest. */
    void changeElementsLate(long hlc, long actor, ElementChanges changes) {
        Causal header = causalState();
        header.elements().apply(hlc, actor, changes, header.context, Long.MIN_VALUE, true);
        header.context.members.raise(actor, hlc);
        settle();
    }

    /**
     * {@link #changeMembers} for a header that counts the elements which have records of their own.
     *
     * @param keepsHeld whether the elements that the header holds stay there too
     * @param outside how many elements the header does not hold now; negative if that is not known
     * @param endMillis when the first of them expires; 0 is never
     */
    public Record changeOutside(
            long hlc,
            long actor,
            ElementChanges changes,
            Context seen,
            boolean begins,
            long nowMillis,
            boolean keepsHeld,
            long outside,
            long endMillis) {
        int type = changes.type().id();
        causalState().changeCollection(hlc, actor, type, changes.leavesAny(), seen, begins, nowMillis);
        Elements elements = state().elements();
        if (keepsHeld) {
            elements.apply(hlc, actor, changes, seen, nowMillis, false);
        } else {
            elements.keepNotesOnly();
        }
        elements.noteOutside(hlc, actor, type, Math.max(Element.UNKNOWN, outside), endMillis, seen);
        return settle();
    }

    /** Voids the changes of a collection that has expired for good. The header then says so without a clock. */
    public Record endCollection() {
        if (causal) {
            causalState().endCollection();
            return settle();
        }
        return self();
    }

    // ---- reading a header

    /** The type of the visible collection; null if none is visible, or if a later release has written it. */
    public @Nullable CollectionType collectionType() {
        return showsCollection() ? CollectionType.of(state().type()) : null;
    }

    /** Whether the collection that is shown is in an {@linkplain Inodes inode}, which this header only names. */
    public boolean isPointer() {
        return causal && state().hasPointer() && showsCollection();
    }

    /** Whether this is a header whose elements are not decoded. It then has no slices of a change's arrays. */
    public boolean isPacked() {
        return causal && state().isPacked();
    }

    /** Whether some elements of this collection may have records of their own. */
    public boolean hasElementsOutside() {
        return causal && state().hasElementsOutside();
    }

    // ---- members

    /**
     * Makes this the record that an element of a header would have if it were stored by itself. Returns false, and
     * leaves this empty, if the index is that of a note or an earlier element has the same name.
     */
    public boolean ofElement(Record header, int index) {
        boolean found = clear().state().fromElement(header.state(), index);
        settle();
        return found;
    }

    /** The same for the element that a change is about. Returns false if the header does not hold it. */
    public boolean ofElement(Record header, ElementChanges changes, int index) {
        ElementChanges.Change change = changes.get(index);
        return ofElement(header, changes.type(), change.nameArray, change.nameOffset, change.nameSize);
    }

    /** The same for the element of a name. */
    public boolean ofElement(Record header, CollectionType type, byte[] name, int offset, int size) {
        boolean found = clear().state().fromElements(header.state(), type.id(), name, offset, size);
        settle();
        return found;
    }

    /**
     * Whether the collection of this header has a member at a time. The member needs a live sibling that no deletion or
     * overwrite of the collection has voided.
     */
    public boolean hasMember(Record member, long nowMillis) {
        return headerState().shows(stateOf(member), nowMillis);
    }

    /** Whether a member may be dropped. This header, and every merge of it, voids all that the member has and hides. */
    public boolean voids(Record member) {
        return headerState().voids(stateOf(member));
    }

    /**
     * Removes from an element's record the increments from before the collection of this header was deleted. The record
     * may have been written without having been read.
     */
    public Record withoutVoidCounts(Record member) {
        if (causal && member.causal && !member.state().context.counts.isEmpty()) {
            Causal element = member.causalState();
            state().dropVoid(element.context.counts);
            for (int i = 0; i < element.siblingCount(); i++) {
                state().dropVoid(element.sibling(i).superseded);
            }
            return member.settle();
        }
        return member;
    }

    /** The same for the context that a reader has of such a record. */
    public void withoutVoidCounts(Context seenOfMember) {
        if (causal) {
            state().dropVoid(seenOfMember.counts);
        }
    }

    private Causal headerState() {
        return causal ? state() : room().trial().fromRegister(this);
    }
}
