package io.ringtail.cluster.view;

import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.StoppedClocks;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.resident.Patience;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One thread's hold on the {@link SectionLock}, which is its exclusive section, and what the command that it runs may
 * wait for. Confined to that thread.
 *
 * <p>A thread holds the stripes of its command's keys. A key that the command has not named adds its stripe. If
 * another thread has that, the command starts again with the whole lock. So does a command whose work has no bound.
 *
 * <p>A command that would hold the section for long lets go of it. Its worker does the long part outside, and the
 * command starts again. Another client may change the key in between, and the work was in vain. After
 * {@value #REPEATED_MAX} such repetitions the command does the work within the section, and so does a pinned one.
 */
public final class CriticalSection implements Patience {
    /** How often one command lets go in vain. */
    public static final int REPEATED_MAX = 8;

    private final boolean mayBlock;
    private boolean readsOneReplica;
    private final SectionLock lock;
    private final WallClock clock;
    private final StoppedClocks clocks;
    private final Set<ByteBuffer> keysWorkedFor = new HashSet<>();

    /** The time of the command that is under way, for compaction: a command may take long without a suspension. */
    private final AtomicLong commandMillis = new AtomicLong(StoppedClocks.RUNNING);

    private final LongSupplier followed = commandMillis::get;

    /** Those that are held, or that a read without the lock has waited for. Otherwise all. */
    private long stripes = Stripes.ALL;

    private boolean isHeld;
    private boolean isReadingOnWorker;
    private boolean isPinned;
    private long nowMillis;
    private long frozenMillis;
    private int timesRepeated;
    private @Nullable Runnable work;

    public CriticalSection(SectionLock lock, WallClock clock, StoppedClocks clocks, boolean mayBlock) {
        this.lock = lock;
        this.clock = clock;
        this.clocks = clocks;
        this.mayBlock = mayBlock;
        clocks.follow(followed);
    }

    public void close() {
        clocks.unfollow(followed);
    }

    /** Whether the thread is a worker. */
    public boolean mayBlock() {
        return mayBlock;
    }

    public long nowMillis() {
        if (nowMillis == 0) {
            nowMillis = clock.millis();
            showClock();
        }
        return nowMillis;
    }

    private void showClock() {
        commandMillis.setRelease((isHeld || isReadingOnWorker) && nowMillis != 0 ? nowMillis : StoppedClocks.RUNNING);
    }

    /** Has the command wait if it is about to see an expiry that a suspended command may still put off. */
    public void checkExpiry(Key key, Record read) {
        if (clocks.isAnyStopped() && read.hasEnds()) {
            long now = nowMillis();
            long token = key.token();
            if (!clocks.letExpire(token, earlier -> hasExpiredSince(read, earlier, now)) && !isPinned) {
                throw Restart.at(new Obstacle.Work(listener -> clocks.whenResumed(token, now, listener)));
            }
        }
    }

    /**
     * Whether a reader sees less of a record now than it would have seen earlier. The record shows what it holds at
     * {@code nowMillis} afterwards.
     */
    private static boolean hasExpiredSince(Record record, long earlierMillis, long nowMillis) {
        boolean hasExpired = earlierMillis < nowMillis
                && record.isLive(earlierMillis)
                && (isDue(record.expireAtMillis(), nowMillis) || hasLostField(record, earlierMillis, nowMillis));
        boolean ignored = record.isLive(nowMillis);
        return hasExpired;
    }

    private static boolean isDue(long endMillis, long nowMillis) {
        return endMillis != 0 && endMillis <= nowMillis;
    }

    /** The header of a large hash knows only when its first field expires. From then on any field may have. */
    private static boolean hasLostField(Record header, long earlierMillis, long nowMillis) {
        if (header.collectionType() != CollectionType.HASH) {
            return false;
        }
        ShownElements fields = new ShownElements().of(header, earlierMillis);
        return isDue(fields.outsideEndMillis(), nowMillis) || fields.nextEndMillis() <= nowMillis;
    }

    /** Stops the clock at a time; 0 lets it go. */
    void freeze(long millis) {
        frozenMillis = millis;
        nowMillis = millis;
    }

    /**
     * Has the next command read the clock anew, unless the section is held. A command must not go by a time from before
     * its arrival, and a turn that stalls takes in commands long after its begin.
     */
    public void renewTime() {
        nowMillis = isHeld ? nowMillis : frozenMillis;
    }

    public void endTurn() {
        nowMillis = 0;
    }

    public boolean isStriped() {
        return lock.isStriped();
    }

    public void enter(long wanted) {
        stripes = lock.enter(wanted);
        isHeld = true;
        if (mayBlock) {
            // What was read ahead may have taken long.
            nowMillis = frozenMillis;
        }
        showClock();
    }

    /** Returns whether the command has ended, and has not just let go for long work. */
    public boolean exit() {
        isHeld = false;
        isPinned = false;
        showClock();
        lock.exit(stripes);
        stripes = Stripes.ALL;
        if (work == null && !keysWorkedFor.isEmpty()) {
            timesRepeated = 0;
            keysWorkedFor.clear();
        }
        return work == null;
    }

    public boolean isHeld() {
        return isHeld;
    }

    @Override
    public long stripes() {
        return stripes;
    }

    /** Whether the next command may run in the section as it is held. */
    public boolean suits(long wanted) {
        return (wanted & ~stripes) == 0 && lock.suffices();
    }

    /** Says which stripes a command reads without the lock, until {@link #endReads}. */
    public void reads(long read) {
        if (!isHeld) {
            stripes = read;
        }
        if (mayBlock) {
            isReadingOnWorker = true;
            showClock();
        }
    }

    public void endReads() {
        if (!isHeld) {
            stripes = Stripes.ALL;
        }
        if (mayBlock) {
            isReadingOnWorker = false;
            showClock();
        }
    }

    /** Comes before the command uses a key. */
    public void cover(Key key) {
        cover(Stripes.of(key));
    }

    public void cover(long wanted) {
        long more = wanted & ~stripes;
        if (more == 0) {
            return;
        }
        if (isHeld && lock.tryExtend(more)) {
            stripes |= more;
        } else if (isPinned) {
            throw new IllegalStateException("a command that has committed a part uses a key that it has not named");
        } else {
            throw Rerun.STRIPES.restart();
        }
    }

    /** Comes before work without a bound. What a pinned command still writes is bounded by its request. */
    void coverAllUnlessPinned() {
        if (isHeld && !isPinned) {
            cover(Stripes.ALL);
        }
    }

    /** Some changes of the command are in the store: it cannot start again, and waits for whatever it needs. */
    void pin() {
        isPinned = true;
    }

    public boolean isPinned() {
        return isPinned;
    }

    public void unpin() {
        isPinned = false;
    }

    @Override
    public boolean mayWait() {
        return mayBlock || isPinned;
    }

    /** Sends the command to a worker, unless it may wait here. */
    @Override
    public void checkMayWait() {
        if (!mayWait()) {
            throw Pause.WORKER.restart();
        }
    }

    @Override
    public void postpone() {
        if (!isPinned) {
            throw Pause.BUSY.restart();
        }
    }

    /** Has long work done outside of the section. Returns within the section only if the caller has to do it there. */
    public void doOutside(Key key, Consumer<Key> longWork) {
        checkMayWait();
        coverAllUnlessPinned();
        if (isPinned || timesRepeated >= REPEATED_MAX) {
            return;
        }
        Key kept = new Key().setEncoded(key.bytes(), 0, key.size());
        work = () -> longWork.accept(kept);
        if (!keysWorkedFor.add(ByteBuffer.wrap(kept.bytes(), 0, kept.size()))) {
            timesRepeated++;
        }
        if (isHeld) {
            throw Rerun.LONG_WORK.restart();
        }
        workAhead();
    }

    public void workAhead() {
        Runnable outside = work;
        work = null;
        try {
            if (outside != null) {
                outside.run();
            }
        } catch (QuorumException | UncheckedIOException | OutOfMemoryError e) {
            // The command meets it, too, and is answered so.
            timesRepeated = REPEATED_MAX;
        }
    }

    /**
     * Whether the thread reads the store as a single node does, although other replicas may have more. Elements may
     * then arrive without a new header, so nothing that a scan finds is kept.
     */
    public boolean readsOneReplica() {
        return readsOneReplica;
    }

    public void readsOneReplica(boolean isSo) {
        readsOneReplica = isSo;
    }
}
