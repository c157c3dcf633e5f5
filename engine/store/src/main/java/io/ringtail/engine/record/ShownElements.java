package io.ringtail.engine.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a reader sees at one moment of the elements that a header holds itself: each name once, in their order. Of values
 * that were written at the same time the latest is seen; what was added to a number at the same time is added up.
 *
 * <p>Reused; confined to one thread. What it tells is valid until the header changes or this moves on.
 */
public final class ShownElements extends NamedValue {
    /** Where a header may have several elements of one name. */
    private enum Repeats {
        /** At one place: a value, and what was added to it. */
        ADJACENT,
        /** Several actors have written the header. A walk finds out first, because a search for each name is slow. */
        UNKNOWN,
        ANYWHERE
    }

    private @Nullable Causal header;
    private long nowMillis;
    private long collectionEnd;
    private Repeats repeats = Repeats.ADJACENT;
    private int next;
    /** Whether {@link #packed} is what moves, and not {@link #next}. */
    private boolean isPacked;

    private int packedCount;
    private boolean isPlain;

    // What the elements of one name come to so far.
    private boolean hasValue;
    private boolean hasAddends;
    private long sum;
    private int overflows;

    private final PackedCursor packed = new PackedCursor();
    private final SeenNames names = new SeenNames();
    private final byte[] digits = new byte[Decimal.MAX_SIZE];

    /** Begins before the first element of a header that {@linkplain Record#showsCollection shows a collection}. */
    public ShownElements of(Record record, long moment) {
        return of(record.causal(), moment);
    }

    ShownElements of(Causal causal, long moment) {
        header = causal;
        nowMillis = moment;
        collectionEnd = causal.collectionEndMillis();
        next = 0;
        isPacked = causal.showsPacked(moment);
        // An actor replaces what it has written itself, so that alone it leaves each name at one place.
        repeats = causal.context.members.size() > 1 ? Repeats.UNKNOWN : Repeats.ADJACENT;
        if (isPacked) {
            causal.packed.begin(packed);
            isPlain = causal.packed.isPlain;
            packedCount = causal.packed.count;
            }
        return this;
    }

    /** Comes before a walk. Returns whether it can go over the packed elements. */
    private boolean walksPacked() {
        if (repeats == Repeats.UNKNOWN) {
            repeats = isPacked ? repeatsOfPacked() : repeatsOf(header().elements());
        }
        return isPacked && repeats == Repeats.ADJACENT;
    }

    private Repeats repeatsOfPacked() {
        names.begin(packedCount);
        boolean areNew = true;
        for (packed.rewind(); areNew && packed.next(); ) {
            areNew = names.add(packed.bytes, packed.nameOffset, packed.nameSize);
            boolean ignored = passName();
        }
        packed.rewind();
        return areNew ? Repeats.ADJACENT : Repeats.ANYWHERE;
    }

    /** Moves to the last packed element of the cursor's name and place. Returns whether any of them is shown. */
    private boolean passName() {
        boolean isShown = !packed.isEnded(nowMillis);
        while (packed.nextNamesake()) {
            isShown |= !packed.isEnded(nowMillis);
        }
        return isShown;
    }

    private Repeats repeatsOf(Elements elements) {
        names.begin(elements.size());
        for (int i = 0; i < elements.size(); i++) {
            Element element = elements.get(i);
            boolean repeatsLast = i > 0 && elements.get(i - 1).position == element.position && isNamesake(i - 1, i);
            if (!repeatsLast && !names.add(element.nameArray, element.nameOffset, element.nameSize)) {
                return Repeats.ANYWHERE;
            }
        }
        return Repeats.ADJACENT;
    }

    private boolean isNamesake(int index, int of) {
        Elements elements = header().elements();
        Element element = elements.get(of);
        return elements.get(index).isNamed(element.type, element.nameArray, element.nameOffset, element.nameSize);
    }

    /** Whether an index lies where another element of the same name may be. */
    private boolean isInReach(int index, Element of) {
        Elements elements = header().elements();
        return index >= 0
                && index < elements.size()
                && (repeats == Repeats.UNKNOWN
                        || repeats == Repeats.ANYWHERE
                        || elements.get(index).position == of.position);
    }

    private Causal header() {
        return Objects.requireNonNull(header, "no header was given");
    }

    private boolean isShown(Element element) {
        return header().shows(element, collectionEnd, nowMillis);
    }

