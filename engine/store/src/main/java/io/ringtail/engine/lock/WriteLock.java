package io.ringtail.engine.lock;

import io.ringtail.engine.record.Stripes;
import java.util.Arrays;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a store's writers hold: a lock for each of the {@link Stripes}, and the <i>frame lock</i>, which guards the
 * pending frame of the commit log. Safe for concurrent use, and reentrant.
 *
 * <p>A thread locks either some stripes or the whole store. Under some stripes it encodes its log entries apart, and
 * hands them to the log before it unlocks. So the log has the changes of each key in their order, and each hold whole
 * in one frame. The whole store is all stripes and the frame lock. A store with one event loop is not striped: whoever
 * asks for stripes gets the whole, which is the frame lock alone.
 *
 * <ol>
 *   <li>A thread waits for stripes only while it has none, and takes them in ascending order. The frame lock comes
 *       last. So there is no deadlock.
 *   <li>A thread that has some stripes gets more only by {@link #tryExtend}, and keeps all until its last unlock.
 * </ol>
 */
public final class WriteLock {

    private final ReentrantLock frame = new ReentrantLock();

    /** If the store is not striped there is one, which only counts. */
    private final StripeLock[] stripes;

    private final boolean isStriped;

    private final BooleanSupplier needsWhole;
    private final ThreadLocal<Hold> ownHold = ThreadLocal.withInitial(this::newHold);
    private volatile Hold[] holds = {};

    /** A lock that is not striped. */
    public WriteLock() {
        this(false, () -> false);
    }

    /** @param needsWhole whether the store is in a state in which stripes do not suffice. Asked under some stripes */
    public WriteLock(boolean isStriped, BooleanSupplier needsWhole) {
        this.needsWhole = needsWhole;
        this.isStriped = isStriped;
        stripes = new StripeLock[isStriped ? Stripes.COUNT : 1];
        Arrays.setAll(stripes, _ -> new StripeLock());
    }

    private synchronized Hold newHold() {
        Hold made = new Hold();
        holds = Stream.concat(Stream.of(holds).filter(each -> each.thread.isAlive()), Stream.of(made))
                .toArray(Hold[]::new);
        return made;
    }

    public boolean isStriped() {
        return isStriped;
    }

    /** The counts of the stripe with an index. A store that is not striped has the same ones for all. */
    public StripeCounts counts(int stripe) {
        return stripes[stripe & stripes.length - 1];
    }

    /** For the commit log, and for {@link #lockFrame}'s callers. Nothing else is locked under it. */
    public Lock frameLock() {
        return frame;
    }

    // ---- locking

    /** Locks the whole store. */
    public void lock() {
        lock(Stripes.ALL);
    }

    /**
     * Locks at least some stripes.
     *
     * @throws IllegalStateException if the thread has some stripes, and lacks one of these
     */
    @SuppressWarnings("LockNotBeforeTry") // the caller unlocks
    public void lock(long wanted) {
        if (!isStriped()) {
            frame.lock();
            return;
        }
        Hold hold = ownHold.get();
        if (hold.depth == 0) {
            hold.stripes = takeEnough(wanted == Stripes.ANY ? 1L << hold.choices++ : wanted);
        } else if ((wanted & ~hold.stripes) != 0) {
            throw new IllegalStateException("a thread with the stripes " + Long.toHexString(hold.stripes)
                    + " would wait for " + Long.toHexString(wanted));
        }
        hold.depth++;
    }

    /** Does something under the whole lock. Not for the path of commands, because the action is an object. */
    public void runLocked(Runnable action) {
        lock();
        try {
            action.run();
        } finally {
            unlock();
        }
    }

    /** The same for an action with a result. */
    public <T extends @Nullable Object> T callLocked(Supplier<T> action) {
        lock();
        try {
            return action.get();
        } finally {
            unlock();
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // the caller unlocks
    private long takeEnough(long wanted) {
        if (wanted != Stripes.ALL) {
            take(wanted);
            if (!needsWhole.getAsBoolean()) {
                return wanted;
            }
            give(wanted);
        }
        take(Stripes.ALL);
        frame.lock();
        return Stripes.ALL;
    }

    /** Locks one stripe, unless that would have to wait for long. */
    public boolean tryLock(long stripe) {
        if (!isStriped()) {
            return frame.tryLock();
        }
        Hold hold = ownHold.get();
        if (hold.depth > 0 ? (stripe & ~hold.stripes) != 0 : !tryTake(stripe)) {
            return false;
        }
        hold.stripes |= stripe;
        hold.depth++;
        return true;
    }

    /** Adds stripes to some that the thread has. False if another thread has one, or if they would be all. */
    public boolean tryExtend(long more) {
        Hold hold = ownHold.get();
        assert hold.depth > 0;
        if ((more | hold.stripes) == Stripes.ALL || !tryTake(more & ~hold.stripes)) {
            return false;
        }
        hold.stripes |= more;
        return true;
    }

    /** Locks the frame for a moment. */
    public void lockFrame() {
        Spinning.lock(frame, StripeLock.SPINS);
    }

    /** Ends one {@code lock} of either kind. */
    public void unlock() {
        if (!isStriped()) {
            frame.unlock();
            return;
        }
        Hold hold = ownHold.get();
        if (hold.depth == 0) {
            throw new IllegalMonitorStateException();
        }
        if (--hold.depth > 0) {
            return;
        }
        try {
            hold.endWriting();
        } finally {
            if (hold.stripes == Stripes.ALL) {
                frame.unlock();
            }
            give(hold.stripes);
            hold.stripes = 0;
        }
    }

    private void take(long some) {
        for (long rest = some; rest != 0; rest &= rest - 1) {
            stripes[Long.numberOfTrailingZeros(rest)].lock();
        }
    }

    private boolean tryTake(long some) {
        for (long rest = some; rest != 0; rest &= rest - 1) {
            if (!stripes[Long.numberOfTrailingZeros(rest)].tryLock()) {
                give(some & ~rest);
                return false;
            }
        }
        return true;
    }

    private void give(long some) {
        for (long rest = some; rest != 0; rest &= rest - 1) {
            stripes[Long.numberOfTrailingZeros(rest)].unlock();
        }
    }

    // ---- what the thread has

    public boolean holdsWhole() {
        return heldStripes() == Stripes.ALL;
    }

    /** Whether it has the whole store or any stripe. */
    public boolean isHeldByCurrentThread() {
        return heldStripes() != 0;
    }

    public boolean holds(long wanted) {
        return (wanted & ~heldStripes()) == 0;
    }

    /** Whether another thread has one stripe at this moment. */
    public boolean isHeldByOther(long stripe) {
        if (!isStriped()) {
            return frame.isLocked() && !frame.isHeldByCurrentThread();
        }
        return stripes[Long.numberOfTrailingZeros(stripe)].isLocked() && !holds(stripe);
    }

    public long heldStripes() {
        // Other threads keep writing to the frame lock, so a look at it would miss the processor's cache.
        return isStriped() ? ownHold.get().stripes : frame.isHeldByCurrentThread() ? Stripes.ALL : 0;
    }

    /** Whether the thread may go on to another command under the stripes that it has. */
    public boolean suffices() {
        return !isStriped() || holdsWhole() || !needsWhole.getAsBoolean();
    }

    // ---- writers

    /** Comes before a write under some stripes. The publisher runs before they are unlocked. */
    public void beginWriting(Runnable publisher) {
        ownHold.get().beginWriting(publisher);
    }

    /**
     * For the publisher: a number greater than all that this thread or earlier holders of its stripes have got. It is a
     * Lamport clock, which needs no memory that all threads write.
     */
    public long nextOrder() {
        Hold hold = ownHold.get();
        long order = hold.lastOrder;
        for (long rest = hold.stripes; rest != 0; rest &= rest - 1) {
            order = Math.max(order, stripes[Long.numberOfTrailingZeros(rest)].lastOrder);
        }
        hold.lastOrder = ++order;
        for (long rest = hold.stripes; rest != 0; rest &= rest - 1) {
            stripes[Long.numberOfTrailingZeros(rest)].lastOrder = order;
        }
        return order;
    }

    /** Returns when the log has all that this thread may have read of other threads' writes. It holds nothing. */
    public void awaitWriters() {
        for (Hold hold : holds) {
            int written = hold.writtenStripe();
            if (written >= 0) {
                assert !isHeldByCurrentThread();
                stripes[written].lock();
                stripes[written].unlock();
            }
        }
    }

    /** Lets threads that wait go first. For a thread that has just unlocked, and will soon lock again. */
    public void giveWay() {
        while (frame.hasQueuedThreads() && !frame.isLocked()) {
            Thread.yield();
        }
        for (StripeLock stripe : stripes) {
            while (stripe.isAwaitedAndFree()) {
                Thread.yield();
            }
        }
    }
}
