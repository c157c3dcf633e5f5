package io.ringtail.engine.record;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Record} that tells what a plain reader sees at a time. A register shows its own fields. A causal
 * record shows its latest live sibling, the sum of a counter, or a collection.
 *
 * <p>That is computed on demand into the fields of the {@link Register}. {@link #isLive} chooses the time. Until it is
 * called, whatever has an expiry counts as live. Confined to one thread at a time.
 */
public abstract sealed class VisibleRecord extends Register permits EncodedRecord {
    /** Never changed. */
    private static final ActorCounts NO_COUNTS = new ActorCounts();

    /** Most causal records are merged and written on, and nobody looks at them. */
    private static final int NOT_SHOWN = 0;

    /** The fields show the record at the time that was asked about last. */
    private static final int SHOWN_AT_A_MOMENT = 1;

    /** The same, and nothing had expired then. So the fields are right at any time before {@link #firstEndMillis}. */
    private static final int SHOWN_UNTIL_FIRST_END = 3;

    /** Nothing in the record expires, so the fields are right at any time. */
    static final int SHOWN_FOR_GOOD = 2;

    /** Whether {@link CausalRoom#state} is the record. The register's fields then only show what a reader sees. */
    boolean causal;

    /** For which times the fields show a causal record. */
    int shown;

    private long firstEndMillis;

    /** Whether a causal record shows a collection, and whether that surely has a member. */
    boolean showsCollection;

    boolean surelyFilled;

    private @Nullable CausalRoom room;

    /** See {@link EncodedRecord#hasAll()}. */
    boolean hasAll;

    VisibleRecord() {}

    /** Every instance is a record, because the classes between are sealed. */
    final Record self() {
        return (Record) this;
    }

    /** Makes this an empty record. Merging it changes nothing. */
    public Record clear() {
        causal = false;
        hasAll = false;
        flags = 0;
        setSlice(EMPTY, 0, 0);
        setPart(0, 0);
        return self();
    }

    // ---- reading

    /** Whether the record has siblings or counts, which {@link #causal()} returns. */
    public boolean isCausal() {
        return causal;
    }

    /** Whether it is the header of a collection. */
    public boolean isCollection() {
        return causal && state().type() != 0;
    }

    /**
     * Whether a plain reader sees a collection, at the time of the last {@link #isLive}. If a value and a collection
     * were written concurrently, the later one is seen. A collection without members does not exist, so the caller has
     * to look for a member unless the collection is {@linkplain #isSurelyFilled surely filled}.
     */
    public boolean showsCollection() {
        see();
        return causal && showsCollection;
    }

    /** Whether the header alone proves that the visible collection has a member. */
    public boolean isSurelyFilled() {
        see();
        return causal && surelyFilled;
    }

    /** Siblings, context and counts; valid until this record changes. Only when {@link #isCausal}. */
    public Causal causal() {
        if (!causal) {
            throw new IllegalStateException("a last-write-wins record");
        }
        return state();
    }

    @Override
    @Nullable
    Context context() {
        return causal ? state().context : null;
    }

    public boolean isEmpty() {
        return flags == 0 && !causal;
    }

    /** Whether the record has a value or a tombstone, and not only an expiry. */
    public boolean hasValue() {
        see();
        return has(FLAG_VALUE);
    }

    /** Whether the record is a deletion, or the header of a collection whose changes are all void. */
    public boolean isTombstone() {
        see();
        return has(FLAG_TOMBSTONE);
    }

    public boolean hasExpiry() {
        see();
        return has(FLAG_EXPIRY);
    }

    /** Whether something in the record expires, so that what a reader sees depends on the time. */
    public boolean hasEnds() {
        return causal ? shown != SHOWN_FOR_GOOD && state().hasEnds() : has(FLAG_EXPIRY);
    }

    /** Whether a reader at {@code nowMillis} sees a value. */
    public boolean isLive(long nowMillis) {
        if (causal) {
            see(nowMillis);
        }
        return isShownLive(nowMillis);
    }

    public boolean isExpired(long nowMillis) {
        if (causal) {
            see(nowMillis);
        }
        return isShownExpired(nowMillis);
    }

    private boolean isShownLive(long nowMillis) {
        return (flags & (FLAG_VALUE | FLAG_TOMBSTONE)) == FLAG_VALUE && !isShownExpired(nowMillis);
    }

    private boolean isShownExpired(long nowMillis) {
        return has(FLAG_EXPIRY) && expireAtMillis != 0 && expireAtMillis <= nowMillis;
    }

    /** The hybrid logical time of the value or tombstone; meaningful when {@link #hasValue}. */
    public long hlc() {
        see();
        return hlc;
    }

    public long actor() {
        see();
        return actor;
    }

    /** When the key expires, in milliseconds since 1970; 0 is never. */
    public long expireAtMillis() {
        see();
        return has(FLAG_EXPIRY) ? expireAtMillis : 0;
    }

    /** The hybrid logical time of the expiry, or 0 when there is none. */
    public long expiryHlc() {
        see();
        return has(FLAG_EXPIRY) ? expiryHlc : 0;
    }

    public long expiryActor() {
        see();
        return has(FLAG_EXPIRY) ? expiryActor : 0;
    }

    /** The array of which the value is the slice {@code [valueOffset(), valueOffset() + valueSize())}. */
    public byte[] valueArray() {
        see();
        return value;
    }

    public int valueOffset() {
        see();
        return valueOffset;
    }

    public int valueSize() {
        see();
        return valueSize;
    }

    /** Whether only a {@link ValuePart} of the value was read. Such a record must not be written. */
    public boolean isPart() {
        return missingSize != 0;
    }

    /** Where in the whole value {@link #valueArray}'s slice begins. */
    public int partStart() {
        return partStart;
    }

    /** How many bytes the value has, whether they were read or not. */
    public int wholeValueSize() {
        return valueSize() + missingSize;
    }

    /** A copy of the value. */
    public byte[] value() {
        see();
        return Arrays.copyOfRange(value, valueOffset, valueOffset + valueSize);
    }

    // ---- the causal state

    CausalRoom room() {
        CausalRoom made = room;
        if (made == null) {
            made = new CausalRoom();
            room = made;
        }
        return made;
    }

    Causal state() {
        return room().state;
    }

    /** Returns another record as a causal state that is only read. It is valid until the next call. */
    Causal stateOf(Record other) {
        return other.causal ? other.state() : room().theirs().fromRegister(other);
    }

    /** Returns the record as a causal state that may be changed. The caller ends with {@link #settle}. */
    Causal causalState() {
        return causal ? state().unpacked() : state().fromRegister(this);
    }

    /** Makes the causal state the record. The record becomes a register if a register can express the state. */
    Record settle() {
        Causal state = state();
        if (!state.isEmpty() && !state.isRegister()) {
            causal = true;
            shown = NOT_SHOWN;
            setPart(0, 0);
            room().forgetEncoded();
            return self();
        }
        clear();
        if (state.siblingCount() > 0) {
            showSibling(state, 0);
        }
        flags &= ~FLAG_EXPIRY;
        if (state.hasExpiry) {
            addExpiry(state.expireAtMillis, state.expiryHlc, state.expiryActor);
        }
        return self();
    }

    // ---- showing a causal record

    /** Fills the fields, unless they are filled already. Before the first {@link #isLive}, nothing has expired. */
    private void see() {
        if (causal && shown == NOT_SHOWN) {
            show(Long.MIN_VALUE);
        }
    }

    private void see(long nowMillis) {
        if (shown != SHOWN_FOR_GOOD && (shown != SHOWN_UNTIL_FIRST_END || nowMillis >= firstEndMillis)) {
            show(nowMillis);
        }
    }

    private void show(long nowMillis) {
        Causal state = state();
        if (state.hasEnds()) {
            firstEndMillis = state.firstVisibleEndMillis();
            shown = nowMillis < firstEndMillis ? SHOWN_UNTIL_FIRST_END : SHOWN_AT_A_MOMENT;
        } else {
            shown = SHOWN_FOR_GOOD;
        }
        flags = 0;
        setSlice(EMPTY, 0, 0);
        showsCollection = false;
        surelyFilled = false;
        showValue(state, nowMillis);
        if (state.context.type != 0) {
            showCollection(state, nowMillis);
        }
    }

    private void showValue(Causal state, long nowMillis) {
        int shown = state.shown(nowMillis);
        if (shown >= 0) {
            showSibling(state, shown);
        }
        ActorCounts counts = state.context.counts;
        if (counts.isEmpty()) {
            return;
        }
        if (shown < 0 || !state.isEnded(shown, nowMillis)) {
            showCount(counts, shown < 0 ? null : state.sibling(shown));
        }
        for (int i = 0; i < counts.size(); i++) {
            // Every increment changes the version, so that WATCH notices it.
            if (shown < 0 && i == 0 || compareVersion(counts.hlc(i), counts.actor(i), hlc, actor) > 0) {
                hlc = counts.hlc(i);
                actor = counts.actor(i);
            }
        }
    }

    /** Shows the collection, unless a live value is later than the collection's last change. */
    private void showCollection(Causal state, long nowMillis) {
        int latest = state.latestChange(nowMillis);
        if (latest < 0) {
            return;
        }
        int filled = state.filled(latest, nowMillis);
        if (filled < 0) {
            return;
        }
        VersionVector members = state.context.members;
        if (isShownLive(nowMillis) && compareVersion(hlc, actor, members.hlc(latest), members.actor(latest)) > 0) {
            return;
        }
        showsCollection = true;
        surelyFilled = filled > 0;
        flags = FLAG_VALUE;
        hlc = members.hlc(latest);
        actor = members.actor(latest);
        setSlice(EMPTY, 0, 0);
        long end = state.collectionEndMillis();
        if (end > nowMillis && end != 0) {
            addExpiry(end, hlc, actor);
        }
    }

    private void showSibling(Causal state, int index) {
        Sibling sibling = state.sibling(index);
        // The beginning of a collection is no value. The changes of its members decide whether it exists.
        flags = FLAG_VALUE | (sibling.tombstone || sibling.collection ? FLAG_TOMBSTONE : 0);
        hlc = sibling.hlc;
        actor = sibling.actor;
        setSlice(sibling.array, sibling.offset, sibling.size);
        int holding = sibling.expiries.holding();
        if (holding >= 0) {
            addExpiry(sibling.expiries.end(holding), sibling.expiries.hlc(holding), sibling.expiries.actor(holding));
        } else if (state.isHeldByExpiry(sibling)) {
            addExpiry(state.expireAtMillis, state.expiryHlc, state.expiryActor);
        }
    }

    /** Shows a counter: the number that was set last, plus all increments that its writer had not seen. */
    private void showCount(ActorCounts counts, @Nullable Sibling base) {
        boolean live = base != null && !base.tombstone && !base.collection;
        if (live && !Decimal.isLong(value, valueOffset, valueSize)) {
            return;
        }
        ActorCounts superseded = base == null ? NO_COUNTS : base.superseded;
        boolean counted = counts.differsFrom(superseded);
        if (!live && !counted) {
            return;
        }
        if (counted) {
            byte[] digits = room().digits;
            long start = live ? Decimal.parse(value, valueOffset, valueSize) : 0;
            int offset = Decimal.format(counts.totalSince(superseded, start), digits);
            setSlice(digits, offset, digits.length - offset);
        }
        flags = (flags & ~FLAG_TOMBSTONE) | FLAG_VALUE;
    }

    @Override
    public String toString() {
        if (causal) {
            return "Record[causal " + state() + "]";
        }
        return "Record[flags=" + flags + " hlc=" + hlc + " actor=" + actor + " expireAt=" + expireAtMillis() + " value="
                + valueSize + " bytes]";
    }
}