    /** Moves on to the next; false at the end. */
    public boolean next() {
        if (walksPacked()) {
            boolean hasNext = nextPacked();
            if (Witnesses.ARE_ON && !hasNext && header().isPacked()) {
                HeaderWitness.checkWalk(header(), nowMillis);
            }
            return hasNext;
        }
        isPacked = false;
        Elements elements = header().elements();
        while (next < elements.size()) {
            int index = next++;
            Element element = elements.get(index);
            if (isShown(element) && !isNamedBefore(index)) {
                show(index);
                return true;
            }
        }
        return false;
    }

    boolean nextPacked() {
        while (packed.next()) {
            if (showPacked()) {
                return true;
            }
        }
        return false;
    }

    /** The cursor is at the first element of a name. Returns false if all of them have expired. */
    private boolean showPacked() {
        beginName(packed.bytes, packed.nameOffset, packed.nameSize);
        do {
            if (packed.isEnded(nowMillis)) {
                continue;
            }
            if (packed.isAddend()) {
                add(packed.sum());
            } else {
                takeValue(packed.bytes, packed.valueOffset(), packed.valueSize, packed.endMillis());
            }
        } while (!isPlain && packed.nextNamesake());
        return endName();
    }

    private boolean witnessed(boolean isFound, byte[] name, int offset, int size) {
        if (Witnesses.ARE_ON && header().isPacked()) {
            HeaderWitness.checkSearch(header(), nowMillis, isFound ? this : null, name, offset, size);
        }
        return isFound;
    }

