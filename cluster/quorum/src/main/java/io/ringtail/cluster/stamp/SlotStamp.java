package io.ringtail.cluster.stamp;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.Digest;
import io.ringtail.engine.record.HashSlot;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows about its records of one slot. Safe for concurrent use.
 *
 * <p>A leader <i>founds</i> a base: it gives a new name to the records that it holds. Each later proposal that changes
 * the slot has the next count of that base. A <i>stray</i> is a record that has come in no such proposal.
 *
 * <ol>
 *   <li>The store has all proposals from {@code first} through {@code through}, and those in {@code window}.
 *   <li>If {@code hasFounding}, the store has the records of the founding and of all earlier counts too. It has nothing
 *       else, other than the strays, and records of the counts up to {@code due}.
 *   <li>So the slot is <i>in sync</i> if it has the founding, no gap, no stray, and nothing is due.
 *   <li>No two proposals that are ever stored have the same stamp: only a base's founder gives out counts, or a later
 *       leader whose stamp a majority has confirmed. A {@linkplain #cleared derived} base keeps its founder.
 * </ol>
 */
public final class SlotStamp {

    /** Of {@link #readableCount}. */
    public static final int NOT_IN_SYNC = -1;

    static final int COUNT_MAX = Integer.MAX_VALUE - 2 * Long.SIZE;

    /** A repair may be ahead of a proposal by a few records. More strays are not waited for. */
    private static final int STRAYS_MAX = 8;

    private static final long[] NO_STRAYS = {};

    private static final long NO_TOKEN = 0;

    /** The result of a {@link #look}. */
    public enum Condition {
        IN_SYNC,
        /** The slot is in sync, but another replica has not confirmed its stamp. */
        DOUBTED,
        /** Proposals that may be on their way would bring the slot into sync. */
        WAITING,
        OUT_OF_SYNC
    }

    /** Its place in the {@link StampLayout}. */
    public final int position;

    private final StampKeeper keeper;

    // Written under this. A reader that finds both unchanged has seen no change in between.
    private volatile long base;
    private volatile int readableCount = NOT_IN_SYNC;

    private volatile boolean isDoubted;

    /** Of the key that a proposal has changed last. Only the speed of reads depends on it. */
    private volatile long storedToken;

    /** The count of ticks at the last change. Guarded by this. */
    private long changedAfterTicks;

    /** Whether the changes that the store reports now are those of a stamped proposal. Guarded by the slot's stripe. */
    private boolean isStoring;

    private boolean takesWhole;

    // Guarded by this.
    private boolean hasFounding;
    private int first;
    private int through;
    /** Bit n stands for the count {@code through + 1 + n}. */
    private long window;

    private int due;
    private long[] strays = NO_STRAYS;
    private @Nullable Object comparison;
    private boolean hasWaited;

    // As a leader. Guarded by this.
    private long issuingTerm;
    private int issued;
    private long lastProposalId;
    private boolean isTrusted;

    SlotStamp(int position, StampKeeper keeper) {
        this.position = position;
        this.keeper = keeper;
    }

    public int slot() {
        return position % HashSlot.COUNT;
    }

    private boolean isNamed() {
        return hasFounding && strays.length == 0 && through >= due;
    }

    private int highest() {
        return through + Long.SIZE - Long.numberOfLeadingZeros(window);
    }

    private void changed() {
        changedAfterTicks = keeper.tickCount();
        boolean isInSync = isNamed() && window == 0;
        readableCount = isInSync ? through : NOT_IN_SYNC;
        if (isInSync) {
            hasWaited = false;
        } else {
            keeper.unsettle(position);
        }
    }

    /** The store has changed in a way that the stamp does not follow. */
    public synchronized void lose() {
        forgetFounding();
        changed();
    }

    /**
     * The store has taken a clearing. Replicas that take it at one stamp still hold the same records. So each derives
     * the same new base, and they stay in sync without a comparison.
     *
     * @param clearing a hash of its database and its time
     */
    synchronized void cleared(long clearing) {
        long derived = Digest.mix(Digest.mix(base, clearing), through);
        boolean hasProposalUnderWay = issuingTerm != 0 && issued > through;
        if (readableCount == NOT_IN_SYNC || hasProposalUnderWay || derived == 0) {
            forgetFounding();
        } else if (!keeper.has(Flaw.CLEARING_KEEPS_BASE)) {
            base = derived;
        }
        changed();
    }

    /** This node is no replica of the slot now, or is being handed it. What it knew of the counts is outdated. */
    synchronized void reset() {
        beginRun(0, 1);
    }

    private void forgetFounding() {
        readableCount = NOT_IN_SYNC;
        hasFounding = false;
        strays = NO_STRAYS;
        due = 0;
        comparison = null;
        issuingTerm = 0;
        isTrusted = false;
    }

    /** Begins a run of counts that is empty, and that {@code next} extends. */
    private void beginRun(long ofBase, int next) {
        forgetFounding();
        base = ofBase;
        first = next;
        through = next - 1;
        window = 0;
    }

    // ---- reads

    public long base() {
        return base;
    }

    /** The count at which the slot is in sync, or {@link #NOT_IN_SYNC}. */
    public int readableCount() {
        return readableCount;
    }

    /** Brings both ends of this object closer to the processor, if the caller keeps the result. */
    int prefetch() {
        return position + (comparison == null ? 0 : 1);
    }

    /** The stamp at which the slot is in sync, or {@link Stamp#NONE}. */
    public synchronized Stamp current() {
        return readableCount == NOT_IN_SYNC ? Stamp.NONE : new Stamp(base, readableCount);
    }

    /** Whether the slot is in sync at the stamp just before another. */
    public synchronized boolean precedes(Stamp next) {
        return !next.isNone() && base == next.base() && readableCount == next.count() - 1;
    }

    /** Whether the slot has been in sync at its present stamp since before the tick of that number. */
    synchronized boolean isUnchangedSince(long tickNumber) {
        return readableCount != NOT_IN_SYNC && changedAfterTicks < tickNumber;
    }

    /** Whether this node has stored nothing that a replica in sync at a stamp lacks. */
    public boolean confirms(long ofBase, int count) {
        // Without the monitor, the processor fetches the stamps of several questions at once.
        return (base == ofBase && readableCount == count && count != NOT_IN_SYNC && base == ofBase)
                || hasNothingBeyond(ofBase, count);
    }

    private synchronized boolean hasNothingBeyond(long ofBase, int count) {
        return isNamed() && base == ofBase && (highest() <= count || keeper.has(Flaw.STAMP_UNCONFIRMED));
    }

    /** Whether the store has nothing but the founding and proposals of a base, of which the low half is given. */
    TrustedReads.Finding judge(int shortBase) {
        // Without the monitor, the processor fetches the stamps of a proposal's slots at once.
        long seen = base;
        boolean isInSync = (int) seen == shortBase && readableCount != NOT_IN_SYNC && base == seen;
        return isInSync ? TrustedReads.Finding.CONFIRMED : judgeOutOfSync(shortBase);
    }

    private synchronized TrustedReads.Finding judgeOutOfSync(int shortBase) {
        if (!hasFounding || (int) base != shortBase) {
            return TrustedReads.Finding.OUT_OF_SYNC;
        }
        return strays.length == 0 ? TrustedReads.Finding.CONFIRMED : TrustedReads.Finding.STRAY;
    }

    /** Whether this node could confirm some stamp of a base. */
    public synchronized boolean knows(long ofBase) {
        return hasFounding && base == ofBase;
    }

    /** Another replica has another stamp. The leader is asked soon which of the two is behind. */
    public void doubt() {
        storedToken = NO_TOKEN;
        doubtAsOvertaken();
    }

    /** The same for a replica that has this base, and so is most likely ahead by a proposal. */
    public void doubtAsOvertaken() {
        if (!isDoubted) {
            isDoubted = true;
            keeper.unsettle(position);
        }
    }

    public void endDoubt() {
        isDoubted = false;
    }

    /**
     * Whether a read had better be confirmed by the versions of its key. They match in spite of writes to the slot's
     * other keys. For the key that is being written they fail as often as the stamp, and cost much more.
     */
    public boolean prefersVersions(long token) {
        return isDoubted && token != storedToken;
    }

    public synchronized StampReport report() {
        return isNamed() ? new StampReport(base, through, highest()) : StampReport.NAMELESS;
    }

    // ---- changes of the store, under the slot's stripe

    /**
     * Returns whether the proposal's records have to be told to {@link #arrived}.
     *
     * @param isWhole whether each causal record was made of all that the stamp before this one has of its key
     */
    synchronized boolean beginStoring(Stamp stamp, boolean isWhole) {
        isStoring = true;
        takesWhole = isWhole && (precedes(stamp) || keeper.has(Flaw.REPLACED_OUT_OF_ORDER));
        return strays.length > 0;
    }

    /** Whether the causal records that are being stored may take the place of what the store holds. */
    boolean takesWhole() {
        return takesWhole;
    }

    synchronized void endStoring(long ofBase, int count, boolean isStored) {
        isStoring = false;
        takesWhole = false;
        if (!isStored) {
            // A part of the proposal may be in the store.
            forgetFounding();
        } else if (ofBase != base || count > through + Long.SIZE) {
            beginRun(ofBase, count);
        }
        if (isStored && count > through) {
            window |= 1L << count - through - 1;
            skipTo(keeper.has(Flaw.GAP_IGNORED) ? count : through);
        }
        changed();
    }

    /** Takes all counts up to one for stored, and moves on to the next gap. */
    private void skipTo(int count) {
        int before = through;
        window = count - through >= Long.SIZE ? 0 : window >>> count - through;
        int following = Long.numberOfTrailingZeros(~window);
        window = following == Long.SIZE ? 0 : window >>> following;
        through = count + following;
        hasWaited &= through == before || strays.length > 0;
    }

    /** The store reports a change of the key with that token. */
    void noteChange(long token) {
        if (isStoring && storedToken != token) {
            storedToken = token;
        }
    }

    /** Whether a change that the store reports now is a stray that matters. */
    boolean minds() {
        return !isStoring && base != 0 && !keeper.has(Flaw.STRAY_KEEPS_SYNC);
    }

    /** @param hash of the record's key and versions */
    synchronized void strayed(LongSupplier hash) {
        if (!hasFounding && comparison == null) {
            return;
        }
        if (strays.length == STRAYS_MAX) {
            forgetFounding();
        } else {
            strays = Arrays.copyOf(strays, strays.length + 1);
            strays[strays.length - 1] = hash.getAsLong();
        }
        changed();
    }

    /** A proposal has brought a record. If the record came ahead of it, the store is as if it had not. */
    synchronized void arrived(long hash) {
        strays = Arrays.stream(strays).filter(each -> each != hash).toArray();
    }

    // ---- coming into sync

    /** To be called at intervals in which a proposal usually arrives. */
    public synchronized Condition look() {
        if (readableCount != NOT_IN_SYNC) {
            return isDoubted ? Condition.DOUBTED : Condition.IN_SYNC;
        }
        boolean waits = !isStuck();
        hasWaited = true;
        return waits ? Condition.WAITING : Condition.OUT_OF_SYNC;
    }

    /** Whether the slot is out of sync, and has made no progress since the last {@link #look}. */
    public synchronized boolean isStuck() {
        return readableCount == NOT_IN_SYNC && (!hasFounding || hasWaited);
    }

    /** Takes the report of another replica. Returns whether this node has the founding of the same base. */
    public synchronized boolean heard(StampReport other) {
        if (!knows(other.base())) {
            return false;
        }
        due = Math.max(due, other.highest());
        changed();
        return true;
    }

    /**
     * Comes before this node compares the slot with a replica that has just given its report.
     *
     * @param name of the comparison
     */
    public synchronized void beginComparison(Object name, StampReport other) {
        if (base != other.base()) {
            beginRun(other.base(), other.through() + 1);
        } else if (through < other.through()) {
            // The comparison brings the counts that are skipped here.
            skipTo(other.through());
            first = other.through() + 1;
        }
        forgetFounding();
        comparison = first <= other.through() + 1 || keeper.has(Flaw.SYNC_WITHOUT_TAIL) ? name : null;
        changed();
    }

    /**
     * Both replicas have given each other what they lacked. Records that this node got are strays, so the slot comes
     * into sync only if nothing differed but proposals on their way.
     *
     * @param other the replica's report after the comparison
     */
    @SuppressWarnings("ReferenceEquality") // the name is an identity
    public synchronized void endComparison(Object name, StampReport other) {
        if (comparison != name) {
            return;
        }
        comparison = null;
        hasFounding = other.base() == base;
        hasWaited = false;
        due = other.highest();
        if (hasFounding && keeper.has(Flaw.SYNC_WITHOUT_TAIL)) {
            skipTo(Math.max(through, due));
        }
        changed();
    }

    // ---- as a leader

    /** Gives a new name to what the store holds now. Other replicas have to compare to learn it. */
    public synchronized void found(long term) {
        long name = keeper.newBase(slot());
        beginRun(name, 1);
        hasFounding = name != 0;
        issuingTerm = hasFounding ? term : 0;
        issued = 0;
        changed();
        keeper.unsettle(position);
    }

    /** Whether a follower's report, given in a term, shows that the follower has nothing that this leader lacks. */
    public synchronized boolean isConfirmedBy(StampReport follower, long term) {
        return knows(follower.base())
                && (issuingTerm == term || (readableCount != NOT_IN_SYNC && follower.highest() <= through));
    }

    /** Enough followers for a majority have {@linkplain #isConfirmedBy confirmed} a base. */
    public synchronized void trust(long ofBase, long term) {
        if (knows(ofBase) && (issuingTerm == term || (issuingTerm < term && readableCount != NOT_IN_SYNC))) {
            issued = issuingTerm == term ? issued : through;
            issuingTerm = term;
            isTrusted = true;
        }
    }

    /** The leader reads at a quorum until a majority has confirmed its stamp again. */
    public synchronized void endTrust() {
        isTrusted = false;
        keeper.unsettle(position);
    }

    /** The base if the followers are likely to confirm that they have nothing but its proposals; otherwise 0. */
    public synchronized long trustedBase(long term) {
        return isTrusted(term) && strays.length == 0 ? base : 0;
    }

    public synchronized boolean isTrusted(long term) {
        return isTrusted && issuingTerm == term;
    }

    /** For the holder of the slot's lock: the base if the store has every entry that is committed; otherwise 0. */
    public synchronized long currentBase(long term) {
        boolean isCurrent = isTrusted
                && issuingTerm == term
                && readableCount != NOT_IN_SYNC
                && (through == issued || keeper.has(Flaw.LOAN_KEEPS_TRUST));
        return isCurrent ? base : 0;
    }

    /** Whether nothing has come into the store since {@link #currentBase} has told that holder a base. */
    public boolean isStill(long currentBase) {
        return currentBase != 0 && readableCount != NOT_IN_SYNC && base == currentBase;
    }

    /** The stamp for the next proposal, which is not given out yet. For the holder of the slot's lock. */
    public synchronized Stamp next(long term) {
        if (issuingTerm != term && readableCount != NOT_IN_SYNC && keeper.has(Flaw.BASE_CONTINUED_UNTRUSTED)) {
            issuingTerm = term;
            issued = through;
            isTrusted = false;
        }
        if (issuingTerm != term || strays.length > 0 || issued >= Math.min(COUNT_MAX, through + Long.SIZE)) {
            found(term);
        }
        return issuingTerm == term ? new Stamp(base, issued + 1) : Stamp.NONE;
    }

    /** Gives out the {@link #next} stamp. Returns null if the proposal has one for this slot already. */
    synchronized @Nullable Stamp issue(long term, long proposalId) {
        if (lastProposalId == proposalId) {
            return null;
        }
        lastProposalId = proposalId;
        Stamp stamp = next(term);
        issued = stamp.count();
        return stamp;
    }

    /**
     * A majority has stored the proposal with a stamp that this leader has issued or lent. Comes before the slot's lock
     * is released.
     */
    public synchronized void committed(Stamp stamp) {
        if (!knows(stamp.base())) {
            // A base that was founded meanwhile may lack the proposal.
            lose();
            return;
        }
        issued = Math.max(issued, stamp.count());
        if (through < stamp.count() && !keeper.has(Flaw.LOAN_KEEPS_TRUST)) {
            due = Math.max(due, stamp.count());
            changed();
        }
    }
}
