package io.ringtail.engine.record;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What is stored under a key: a last-write-wins register with an expiry that has a version of its own, or a
 * {@link Causal} state that keeps conflicts and counts. This class has the writes and the merge. Each superclass adds
 * one job, so that a record stays a single object:
 *
 * <ul>
 *   <li>{@link Register} has the fields of a register.
 *   <li>{@link VisibleRecord} tells what a plain reader sees at a time.
 *   <li>{@link EncodedRecord} reads, writes and copies the bytes.
 *   <li>{@link CollectionRecord} changes and reads the header of a collection.
 * </ul>
 *
 * <p>{@link #merge} is the only way in which two records become one. It takes the value with the greater (HLC, actor),
 * and likewise the expiry. An expiry that is older than the value is void. The merge is commutative, associative and
 * idempotent, and never shows anything older than either side did. Two registers of one version should be equal. If
 * they are not, a tombstone beats a value and greater bytes beat smaller ones, so the laws still hold. If one side is
 * causal, the register counts as a causal state too, and {@link Causal#merge} decides.
 *
 * <p>Reusable and mutable, so that a request allocates nothing. The value is a slice of an array that may belong to
 * somebody else: it is valid as long as that array is left alone. Confined to one thread at a time.
 */
public final class Record extends CollectionRecord {
    /** A writer is told when a key has more siblings. A merge keeps all of them nevertheless. */
    public static final int MAX_SIBLINGS = 128;

    /** A writer calls {@link #prune} when a context names more actors. */
    public static final int MAX_ACTORS = 64;

    // ---- writing a register

    /** Makes this a value that expires at {@code expireAtMillis}; 0 is never. The bytes are not copied. */
    public Record setValue(long hlc, long actor, long expireAtMillis, byte[] value, int offset, int size) {
        this.causal = false;
        this.flags = FLAG_VALUE;
        this.hlc = hlc;
        this.actor = actor;
        setSlice(value, offset, size);
        setPart(0, 0);
        if (expireAtMillis != 0) {
            addExpiry(expireAtMillis, hlc, actor);
        }
        return this;
    }

    public Record setTombstone(long hlc, long actor) {
        clear();
        this.flags = FLAG_VALUE | FLAG_TOMBSTONE;
        this.hlc = hlc;
        this.actor = actor;
        return this;
    }

    /** Makes this only an expiry. An {@code expireAtMillis} of 0 removes the key's expiry. */
    public Record setExpiry(long hlc, long actor, long expireAtMillis) {
        clear();
        addExpiry(expireAtMillis, hlc, actor);
        return this;
    }

    /**
     * Gives this write a later version of the same actor. That is the version of the value, with an expiry that was
     * written together with it, or else of the expiry. In a causal record it is the greatest version.
     */
    public Record reversion(long newHlc) {
        if (causal) {
            causalState().reversion(newHlc);
            return settle();
        }
        boolean together = hasValue() && hasExpiry() && compareVersion(expiryHlc, expiryActor, hlc, actor) == 0;
        if (hasValue()) {
            hlc = newHlc;
        }
        if (together || !hasValue()) {
            expiryHlc = newHlc;
        }
        return this;
    }

    // ---- writing over a causal state

    /**
     * Writes a value in place of all that {@code seen} has seen. Whatever else this record holds stays, as siblings.
     * The bytes are not copied.
     *
     * <p>This record has to contain all that the actor itself has of the key, because the new state claims to know all
     * writes of the actor. The write has to be later than all of that.
     *
     * @param seen null if the writer has seen all that this record holds
     * @param expireAtMillis 0 is never
     * @throws IllegalArgumentException when {@code hlc} is not later than all that this record and {@code seen} know
     */
    public Record addSibling(
            long hlc, long actor, @Nullable Context seen, byte[] value, int offset, int size, long expireAtMillis) {
        Causal state = causalState();
        state.write(hlc, actor, seen == null ? state.context : seen, false, value, offset, size, expireAtMillis);
        return settle();
    }

    /** The same for the value that a change puts into this record of its element. */
    public Record addSibling(long hlc, long actor, Context seen, ElementChanges changes, int index) {
        ElementChanges.Change change = changes.get(index);
        return addSibling(hlc, actor, seen, change.valueArray, change.valueOffset, change.valueSize, change.endMillis);
    }

    /** Writes a tombstone in place of all that {@code seen} has seen; see {@link #addSibling}. */
    public Record addTombstone(long hlc, long actor, @Nullable Context seen) {
        Causal state = causalState();
        state.write(hlc, actor, seen == null ? state.context : seen, true, EMPTY, 0, 0, 0);
        return settle();
    }

    /**
     * Adds to what an actor has counted; see {@link #addSibling}. If nothing is live at {@code nowMillis}, the counter
     * begins anew. The caller has checked that the sum fits.
     *
     * @throws IllegalArgumentException when the live value is not an integer
     */
    public Record increment(long hlc, long actor, long delta, long nowMillis) {
        boolean live = isLive(nowMillis);
        if (live && !Decimal.isLong(value, valueOffset, valueSize)) {
            throw new IllegalArgumentException("not an integer");
        }
        causalState().increment(hlc, actor, delta, live);
        return settle();
    }

    /** The same for a caller that knows whether there is a number to add to. */
    public Record increment(long hlc, long actor, long delta, boolean isThere) {
        causalState().increment(hlc, actor, delta, isThere);
        return settle();
    }

    /**
     * Sets the expiry of every sibling of this record; 0 is never. Siblings that only other replicas have keep their
     * expiries. See {@link #addSibling}.
     */
    public Record expire(long hlc, long actor, long expireAtMillis) {
        return expire(hlc, actor, expireAtMillis, Long.MIN_VALUE);
    }

    /** The same for a record that may be a collection. What has expired at {@code nowMillis} does not come back. */
    public Record expire(long hlc, long actor, long expireAtMillis, long nowMillis) {
        if (causal && ElementSplicer.takes(state().packed) && state().onlyEndChanges(nowMillis)) {
            byte[] plain =
                    Witnesses.ARE_ON ? HeaderWitness.expired(state(), hlc, actor, expireAtMillis, nowMillis) : null;
            state().expire(hlc, actor, expireAtMillis, nowMillis);
            room().splicer().renewHead(state());
            if (plain != null) {
                HeaderWitness.checkSpliced(state(), plain);
            }
        } else {
            causalState().expire(hlc, actor, expireAtMillis, nowMillis);
        }
        return settle();
    }

    // ---- forgetting

    /**
     * Removes the value and the expiry, each if its hybrid time is {@code floorHlc} or older. An expiry may remain
     * without a value: it applies to a value that arrives later with a version between the two.
     */
    public Record forgetThrough(long floorHlc) {
        if (causal) {
            if (!state().isPacked() || !state().isAllLaterThan(floorHlc)) {
                causalState().forgetThrough(floorHlc);
            }
            return settle();
        }
        if (hasExpiry() && Long.compareUnsigned(expiryHlc, floorHlc) <= 0) {
            flags &= ~FLAG_EXPIRY;
        }
        if (hasValue() && Long.compareUnsigned(hlc, floorHlc) <= 0) {
            flags &= ~(FLAG_VALUE | FLAG_TOMBSTONE);
            valueSize = 0;
            setPart(0, 0);
        }
        return this;
    }

    /**
     * Replicas tell of a clearing by a floor in each causal record that they give out. Returns a copy without such a
     * floor if the clearing was no later than a time; otherwise this record.
     */
    public Record withoutClearing(long throughHlc) {
        if (!causal) {
            return this;
        }
        Context seen = state().context;
        boolean tellsOfClearing = seen.isFloor(seen.floorHlc, -1)
                && Long.compareUnsigned(seen.floorHlc, throughHlc) <= 0
                && Long.compareUnsigned(maxHlc(), seen.floorHlc) > 0;
        return tellsOfClearing ? new Record().copyOf(this).forgetThrough(seen.floorHlc) : this;
    }

    /** Makes this record hide everything up to a version, in itself and in any record that it is merged into. */
    public Record hideAllThrough(long floorHlc, long floorActor) {
        Causal floor = room().theirs().clear();
        floor.context.raiseFloor(floorHlc, floorActor);
        causalState().merge(floor);
        return settle();
    }

    /**
     * Shortens the context of a causal record to {@code maxActors} if it can, the oldest actors first. What those
     * actors had superseded may come back from a replica that still has it. Nothing is lost.
     */
    public Record prune(int maxActors) {
        if (causal) {
            ActorPruning.forget(causalState(), maxActors);
            return settle();
        }
        return this;
    }

    /**
     * The same for good, for a causal record that has seen all earlier writes of its key, as on a single node. Neither
     * the actors nor what was superseded come back in a merge.
     */
    public Record pruneForGood(int maxActors) {
        ActorPruning.summarize(causalState(), maxActors);
        return settle();
    }

    /** Whether its context names more than {@link #MAX_ACTORS}. */
    public boolean isCrowded() {
        return causal && state().actorCount() > MAX_ACTORS;
    }

    /**
     * Removes the siblings that {@code held} lacks, if their hybrid time is {@code throughHlc} or older. This is for a
     * copy that comes late to a replica which has had everything through that time. The replica may have forgotten what
     * superseded them.
     */
    public Record dropUnlessHeld(long throughHlc, Record held) {
        if (causal) {
            causalState().dropUnlessHeld(throughHlc, stateOf(held));
            return settle();
        }
        return this;
    }

    /** Turns all siblings of a causal record into tombstones. Their expiries stay. */
    public Record bury() {
        if (causal) {
            causalState().bury();
            return settle();
        }
        return this;
    }

    // ---- the range of its versions and expiries

    /** The greatest hybrid logical time in it; unsigned. */
    public long maxHlc() {
        if (causal) {
            return state().maxHlc();
        }
        long value = hasValue() ? hlc : 0;
        long expiry = expiryHlc();
        return Long.compareUnsigned(value, expiry) >= 0 ? value : expiry;
    }

    /** The actor of the greatest version in it. */
    public long maxActor() {
        if (causal) {
            return state().maxActor();
        }
        if (!hasExpiry() || (hasValue() && compareVersion(hlc, actor, expiryHlc, expiryActor) >= 0)) {
            return actor;
        }
        return expiryActor;
    }

    /** The smallest hybrid logical time of its value, expiry, siblings and counts; unsigned. */
    public long minHlc() {
        if (causal) {
            return state().minHlc();
        }
        return hasValue() && (!hasExpiry() || Long.compareUnsigned(hlc, expiryHlc) <= 0) ? hlc : expiryHlc();
    }

    /** The hybrid logical time of the write: that of the value, or else that of the expiry. */
    public long writtenHlc() {
        if (causal) {
            return state().maxHlc();
        }
        return hasValue() ? hlc : expiryHlc();
    }

    /**
     * Whether no write of hybrid time {@code throughHlc} or older can change the record. Only a last-write-wins write
     * hides older ones. Siblings do not hide each other.
     */
    public boolean hidesAllThrough(long throughHlc) {
        if (causal) {
            Context context = state().context;
            return context.hasFloor && Long.compareUnsigned(context.floorHlc, throughHlc) > 0;
        }
        return hasValue() && Long.compareUnsigned(hlc, throughHlc) > 0;
    }

    /** When the last thing in the record expires; 0 if something never does, or if the record is a tombstone. */
    public long lastEndMillis() {
        return causal ? state().lastEndMillis() : expireAtMillis();
    }

    /** When the first thing in the record expires. Meaningful if {@link #lastEndMillis} is not 0. */
    public long firstEndMillis() {
        return causal ? state().firstEndMillis() : expireAtMillis();
    }

    /** Whether the record has an expiry that was set later than its value. */
    public boolean hasExpiryUpdate() {
        if (causal) {
            return state().hasExpiryUpdate();
        }
        return hasExpiry() && (!hasValue() || expiryHlc != hlc || expiryActor != actor);
    }

    /** Whether what an actor has added to the number still fits into a sum after an increment. */
    public boolean hasRoomToCount(long actor, long delta) {
        long sum = causal ? state().context.counts.sumOf(actor) : 0;
        boolean fits = !causal || state().siblingCount() > 0 || ActorCounts.fits(sum, delta);
        for (int i = 0; causal && i < state().siblingCount(); i++) {
            fits &= ActorCounts.fits(sum - state().sibling(i).superseded.sumOf(actor), delta);
        }
        return fits;
    }

    /** Whether an actor has incremented the record. */
    public boolean hasCounts() {
        return incrementerCount() > 0;
    }

    /** How many actors have incremented the record. */
    public int incrementerCount() {
        return causal ? state().context.counts.size() : 0;
    }

    // ---- merging

    /** Makes this the merge of itself and {@code other}. The value that is kept stays a slice of its array. */
    public Record merge(Record other) {
        if (causal | other.causal) {
            causalState().merge(stateOf(other));
            return settle();
        }
        if (other.hasValue() && (!hasValue() || compareRegister(other) < 0)) {
            hlc = other.hlc;
            actor = other.actor;
            setSlice(other.value, other.valueOffset, other.valueSize);
            setPart(other.partStart, other.missingSize);
            flags = (flags & ~(FLAG_VALUE | FLAG_TOMBSTONE)) | (other.flags & (FLAG_VALUE | FLAG_TOMBSTONE));
        }
        if (other.hasExpiry() && (!hasExpiry() || compareExpiry(other) < 0)) {
            addExpiry(other.expireAtMillis, other.expiryHlc, other.expiryActor);
        }
        if (hasValue() && hasExpiry() && compareVersion(expiryHlc, expiryActor, hlc, actor) < 0) {
            flags &= ~FLAG_EXPIRY;
        }
        return this;
    }

    /**
     * Whether the merge with another record needs bytes that were not read. A partial value would become a sibling, and
     * siblings are always whole.
     */
    public boolean isCutShortBy(Record other) {
        return (isPart() && other.causal) || (causal && other.isPart());
    }

    /**
     * Whether readers would never see a write of this record over {@code held}. A later value hides a value or a
     * tombstone. A later value or expiry hides a sole expiry. An equal version hides nothing.
     *
     * <p>Of a causal record only the greatest version counts, which is the event that made it. The record is hidden if
     * {@code held} knows that event and has nothing of it any more. A causal record hides a last-write-wins value if it
     * has anything later.
     */
    public boolean isHiddenBy(Record held) {
        if (causal | held.causal) {
            return isHiddenByCausal(held);
        }
        if (hasValue()) {
            return held.hasValue() && compareVersion(hlc, actor, held.hlc, held.actor) < 0;
        }
        return hasExpiry()
                && ((held.hasValue() && compareVersion(expiryHlc, expiryActor, held.hlc, held.actor) < 0)
                        || (held.hasExpiry()
                                && compareVersion(expiryHlc, expiryActor, held.expiryHlc, held.expiryActor) < 0));
    }

    /** The hybrid time of the version by which this hides {@code hidden}; see {@link #isHiddenBy}. */
    public long hidingHlc(Record hidden) {
        return !(causal | hidden.causal) && hidden.hasValue() ? hlc : maxHlc();
    }

    /** The actor of {@link #hidingHlc}. */
    public long hidingActor(Record hidden) {
        return !(causal | hidden.causal) && hidden.hasValue() ? actor : maxActor();
    }

    /** Whether merging {@code other} into this would change nothing. */
    public boolean covers(Record other) {
        if (causal | other.causal) {
            return coversCausal(other);
        }
        if (other.hasValue() && (!hasValue() || compareRegister(other) < 0)) {
            return false;
        }
        return !other.hasExpiry()
                || (hasExpiry() && compareExpiry(other) >= 0)
                || (hasValue() && compareVersion(other.expiryHlc, other.expiryActor, hlc, actor) < 0);
    }

    private boolean isHiddenByCausal(Record held) {
        Causal theirs = stateOf(held);
        if (!causal && !hasValue()) {
            return hasExpiry() && theirs.hidesExpiry(expiryHlc, expiryActor);
        }
        if (!causal && compareVersion(hlc, actor, held.maxHlc(), held.maxActor()) < 0) {
            // The writer wants to replace everything, but readers would see the later version instead.
            return true;
        }
        long ownHlc = causal ? maxHlc() : hlc;
        long ownActor = causal ? maxActor() : actor;
        return theirs.context.knows(ownHlc, ownActor) && !theirs.holds(ownHlc, ownActor);
    }

    private boolean coversCausal(Record other) {
        if (Long.compareUnsigned(other.maxHlc(), maxHlc()) > 0) {
            // No merge drops its greatest version.
            return false;
        }
        CausalRoom room = room();
        Causal mine = causal ? room.state : room.state.fromRegister(this);
        room.trial().copy(mine).merge(stateOf(other));
        return room.trial().isSameAs(mine);
    }

    private int compareRegister(Record other) {
        int order = compareVersion(hlc, actor, other.hlc, other.actor);
        if (order != 0) {
            return order;
        }
        order = Boolean.compare(isTombstone(), other.isTombstone());
        return order != 0
                ? order
                : Arrays.compareUnsigned(
                        value,
                        valueOffset,
                        valueOffset + valueSize,
                        other.value,
                        other.valueOffset,
                        other.valueOffset + other.valueSize);
    }

    private int compareExpiry(Record other) {
        int order = compareVersion(expiryHlc, expiryActor, other.expiryHlc, other.expiryActor);
        return order != 0 ? order : Long.compareUnsigned(expireAtMillis, other.expireAtMillis);
    }
}
