package io.ringtail.engine.record;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The record of a key that keeps conflicts: siblings, which are values written without knowledge of each other; the
 * context, which says which writes are known; and counts. A dotted version vector set, after Almeida, Baquero and
 * others ("Scalable and Accurate Causality Tracking for Eventually Consistent Stores", 2014), whose context also has a
 * floor.
 *
 * <p>{@link Record} handles last-write-wins values itself and everything else here. One law covers both: a
 * last-write-wins value of version v is a sibling whose dot is the floor v. So {@link #merge} does not distinguish
 * them. Contexts unite. A sibling stays if both records have it, or if one has it and the other does not know it.
 *
 * <p>At the key of a collection this record is the header. {@link Context#members} says which changes of members are
 * known, {@link #cleared} which of them are void because the whole collection was deleted or overwritten, and a type
 * says what the members make. Members are records of their own. The expiry of the collection is set on a sibling
 * without a value, which says when the collection began. When the collection expires, all changes older than the expiry
 * become void, as after a deletion that knows them.
 *
 * <p>Invariants, which {@link CausalFormat} also checks in bytes: (1) siblings descend by dot; (2) a sibling's dot is
 * the floor, or it is later and the vector covers it; (3) the vector, the counts, the counts that a sibling superseded
 * and the expiries contain nothing that is not later than the floor; (4) the vector covers every count and the version
 * of every expiry; (5) cleared changes are known, there is a type if there are members, and the members cover the
 * beginning of a collection. So equal states have equal bytes.
 *
 * <p>Long because merging, writing and reading follow the same laws and have to be compared with each other.
 *
 * <p>Reusable and mutable: siblings are pooled. Values are slices of arrays that may belong to others. Confined to one
 * thread at a time.
 */
public final class Causal {
    private static final Sibling[] NONE = new Sibling[0];
    /** Where the milliseconds begin in a hybrid time. */
    private static final int MILLIS_SHIFT = 16;
    /** What a counter begins with. */
    private static final byte[] ZERO = {'0'};

    final Context context = new Context();
    /** What a last-write-wins {@code EXPIRE} said: it holds for every register that is not later. */
    boolean hasExpiry;

    long expireAtMillis;
    long expiryHlc;
    long expiryActor;
    /** Changes of members that are void: what those had seen who deleted the collection. */
    final VersionVector cleared = new VersionVector();
    /** What this holds of a collection's elements itself, and notes of the others; empty while packed. */
    private final Elements elements = new Elements();
    /** The elements while they are not decoded. None of them is a note or void. */
    final PackedHeader packed = new PackedHeader();

    /** The first {@link #count} are in use, the rest are spare. */
    private Sibling[] siblings = NONE;

    private int count;

    Causal clear() {
        context.clear();
        cleared.clear();
        elements.clear();
        packed.clear();
        hasExpiry = false;
        for (int i = 0; i < count; i++) {
            siblings[i].release();
        }
        count = 0;
        return this;
    }

    /** Makes this what a last-write-wins record is. */
    Causal fromRegister(Register record) {
        clear();
        if (record.has(Register.FLAG_VALUE)) {
            context.raiseFloor(record.hlc, record.actor);
            boolean isTombstone = record.has(Register.FLAG_TOMBSTONE);
            append().set(record.hlc, record.actor, isTombstone, record.value, record.valueOffset, record.valueSize);
        }
        if (record.has(Register.FLAG_EXPIRY)) {
            raiseExpiry(record.expireAtMillis, record.expiryHlc, record.expiryActor);
        }
        return this;
    }

    Causal copy(Causal other) {
        clear();
        context.copy(other.context);
        cleared.copy(other.cleared);
        elements().copy(other.elements());
        hasExpiry = other.hasExpiry;
        expireAtMillis = other.expireAtMillis;
        expiryHlc = other.expiryHlc;
        expiryActor = other.expiryActor;
        for (int i = 0; i < other.count; i++) {
            append().copy(other.siblings[i]);
        }
        return this;
    }

    /** Whether a last-write-wins record can say it all. */
    boolean isRegister() {
        return context.vector.isEmpty() && context.members.isEmpty() && (context.hasFloor ? count == 1 : hasExpiry);
    }

    boolean isEmpty() {
        return context.isEmpty() && !hasExpiry;
    }

    // ---- reading it

    /** What is known of the key; changes with this. */
    public Context context() {
        return context;
    }

    /** How many siblings there are, tombstones included. */
    public int siblingCount() {
        return count;
    }

    /** A sibling, the greatest dot first; valid until this changes. */
    public Sibling sibling(int index) {
        assert index < count;
        return siblings[index];
    }

    /** Of a collection, what it is made of: {@link Record#TYPE_SET}; 0 when the key holds none. */
    public int type() {
        return context.type & ~Context.ADDS;
    }

    /** Of each actor, through which time its changes of members are void. */
    public VersionVector cleared() {
        return cleared;
    }

    /** How many actors the vector names. */
    public int actorCount() {
        return context.vector.size();
    }

    /** Up to when a sibling is there, in milliseconds since 1970; 0 when it does not end. */
    public long endMillis(int index) {
        Sibling sibling = siblings[index];
        int holding = sibling.expiries.holding();
        if (holding >= 0) {
            return sibling.expiries.end(holding);
        }
        return isHeldByExpiry(sibling) ? expireAtMillis : 0;
    }

    /**
     * Whether it is the last-write-wins expiry that says when a sibling ends: what was said later, and makes it void,
     * is an entry of the sibling itself.
     */
    boolean isHeldByExpiry(Sibling sibling) {
        return hasExpiry
                && sibling.expiries.size() == 0
                && Versions.compare(expiryHlc, expiryActor, sibling.hlc, sibling.actor) >= 0;
    }

    /** Whether an element that the header holds has an end of its own. It unpacks nothing. */
    public boolean hasElementEnds() {
        return isPacked() ? packed.hasEnds : elements.haveEnds();
    }

    /** See {@link Elements#lastEndMillis}. */
    private long elementsEndMillis() {
        return isPacked() ? packed.lastEndMillis : elements.lastEndMillis();
    }

    /** Whether anything in it ends, or was said not to. */
    boolean hasEnds() {
        boolean ends = hasExpiry || hasElementEnds();
        for (int i = 0; i < count && !ends; i++) {
            ends = siblings[i].expiries.size() > 0;
        }
        return ends;
    }

    /** No end before this time changes what a plain reader sees. Of packed elements only the last end matters. */
    long firstVisibleEndMillis() {
        long first = earlier(Long.MAX_VALUE, isPacked() ? packed.lastEndMillis : 0);
        for (int i = 0; i < count; i++) {
            first = earlier(first, endMillis(i));
        }
        for (int i = 0; i < elements.size(); i++) {
            first = earlier(first, elements.get(i).endMillis);
        }
        return first;
    }

    private static long earlier(long millis, long endMillis) {
        return endMillis == 0 ? millis : Math.min(millis, endMillis);
    }

    public boolean isEnded(int index, long nowMillis) {
        long end = endMillis(index);
        return end != 0 && end <= nowMillis;
    }

    /** Whether a reader who wants all siblings gets this one. */
    public boolean isLive(int index, long nowMillis) {
        return !siblings[index].tombstone && !isEnded(index, nowMillis);
    }

    /**
     * The sibling that a plain reader sees: the greatest dot that is live; when none is, the greatest; -1 when there is
     * none at all.
     */
    int shown(long nowMillis) {
        for (int i = 0; i < count; i++) {
            if (!siblings[i].collection && isLive(i, nowMillis)) {
                return i;
            }
        }
        return count == 0 ? -1 : 0;
    }

    // ---- reading a collection's header

    /** When the collection ends, in milliseconds since 1970; 0 when it does not. */
    long collectionEndMillis() {
        long last = 0;
        for (int i = 0; i < count; i++) {
            if (siblings[i].collection) {
                long end = endMillis(i);
                if (end == 0) {
                    return 0;
                }
                last = Math.max(last, end);
            }
        }
        return last;
    }

    private static boolean isEnded(long end, long nowMillis) {
        return end != 0 && end <= nowMillis;
    }

    /**
     * The last hybrid time whose changes an end voids, once it has come: that of the end, or, when hybrid time was
     * ahead of the clock that ends go by, that at which it was set.
     */
    private long lastHlcThrough(long endMillis) {
        long last = hlcOf(endMillis);
        for (int i = 0; i < count; i++) {
            Expiries expiries = siblings[i].expiries;
            for (int j = 0; siblings[i].collection && j < expiries.size(); j++) {
                last = greater(last, expiries.hlc(j));
            }
        }
        return last;
    }

    private static long hlcOf(long endMillis) {
        return endMillis >= 1L << Long.SIZE - MILLIS_SHIFT ? -1 : endMillis << MILLIS_SHIFT | (1L << MILLIS_SHIFT) - 1;
    }

    private boolean isVoid(long hlc, long actor, long end, long nowMillis) {
        return cleared.covers(hlc, actor)
                || context.isThroughFloor(hlc, actor)
                || (isEnded(end, nowMillis) && Long.compareUnsigned(hlc, lastHlcThrough(end)) <= 0);
    }

    /** Whether a change of members that this header has known counts for nothing any more. */
    public boolean voidsChange(long hlc, long actor, long nowMillis) {
        return context.members.indexOf(actor) < 0 || isVoid(hlc, actor, collectionEndMillis(), nowMillis);
    }

    /** Where, among the members' actors, the latest change is that nothing voids; -1 when there is none. */
    int latestChange(long nowMillis) {
        long end = collectionEndMillis();
        VersionVector members = context.members;
        int latest = -1;
        for (int i = 0; i < members.size(); i++) {
            boolean later = latest < 0 || members.compare(i, members.hlc(latest), members.actor(latest)) > 0;
            if (later && !isVoid(members.hlc(i), members.actor(i), end, nowMillis)) {
                latest = i;
            }
        }
        return latest;
    }

    /**
     * Whether that change, the latest that nothing voids, has surely left a member: it is the latest of all, and an
     * addition.
     */
    boolean isSurelyFilled(int latestChange) {
        return (context.type & Context.ADDS) != 0 && latestChange == context.members.greatest();
    }

    /** Whether the header says of its elements what headers did not say before they could hold any. */
    public boolean tellsOfElements() {
        return isPacked() || !elements.areImplied(this);
    }

    /** How many elements this holds itself, and notes of others. */
    public int elementCount() {
        return isPacked() ? packed.count : elements.size();
    }

    /** Whether some elements may have records of their own. */
    boolean hasElementsOutside() {
        return elements.hasOutside(type());
    }

    /**
     * The element that names the collection's {@linkplain Inodes inode}; null if it has none. It hides the elements
     * that a writer has added who had not seen it.
     */
    @Nullable Element pointer() {
        return isPacked() ? null : elements.pointer(type());
    }

    public boolean hasPointer() {
        return pointer() != null;
    }

    boolean isPacked() {
        return packed.count > 0;
    }

    /** Whether the elements are packed, and a reader sees those that have not expired. */
    boolean showsPacked(long nowMillis) {
        return isPacked() && !isEnded(collectionEndMillis(), nowMillis);
    }

    /** The elements, decoded. */
    Elements elements() {
        return unpacked().elements;
    }

    /** Decodes packed elements. This comes before any change, because their bytes refer to the vectors. */
    Causal unpacked() {
        if (isPacked()) {
            ByteSource in = new ByteSource().set(packed.bytes, packed.countOffset, packed.size - packed.countOffset);
            packed.clear();
            ElementsFormat.decode(this, in, true);
        }
        return this;
    }

    /** Sets {@code into} to the key of the record of its own that an element would have. */
    public Key keyOfElement(int index, Key into, Key header) {
        Element element = elements().get(index);
        return MemberKeys.set(into, header, element.type, element.nameArray, element.nameOffset, element.nameSize);
    }

    /**
     * Makes this the record of its own of an element that a header holds: what the events that wrote it would have left
     * there. False when the header holds none of that name.
     */
    boolean fromElements(Causal header, int type, byte[] name, int offset, int size) {
        clear();
        Element latest = null;
        for (int i = 0; i < header.elements().size(); i++) {
            Element element = header.elements().get(i);
            if (!element.isNamed(type, name, offset, size)) {
                continue;
            }
            context.vector.raise(element.actor, element.hlc);
            if (element.kind == Element.ADDEND) {
                context.counts.raise(element.actor, element.hlc, element.sum);
            } else {
                Sibling sibling = append().set(element.hlc, element.actor, false, element.valueArray, element.valueOffset, element.valueSize);
                if (element.endMillis != 0) {
                    sibling.expiries.add(element.endMillis, element.hlc, element.actor);
                }
            }
            latest = latest == null || Versions.compare(element.hlc, element.actor, latest.hlc, latest.actor) > 0 ? element : latest;
        }
        if (latest != null && count == 0) {
            // A counter needs something that it counts upon.
            append().set(latest.hlc, latest.actor, false, ZERO, 0, ZERO.length);
        }
        sort(0);
        return latest != null;
    }

    /** The same of the element at an index; false when it is a note, or an element before it has that name. */
    boolean fromElement(Causal header, int index) {
        Element element = header.elements().get(index);
        for (int i = 0; i < index; i++) {
            Element before = header.elements().get(i);
            if (before.isNamed(element.type, element.nameArray, element.nameOffset, element.nameSize)) {
                return false;
            }
        }
        return element.kind != Element.OUTSIDE && fromElements(header, element.type, element.nameArray, element.nameOffset, element.nameSize);
    }

    /** Whether a reader sees an element that this holds itself, of the collection that there is. */
    boolean shows(Element element, long endMillis, long nowMillis) {
        return element.kind != Element.OUTSIDE
                && element.type == type()
                && !element.isEnded(nowMillis)
                && !isVoid(element.hlc, element.actor, endMillis, nowMillis);
    }

    private boolean showsAnyElement(long nowMillis) {
        long end = collectionEndMillis();
        for (int i = 0; i < elements().size(); i++) {
            if (shows(elements().get(i), end, nowMillis)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the collection, of which some change is not void, has elements: 1 when it surely has, 0 when they have to
     * be looked for, -1 when it has none.
     */
    int filled(int latestChange, long nowMillis) {
        if ((showsPacked(nowMillis) && !isEnded(packed.lastEndMillis, nowMillis)) || hasPointer()) {
            return 1;
        }
        if (elements().areImplied(this)) {
            return isSurelyFilled(latestChange) ? 1 : 0;
        }
        if (showsAnyElement(nowMillis)) {
            return 1;
        }
        long outside = elements().outside(type(), context.members, nowMillis);
        return outside == Element.UNKNOWN ? 0 : outside > 0 ? 1 : -1;
    }

    /**
     * The latest end of anything that a reader may see, in milliseconds; 0 when something does not end. For a key that
     * is not deleted already.
     */
    long lastEndMillis() {
        long last = 0;
        // A collection is over when all of its elements are.
        long elementsEnd = elementsEndMillis();
        for (int i = 0; i < count; i++) {
            if (siblings[i].tombstone && !context.counts.differsFrom(siblings[i].superseded)) {
                continue;
            }
            long end = endMillis(i);
            if (siblings[i].collection && elementsEnd != 0) {
                end = end == 0 ? elementsEnd : Math.min(end, elementsEnd);
            }
            if (end == 0) {
                return 0;
            }
            last = Math.max(last, end);
        }
        // Where hybrid time is ahead of the clock a collection may have been changed after its end.
        return last != 0 && context.type != 0 && elementsEnd == 0 && latestChange(last) >= 0 ? 0 : last;
    }

    /** The earliest end of anything that a reader may see, when all of it ends. */
    long firstEndMillis() {
        long first = Long.MAX_VALUE;
        for (int i = 0; i < count; i++) {
            if (!siblings[i].tombstone || context.counts.differsFrom(siblings[i].superseded)) {
                long end = endMillis(i);
                first = Math.min(first, end == 0 ? elementsEndMillis() : end);
            }
        }
        return first;
    }

    /** Whether some end was set by another event than what ends. */
    boolean hasExpiryUpdate() {
        if (hasExpiry && !context.isFloor(expiryHlc, expiryActor)) {
            return true;
        }
        for (int i = 0; i < count; i++) {
            Sibling sibling = siblings[i];
            for (int entry = 0; entry < sibling.expiries.size(); entry++) {
                if (sibling.expiries.hlc(entry) != sibling.hlc || sibling.expiries.actor(entry) != sibling.actor) {
                    return true;
                }
            }
        }
        return false;
    }

    long maxHlc() {
        long max = context.maxHlc();
        return hasExpiry && Long.compareUnsigned(expiryHlc, max) > 0 ? expiryHlc : max;
    }

    long maxActor() {
        long max = context.maxHlc();
        return hasExpiry && (context.isEmpty() || Versions.compare(expiryHlc, expiryActor, max, context.maxActor()) > 0)
                ? expiryActor
                : context.maxActor();
    }

    /**
     * The smallest hybrid time of what this would bring to light where nothing else is known: siblings, ends, counts,
     * changes of members. What is only known to be superseded does not count.
     */
    long minHlc() {
        long min = oldestChange();
        if (hasExpiry) {
            min = lesser(min, expiryHlc);
        }
        for (int i = 0; i < count; i++) {
            min = lesser(min, siblings[i].hlc);
        }
        for (int i = 0; i < context.counts.size(); i++) {
            min = lesser(min, context.counts.hlc(i));
        }
        // Where nothing is to be seen, but known: nothing is older than that.
        return min == -1 ? maxHlc() : min;
    }

    /** Before which time there is no change of members that this has show up; -1 when all are void. */
    private long oldestChange() {
        VersionVector members = context.members;
        long oldest = -1;
        for (int i = 0; i < members.size(); i++) {
            long actor = members.actor(i);
            if (counts(actor)) {
                int index = cleared.indexOf(actor);
                long since = index >= 0 ? cleared.hlc(index) + 1 : 0;
                oldest = lesser(oldest, context.hasFloor ? greater(since, context.floorHlc) : since);
            }
        }
        return oldest;
    }

    private static long greater(long a, long b) {
        return Long.compareUnsigned(a, b) >= 0 ? a : b;
    }

    private static long lesser(long a, long b) {
        return Long.compareUnsigned(a, b) <= 0 ? a : b;
    }

    /** Whether the event is a sibling, a count or an end of what is here: known, and not superseded. */
    boolean holds(long hlc, long actor) {
        if (hasExpiry && expiryHlc == hlc && expiryActor == actor) {
            return true;
        }
        if (context.members.covers(hlc, actor) && !cleared.covers(hlc, actor)) {
            return true;
        }
        if (indexOf(hlc, actor) >= 0 || context.counts.find(hlc, actor) >= 0) {
            return true;
        }
        for (int i = 0; i < count; i++) {
            if (siblings[i].expiries.find(hlc, actor) >= 0) {
                return true;
            }
        }
        return false;
    }

    /** Whether a last-write-wins expiry of this version would end nothing here. */
    boolean hidesExpiry(long hlc, long actor) {
        if (context.isThroughFloor(hlc, actor) && !context.isFloor(hlc, actor)
                || hasExpiry && Versions.compare(expiryHlc, expiryActor, hlc, actor) > 0) {
            return true;
        }
        for (int i = 0; i < count; i++) {
            Sibling sibling = siblings[i];
            boolean later = Versions.compare(sibling.hlc, sibling.actor, hlc, actor) > 0;
            if (!later && (sibling.expiries.isEmpty() || sibling.expiries.compare(0, hlc, actor) <= 0)) {
                return false;
            }
        }
        return count > 0;
    }

    /** Where the sibling of a dot is; -1 when there is none. */
    int indexOf(long hlc, long actor) {
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Versions.compare(siblings[middle].hlc, siblings[middle].actor, hlc, actor);
            if (order == 0) {
                return middle;
            }
            if (order > 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    // ---- merge

    /** Makes this the merge of itself and {@code other}. Values stay slices of the arrays they were in. */
    void merge(Causal other) {
        int before = keepWhatIsNotSuperseded(other);
        for (int i = 0; i < other.count; i++) {
            Sibling theirs = other.siblings[i];
            if (!context.knows(theirs.hlc, theirs.actor)) {
                append().copy(theirs).expiries.forgetKnown(context);
            }
        }
        sort(before);
        elements().merge(context, other.elements(), other.context);
        cleared.merge(other.cleared);
        context.merge(other.context);
        if (other.hasExpiry) {
            raiseExpiry(other.expireAtMillis, other.expiryHlc, other.expiryActor);
        }
        reduce();
    }

    private int keepWhatIsNotSuperseded(Causal other) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            Sibling mine = siblings[i];
            int index = other.indexOf(mine.hlc, mine.actor);
            if (index >= 0) {
                mine.merge(context, other.siblings[index], other.context);
            } else if (other.context.knows(mine.hlc, mine.actor)) {
                continue;
            } else {
                mine.expiries.forgetKnown(other.context);
            }
            keep(kept++, i);
        }
        truncate(kept);
        return kept;
    }

    void raiseExpiry(long endMillis, long hlc, long actor) {
        int order = hasExpiry ? Versions.compare(hlc, actor, expiryHlc, expiryActor) : 1;
        if (order > 0 || (order == 0 && Long.compareUnsigned(endMillis, expireAtMillis) > 0)) {
            hasExpiry = true;
            expireAtMillis = endMillis;
            expiryHlc = hlc;
            expiryActor = actor;
        }
    }

    /** Leaves out what is void or said twice. */
    private void reduce() {
        context.reduce();
        if (context.hasFloor) {
            cleared.dropThrough(context.floorHlc, context.floorActor);
        }
        elements().dropVoid(cleared, context);
        if (context.hasFloor && hasExpiry && Versions.compare(expiryHlc, expiryActor, context.floorHlc, context.floorActor) < 0) {
            hasExpiry = false;
        }
        for (int i = 0; i < count; i++) {
            Sibling sibling = siblings[i];
            if (context.hasFloor) {
                sibling.expiries.dropThrough(context.floorHlc, context.floorActor);
                sibling.superseded.dropThrough(context.floorHlc, context.floorActor);
            }
            if (hasExpiry) {
                sibling.expiries.dropThrough(expiryHlc, expiryActor);
            }
        }
        ActorPruning.dropSummarized(this);
    }

    // ---- writing over it

    /**
     * A new event is later than all that it may have seen, so the greatest version of a record is that of the event
     * that made it.
     */
    void checkNewest(long hlc, long seenMaxHlc) {
        if (Long.compareUnsigned(hlc, maxHlc()) <= 0 || Long.compareUnsigned(hlc, seenMaxHlc) <= 0) {
            throw new IllegalArgumentException("a write at " + Long.toUnsignedString(hlc) + " over what is as late: "
                    + Long.toUnsignedString(maxHlc()) + ", " + Long.toUnsignedString(seenMaxHlc));
        }
    }

    /**
     * Writes a sibling in place of all that {@code seen} has seen: of all there is, when that is this one's own
     * context.
     */
    void write(long hlc, long actor, Context seen, boolean tombstone, byte[] value, int offset, int size, long endMillis) {
        boolean overAll = seen == context;
        checkNewest(hlc, overAll ? 0 : seen.maxHlc());
        int kept = 0;
        if (overAll) {
            truncate(0);
        } else {
            kept = dropSeen(seen, true);
        }
        Sibling written = append().set(hlc, actor, tombstone, value, offset, size);
        written.superseded.copy(seen.counts);
        if (!overAll && seen.counts.indexOf(actor) < 0) {
            keepOwnCount(written);
        }
        if (endMillis != 0) {
            written.expiries.add(endMillis, hlc, actor);
        }
        sort(kept);
        cleared.merge(seen.members);
        if (!overAll) {
            context.merge(seen);
        }
        context.vector.raise(actor, hlc);
        reduce();
    }

    /**
     * Hybrid time is ahead of the clock, and the end has not come: said again, later than the change, it is the end of
     * that, too.
     */
    private void setEndOfCollection(long endMillis, long hlc, long actor) {
        for (int i = 0; i < count; i++) {
            if (siblings[i].collection) {
                siblings[i].expiries.clear();
                siblings[i].expiries.add(endMillis, hlc, actor);
            }
        }
        context.vector.raise(actor, hlc);
    }

    /** The writer's increments stay on purpose. Without this note they would be taken for {@link Remains}. */
    private void keepOwnCount(Sibling written) {
        int own = context.counts.indexOf(written.actor);
        if (own >= 0 && Versions.isLongBefore(context.counts.hlc(own), written.hlc)) {
            written.superseded.raise(written.actor, context.counts.hlc(own), 0);
        }
    }

    boolean hasOthersThanBeginnings() {
        for (int i = 0; i < count; i++) {
            if (!siblings[i].collection) {
                return true;
            }
        }
        return count == 0;
    }

    private boolean hasBeginning(int among) {
        for (int i = 0; i < among; i++) {
            if (siblings[i].collection) {
                return true;
            }
        }
        return false;
    }

    /**
     * Takes away the siblings that somebody has seen who writes over them; how many are left.
     *
     * @param beginnings whether those that say when a collection began go, too
     */
    private int dropSeen(Context seen, boolean beginnings) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            boolean stays = siblings[i].collection && !beginnings && !seen.isThroughFloor(siblings[i].hlc, siblings[i].actor);
            if (stays || !seen.knows(siblings[i].hlc, siblings[i].actor)) {
                keep(kept++, i);
            }
        }
        truncate(kept);
        return kept;
    }

    /**
     * Whether {@link #changeCollection} would only make this change known, and the writer has seen all elements. For
     * a collection that does not begin with the change.
     */
    boolean goesOnAsItIs(long hlc, long actor, int newType, Context seen, long nowMillis) {
        checkNewest(hlc, seen.maxHlc());
        long end = collectionEndMillis();
        return newType == type()
                && (end == 0 || end > nowMillis && Long.compareUnsigned(hlc, hlcOf(end)) <= 0)
                && !hasOthersThanBeginnings()
                && counts(actor)
                && seen.members.isSameAs(context.members);
    }

    /** See {@link CollectionRecord#changeMembers}. The caller changes the elements and their notes. */
    void changeCollection(
            long hlc, long actor, int newType, boolean adds, Context seen, boolean begins, long nowMillis) {
        checkNewest(hlc, seen.maxHlc());
        long end = collectionEndMillis();
        if (isEnded(end, nowMillis)) {
            voidThrough(lastHlcThrough(end));
        }
        boolean anew = begins || isEnded(end, nowMillis);
        if (anew || hasOthersThanBeginnings()) {
            // What was begun stays, with the ends that others may have set of it meanwhile.
            int kept = dropSeen(seen, anew);
            if (anew || !hasBeginning(kept)) {
                Sibling beginning = append().set(hlc, actor, false, ZERO, 0, 0).beginCollection();
                beginning.superseded.copy(seen.counts);
                sort(kept);
            }
            if (begins) {
                cleared.merge(seen.members);
            }
            context.merge(seen);
            context.vector.raise(actor, hlc);
        }
        if (!anew && end != 0 && Long.compareUnsigned(hlc, hlcOf(end)) > 0) {
            setEndOfCollection(end, hlc, actor);
        }
        context.type = newType | (adds ? Context.ADDS : 0);
        raiseMembers(hlc, actor);
        reduce();
    }

    /**
     * Makes a change known, and no older one of an actor of whom none counted. What such a one has changed before is
     * void: it would know of it, were it not that the header, as a deletion, may have been forgotten. Its members may
     * still be there.
     */
    private void raiseMembers(long hlc, long actor) {
        if (!counts(actor)) {
            cleared.raise(actor, hlc - 1);
        }
        context.members.raise(actor, hlc);
    }

    /**
     * Equal for two headers that show the same of any record of a member, while the collection has not expired. The
     * floor of a cleared database does not count: the store applies that to the members too.
     */
    public long visibilityHash() {
        boolean hasOwnFloor = context.hasFloor && context.floorActor != -1;
        long hash = hasOwnFloor ? mix(mix(type(), context.floorHlc), context.floorActor) : type();
        for (int i = 0; i < cleared.size(); i++) {
            hash = mix(mix(hash, cleared.actor(i)), cleared.hlc(i));
        }
        for (int i = 0; i < context.members.size(); i++) {
            hash = counts(context.members.actor(i)) ? mix(hash, context.members.actor(i)) : hash;
        }
        return hash;
    }

    /** Equal for two headers that hold the same elements beside those that have records of their own. */
    public long heldHash() {
        long hash = 0;
        for (int i = 0; i < elements.size(); i++) {
            Element element = elements.get(i);
            if (element.kind != Element.OUTSIDE) {
                hash = mix(mix(mix(mix(hash, element.hlc), element.actor), element.position), element.kind);
            }
        }
        return hash;
    }

    private static long mix(long hash, long value) {
        long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L;
        return mixed ^ mixed >>> 29;
    }

    /** Whether some change of members by an actor is known that nobody has voided. */
    public boolean counts(long actor) {
        int index = context.members.indexOf(actor);
        return index >= 0 && !cleared.covers(context.members.hlc(index), actor);
    }

    /**
     * The time, unsigned, through which every change of members is void or by an actor that does not count: a record of
     * a member that has nothing later shows nothing, and hides nothing that would show.
     */
    public long membersVoidThrough() {
        VersionVector members = context.members;
        long through = -1;
        for (int i = 0; i < members.size(); i++) {
            int index = cleared.indexOf(members.actor(i));
            long hlc = greater(index < 0 ? 0 : cleared.hlc(index), context.hasFloor ? context.floorHlc - 1 : 0);
            if (counts(members.actor(i)) && Long.compareUnsigned(hlc, through) < 0) {
                through = hlc;
            }
        }
        return members.isEmpty() ? 0 : through;
    }

    /** Says in so many words what the collection's end has voided, which was to be concluded from that. */
    void endCollection() {
        long end = collectionEndMillis();
        if (end != 0) {
            voidThrough(lastHlcThrough(end));
        } else if (elementsEndMillis() != 0) {
            voidThrough(-1);
        }
    }

    /** Voids the collections that began before a time, and all changes before it. */
    void endCollectionBefore(long hlc) {
        if (hasElementsOutside() && !context.isThroughFloor(hlc - 1, Context.HORIZON_ACTOR)) {
            // The count may include elements that become void here. A change that its writer did not know outdates it.
            context.members.raise(Context.HORIZON_ACTOR, hlc - 1);
        }
        voidThrough(hlc - 1);
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (!siblings[i].collection || Long.compareUnsigned(siblings[i].hlc, hlc) >= 0) {
                keep(kept++, i);
            }
        }
        truncate(kept);
        ActorPruning.dropSummarized(this);
    }

    /**
     * Whether a member says nothing, and hides nothing, that is not void by this header, and so by every one that this
     * is merged into.
     */
    boolean voids(Causal member) {
        Context theirs = member.context;
        if (theirs.hasFloor && !theirs.hasHorizon() && !context.isThroughFloor(theirs.floorHlc, theirs.floorActor)
                || member.hasExpiry && !context.isThroughFloor(member.expiryHlc, member.expiryActor)
                || !theirs.members.isEmpty()) {
            return false;
        }
        for (int i = 0; i < theirs.vector.size(); i++) {
            long hlc = theirs.vector.hlc(i);
            long actor = theirs.vector.actor(i);
            if (!cleared.covers(hlc, actor) && !context.isThroughFloor(hlc, actor)) {
                return false;
            }
        }
        return true;
    }

    /** Removes the counts of an element that belong to an earlier collection, whose header may have been purged. */
    void dropVoid(ActorCounts counts) {
        for (int i = counts.size() - 1; i >= 0; i--) {
            if (voidsChange(counts.hlc(i), counts.actor(i), Long.MIN_VALUE)) {
                counts.remove(i);
            }
        }
    }

    private void voidThrough(long throughHlc) {
        VersionVector members = context.members;
        for (int i = 0; i < members.size(); i++) {
            voidThrough(i, throughHlc);
        }
        elements().dropVoid(cleared, context);
    }

    private void voidThrough(int index, long throughHlc) {
        long actor = context.members.actor(index);
        long hlc = lesser(context.members.hlc(index), throughHlc);
        if (!context.isThroughFloor(hlc, actor)) {
            cleared.raise(actor, hlc);
        }
    }

    /**
     * Whether a member shows up in the collection: some sibling of it is live whose dot is not void, and by an actor of
     * whom a change counts. What such a one has changed later than the header knows is on its way, and may have taken
     * the place of what was there all the time; what it had changed before any counted is void.
     */
    boolean shows(Causal member, long nowMillis) {
        long end = collectionEndMillis();
        for (int i = 0; i < member.count; i++) {
            Sibling sibling = member.siblings[i];
            if (member.isLive(i, nowMillis)
                    && counts(sibling.actor)
                    && !isVoid(sibling.hlc, sibling.actor, end, nowMillis)) {
                return true;
            }
        }
        return false;
    }

    /** Adds to an actor's sum; when no reader may see a value, to a new one of 0. */
    void increment(long hlc, long actor, long delta, boolean live) {
        checkNewest(hlc, 0);
        if (!live) {
            write(hlc, actor, context, false, ZERO, 0, ZERO.length, 0);
        }
        context.counts.raise(actor, hlc, context.counts.sumOf(actor) + delta);
        context.vector.raise(actor, hlc);
    }

    /**
     * Says when all that a reader may see ends, in place of what was said before; what has ended by then is not to come
     * back with another end.
     */
    void expire(long hlc, long actor, long endMillis, long nowMillis) {
        checkNewest(hlc, 0);
        long ended = collectionEndMillis();
        if (isEnded(ended, nowMillis)) {
            // What it has ended is not to come back with another end.
            voidThrough(lastHlcThrough(ended));
        }
        for (int i = 0; i < count; i++) {
            Sibling sibling = siblings[i];
            if ((!sibling.tombstone || context.counts.differsFrom(sibling.superseded)) && !isEnded(endMillis(i), nowMillis)) {
                sibling.expiries.clear();
                sibling.expiries.add(endMillis, hlc, actor);
            }
        }
        boolean begins = latestChange(nowMillis) >= 0 && !hasBegun(nowMillis);
        boolean impliesNotes = begins && elements().areImplied(this);
        if (count == 0 && !context.counts.isEmpty() && !begins) {
            // What was counted upon is forgotten: the end needs something that ends. One such does where a collection
            // begins: there are no two siblings of one version.
            append().set(hlc, actor, false, ZERO, 0, ZERO.length).expiries.add(endMillis, hlc, actor);
            keepOwnCount(siblings[0]);
        }
        if (begins) {
            // What was added while others deleted is all there is: likewise.
            append().set(hlc, actor, false, ZERO, 0, 0).beginCollection().expiries.add(endMillis, hlc, actor);
            sort(count - 1);
            raiseMembers(hlc, actor);
            context.type &= ~Context.ADDS;
            if (impliesNotes) {
                elements().imply(this);
            }
        }
        context.vector.raise(actor, hlc);
        if (isPacked()) {
            ActorPruning.dropSummarized(this);
        } else {
            reduce();
        }
    }

    /** Whether {@link #expire} would change only the end of the collection, so that its elements may stay packed. */
    boolean onlyEndChanges(long nowMillis) {
        return !hasOthersThanBeginnings() && hasBegun(nowMillis);
    }

    private boolean hasBegun(long nowMillis) {
        for (int i = 0; i < count; i++) {
            if (siblings[i].collection && isLive(i, nowMillis)) {
                return true;
            }
        }
        return false;
    }

    /** Gives the greatest version in it a later time. */
    void reversion(long newHlc) {
        long hlc = maxHlc();
        long actor = maxActor();
        if (hasExpiry && expiryHlc == hlc && expiryActor == actor) {
            expiryHlc = newHlc;
        }
        if (context.isFloor(hlc, actor)) {
            context.floorHlc = newHlc;
        }
        context.vector.rename(hlc, actor, newHlc);
        context.members.rename(hlc, actor, newHlc);
        elements().rename(hlc, actor, newHlc);
        context.counts.rename(hlc, actor, newHlc);
        for (int i = 0; i < count; i++) {
            Sibling sibling = siblings[i];
            if (sibling.hlc == hlc && sibling.actor == actor) {
                sibling.hlc = newHlc;
            }
            sibling.expiries.rename(hlc, actor, newHlc);
        }
    }

    // ---- forgetting

    /** Whether {@link #forgetThrough} would surely change nothing. Does not look at the elements. */
    boolean isAllLaterThan(long hlc) {
        // Members and elements are not older than what is cleared of their actor, expiries not than their sibling.
        boolean isLater = !hasExpiry
                && (!context.hasFloor || Long.compareUnsigned(context.floorHlc, hlc) > 0)
                && context.counts.isEmpty()
                && context.vector.isAllLaterThan(hlc)
                && cleared.size() == context.members.size()
                && cleared.isAllLaterThan(hlc);
        for (int i = 0; isLater && i < count; i++) {
            isLater = Long.compareUnsigned(siblings[i].hlc, hlc) > 0 && siblings[i].superseded.isEmpty();
        }
        return isLater;
    }

    /** Takes away all events whose hybrid time is {@code throughHlc} or older. */
    void forgetThrough(long throughHlc) {
        // No actor is greater, so nothing of that time is.
        long actor = -1;
        if (context.hasFloor && Long.compareUnsigned(context.floorHlc, throughHlc) <= 0) {
            context.hasFloor = false;
        }
        context.vector.dropThrough(throughHlc, actor);
        context.counts.dropThrough(throughHlc, actor);
        context.members.dropThrough(throughHlc, actor);
        cleared.dropThrough(throughHlc, actor);
        elements().forgetThrough(throughHlc, null);
        context.reduce();
        if (hasExpiry && Long.compareUnsigned(expiryHlc, throughHlc) <= 0) {
            hasExpiry = false;
        }
        int kept = 0;
        for (int i = 0; i < count; i++) {
            Sibling sibling = siblings[i];
            if (Long.compareUnsigned(sibling.hlc, throughHlc) > 0) {
                sibling.superseded.dropThrough(throughHlc, actor);
                sibling.expiries.dropThrough(throughHlc, actor);
                keep(kept++, i);
            }
        }
        truncate(kept);
        ActorPruning.dropSummarized(this);
    }

    /**
     * Takes away siblings whose hybrid time is {@code throughHlc} or older and that {@code held} has not; their dots
     * stay known. Likewise changes of members by actors of whom none counts there: they become void.
     */
    void dropUnlessHeld(long throughHlc, Causal held) {
        VersionVector members = context.members;
        for (int i = 0; i < members.size(); i++) {
            if (!held.counts(members.actor(i))) {
                voidThrough(i, throughHlc);
            }
        }
        elements().dropVoid(cleared, context);
        elements().forgetThrough(throughHlc, held.elements());
        int kept = 0;
        for (int i = 0; i < count; i++) {
            Sibling sibling = siblings[i];
            if (Long.compareUnsigned(sibling.hlc, throughHlc) > 0 || held.indexOf(sibling.hlc, sibling.actor) >= 0) {
                keep(kept++, i);
            }
        }
        truncate(kept);
        ActorPruning.dropSummarized(this);
    }

    /** Takes away the values and tombstones that are older than a time. Their dots stay known. */
    void dropOthersThanBeginningsBefore(long hlc) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (siblings[i].collection || Long.compareUnsigned(siblings[i].hlc, hlc) >= 0) {
                keep(kept++, i);
            }
        }
        truncate(kept);
        ActorPruning.dropSummarized(this);
    }

    /** Turns every sibling into a tombstone of its dot; when it ended stays. */
    void bury() {
        for (int i = 0; i < count; i++) {
            siblings[i].bury();
        }
    }

    /** Keeps of values nothing. */
    void dropValues() {
        for (int i = 0; i < count; i++) {
            siblings[i].release();
        }
    }

    // ---- the siblings' array

    /** A sibling after the last; the caller fills it, and sorts. */
    Sibling append() {
        if (count == siblings.length) {
            siblings = Arrays.copyOf(siblings, Math.max(2, count * 2));
        }
        Sibling added = siblings[count];
        if (added == null) {
            added = new Sibling();
            siblings[count] = added;
        }
        count++;
        return added;
    }

    private void keep(int to, int from) {
        if (to != from) {
            Sibling kept = siblings[from];
            siblings[from] = siblings[to];
            siblings[to] = kept;
        }
    }

    private void truncate(int newCount) {
        for (int i = newCount; i < count; i++) {
            siblings[i].release();
        }
        count = newCount;
    }

    /** Brings what follows {@code sorted} siblings into its place; there are few, and they come in order. */
    private void sort(int sorted) {
        for (int i = sorted; i < count; i++) {
            Sibling moved = siblings[i];
            int at = i;
            while (at > 0 && Versions.compare(siblings[at - 1].hlc, siblings[at - 1].actor, moved.hlc, moved.actor) < 0) {
                siblings[at] = siblings[at - 1];
                at--;
            }
            siblings[at] = moved;
        }
    }

    boolean isSameAs(Causal other) {
        if (count != other.count
                || !cleared.isSameAs(other.cleared)
                || !elements().isSameAs(other.elements())
                || hasExpiry != other.hasExpiry || !context.isSameAs(other.context)) {
            return false;
        }
        if (hasExpiry
                && (expireAtMillis != other.expireAtMillis || expiryHlc != other.expiryHlc || expiryActor != other.expiryActor)) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            if (!siblings[i].isSameAs(other.siblings[i])) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(context.toString());
        if (!cleared.isEmpty()) {
            text.append(" cleared ").append(cleared);
        }
        if (!elements().areImplied(this)) {
            text.append(" elements").append(elements());
        }
        if (hasExpiry) {
            text.append(" expires ").append(expireAtMillis).append(" by ").append(Long.toUnsignedString(expiryHlc));
        }
        for (int i = 0; i < count; i++) {
            text.append(" [").append(siblings[i]).append(']');
        }
        return text.toString();
    }
}