    private boolean isNamedBefore(int index) {
        Elements elements = header().elements();
        Element element = elements.get(index);
        for (int i = index - 1; isInReach(i, element); i--) {
            if (isNamesake(i, index) && isShown(elements.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Moves to the element of a name; false when there is none. A walk has to begin anew with {@link #of} then. */
    public boolean find(byte[] name, int offset, int size) {
        if (isPacked && !packed.find(name, offset, size)) {
            return witnessed(false, name, offset, size);
        }
        if (isPacked && (repeats == Repeats.ADJACENT || !packed.isRepeated())) {
            header().packed.found(packed);
            return witnessed(showPacked(), name, offset, size);
        }
        isPacked = false;
        Elements elements = header().elements();
        int type = header().type();
        for (int i = 0; i < elements.size(); i++) {
            if (elements.get(i).isNamed(type, name, offset, size) && isShown(elements.get(i))) {
                next = i + 1;
                show(i);
                return true;
            }
        }
        return false;
    }

    /** The values of all elements, also of those that were written at one name at the same time. */
    public List<ByteBuffer> allValues() {
        List<ByteBuffer> values = new ArrayList<>();
        Elements elements = header().elements();
        for (int i = 0; i < elements.size(); i++) {
            Element element = elements.get(i);
            if (isShown(element)) {
                values.add(ByteBuffer.wrap(element.valueArray, element.valueOffset, element.valueSize));
            }
        }
        return values;
    }

    /** How many there are. */
    public int count() {
        if (walksPacked()) {
            int count = isPlain ? packedCount : countPacked();
            if (Witnesses.ARE_ON && header().isPacked()) {
                HeaderWitness.checkCount(header(), nowMillis, count);
            }
            return count;
        }
        int count = 0;
        int before = next;
        next = 0;
        while (next()) {
            count++;
        }
        next = before;
        return count;
    }

    private int countPacked() {
        int end = packed.endOffset;
        int version = packed.versionOffset;
        int count = 0;
        for (packed.rewind(); packed.next(); ) {
            count += passName() ? 1 : 0;
        }
        packed.endOffset = end;
        packed.versionOffset = version;
        return count;
    }

    /**
     * How many elements of the collection have records of their own; negative when that is not known, and they have to
     * be counted.
     */
    public long outside() {
        return isPacked ? 0 : header().elements().outside(header().type(), header().context.members, nowMillis);
    }

    /** When the first of those ends; 0 when none does. */
    public long outsideEndMillis() {
        return isPacked ? 0 : header().elements().outsideEndMillis();
    }

    /**
     * When the next of the elements that the header holds ends; {@link Long#MAX_VALUE} when none does. A walk has to
     * begin anew with {@link #of} then.
     */
    public long nextEndMillis() {
        long first = Long.MAX_VALUE;
        boolean mayEnd = header().hasElementEnds();
        while (mayEnd && next()) {
            first = endMillis == 0 ? first : Math.min(first, endMillis);
        }
        return first;
    }

    private void show(int first) {
        Elements elements = header().elements();
        Element shown = elements.get(first);
        beginName(shown.nameArray, shown.nameOffset, shown.nameSize);
        Element latest = null;
        for (int i = first; isInReach(i, shown); i++) {
            Element each = elements.get(i);
            if (i > first && (!isNamesake(i, first) || !isShown(each))) {
                continue;
            }
            if (each.kind == Element.ADDEND) {
                add(each.sum);
            } else if (latest == null || Record.compareVersion(each.hlc, each.actor, latest.hlc, latest.actor) > 0) {
                latest = each;
                takeValue(each.valueArray, each.valueOffset, each.valueSize, each.endMillis);
            }
        }
        boolean ignored = endName();
    }

    private void beginName(byte[] array, int offset, int size) {
        name(array, offset, size);
        hasValue = false;
        hasAddends = false;
        sum = 0;
        overflows = 0;
        endMillis = 0;
    }

    private void takeValue(byte[] array, int offset, int size, long itsEndMillis) {
        value(array, offset, size);
        endMillis = itsEndMillis;
        hasValue = true;
    }

    private void add(long addend) {
        overflows += overflow(sum, addend);
        sum += addend;
        hasAddends = true;
    }

    /** Adds the addends to the value, if that is a number. Returns whether there is anything to show. */
    private boolean endName() {
        if (hasAddends && (!hasValue || Decimal.isLong(valueArray, valueOffset, valueSize))) {
            add(hasValue ? Decimal.parse(valueArray, valueOffset, valueSize) : 0);
            int offset = Decimal.format(overflows == 0 ? sum : overflows < 0 ? Long.MIN_VALUE : Long.MAX_VALUE, digits);
            value(digits, offset, digits.length - offset);
        }
        return hasValue || hasAddends;
    }

    /** Whether what an actor has added to the number at a name still fits into a sum after an increment. */
    public boolean hasRoomToCount(byte[] name, int offset, int size, long actor, long delta) {
        if (isPacked && header().isPacked()) {
            int actorIndex = header().context.members.indexOf(actor);
            boolean fits = true;
            for (boolean isAt = !isPlain && header().packed.findAgain(packed, name, offset, size);
                    isAt;
                    isAt = packed.findNext(name, offset, size)) {
                fits &= !packed.isAddendOf(actorIndex) || ActorCounts.fits(packed.sum(), delta);
            }
            return fits;
        }
        for (int i = 0; i < header().elements().size(); i++) {
            Element element = header().elements().get(i);
            if (element.kind == Element.ADDEND && element.actor == actor && !ActorCounts.fits(element.sum, delta)
                    && element.hasName(name, offset, size)) {
                return false;
            }
        }
        return true;
    }

    /** 1 if a sum is above 64 bits, -1 if it is below, and otherwise 0. A later addend may bring it back. */
    private static int overflow(long a, long b) {
        return ActorCounts.fits(a, b) ? 0 : Long.signum(a);
    }

    

    /**
     * Tells in one pass that names are all different. It keeps only their hashes, so it may take two names for one, but
     * never one for two. Reused; confined to one thread at a time.
     */
    private static final class SeenNames {
        private static final int GOLDEN_RATIO = 0x9E3779B9;

        private int[] hashes = {};
        private int bits;

        /** Forgets all names, and makes room for so many. */
        void begin(int countMax) {
            bits = Integer.SIZE - Integer.numberOfLeadingZeros(2 * countMax + 1);
            if (hashes.length < 1 << bits) {
                hashes = new int[1 << bits];
            }
            Arrays.fill(hashes, 0, 1 << bits, 0);
        }

        /** Returns whether the name is surely new. */
        boolean add(byte[] name, int offset, int size) {
            int hash = size;
            for (int i = offset; i < offset + size; i++) {
                hash = (hash + name[i]) * GOLDEN_RATIO;
            }
            hash |= 1;
            int slot = hash >>> (Integer.SIZE - bits);
            while (hashes[slot] != 0 && hashes[slot] != hash) {
                slot = (slot + 1) & ((1 << bits) - 1);
            }
            boolean isNew = hashes[slot] == 0;
            hashes[slot] = hash;
            return isNew;
        }
    }
}
