package io.ringtail.cluster.execution;

import com.github.benmanes.caffeine.cache.Cache;
import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.tree.Page;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.TreeShape;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Execution}s of all threads of a node share: its store, its clock and the exclusive section.
 *
 * <p>Made over an open store, which stays its opener's to close. Safe for concurrent use.
 *
 * <p>All writing goes through one exclusive section, the store's write lock, as Redis' does through one thread:
 * commands that read and then write, and transactions, are atomic by holding it throughout. Single reads take no lock;
 * one volatile read tells them whether a stretch is under way on another thread, and only then do they wait for its
 * end, so that nobody sees half a transaction.
 */
public final class LocalCoordinator {
    private static final VarHandle EXCLUSIVE_HELD;

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            EXCLUSIVE_HELD = lookup.findVarHandle(LocalCoordinator.class, "exclusiveHeld", boolean.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    final Claims claims = new Claims();
    final FieldCounts fieldCounts = new FieldCounts();

    private final Store store;
    private final WallClock wallClock;
    private final ReentrantLock exclusive;
    private final NodeClock clock;
    private final KeyspaceCensus census;
    private final Predicate<Key> keepsSiblings;
    private final Set<Flaw> flaws;
    private final int heldElementsMax;
    private final SiblingWriter.Counters siblingCounters = new SiblingWriter.Counters();
    private final KnownMembers knownMembers = new KnownMembers();
    private final Cache<PageId, Page> pages = PageRecords.newCache();
    private final List<DataView> views = new CopyOnWriteArrayList<>();
    private final LongAdder closedHits = new LongAdder();
    private final LongAdder closedMisses = new LongAdder();

    /** Whether an exclusive stretch is under way. Written by its holder, with ordered stores only; read by anyone. */
    @SuppressWarnings("UnusedVariable") // through EXCLUSIVE_HELD
    private boolean exclusiveHeld;

    /** Over a store that no other node has a part in. */
    public LocalCoordinator(Store store, WallClock wallClock) {
        this(
                store,
                wallClock,
                new NodeClock(wallClock, store.writeLock(), store.maxHlc(), NodeClock.DEFAULT_MAX_DRIFT_MILLIS, Set.of()),
                key -> false,
                Set.of(),
                CollectionWriter.HELD_MAX);
    }

    /**
     * @param clock of the node, which others of it tick as well
     * @param keepsSiblings of which keys writes that had not seen each other are kept
     * @param heldElementsMax of a collection that is one record
     */
    public LocalCoordinator(
            Store store, WallClock wallClock, NodeClock clock, Predicate<Key> keepsSiblings, Set<Flaw> flaws, int heldElementsMax) {
        this.heldElementsMax = heldElementsMax;
        this.keepsSiblings = keepsSiblings;
        this.flaws = flaws;
        this.store = store;
        this.wallClock = wallClock;
        this.exclusive = store.writeLock();
        this.clock = clock;
        this.census = new KeyspaceCensus(store);
    }

    void opened(DataView view) {
        views.add(view);
    }

    void closed(DataView view) {
        if (views.remove(view)) {
            closedHits.add(view.hits);
            closedMisses.add(view.misses);
        }
    }

    /** Reads that found something, as of about now. */
    public long readHits() {
        return closedHits.sum() + views.stream().mapToLong(view -> view.hits).sum();
    }

    /** Reads that found nothing, as of about now. */
    public long readMisses() {
        return closedMisses.sum() + views.stream().mapToLong(view -> view.misses).sum();
    }

    WallClock wallClock() {
        return wallClock;
    }

    ReentrantLock exclusive() {
        return exclusive;
    }

    /**
     * Asked by whoever is about to wait for other nodes, for another thread, or for a file to be written.
     *
     * @throws IllegalStateException when this thread holds the exclusive section, so that every client of the node
     * would wait, too, and perhaps for ever
     */
    public void checkMayWait() {
        if (exclusive.isHeldByCurrentThread()) {
            throw new IllegalStateException("a command waits while it holds the exclusive section");
        }
    }

    boolean isExclusiveHeld() {
        return (boolean) EXCLUSIVE_HELD.getAcquire(this);
    }

    /**
     * Begins or ends an exclusive stretch; the caller holds the lock. What is written afterwards is seen by nobody who
     * does not see this.
     */
    void exclusiveHeld(boolean held) {
        EXCLUSIVE_HELD.setRelease(this, held);
        VarHandle.storeStoreFence();
    }

    boolean keepsSiblings(Key key) {
        return keepsSiblings.test(key);
    }

    KnownMembers knownMembers() {
        return knownMembers;
    }

    Cache<PageId, Page> pages() {
        return pages;
    }

    /** A node that keeps its collections smaller than usual does so with trees, too. */
    TreeShape treeShape() {
        return heldElementsMax < CollectionWriter.HELD_MAX ? TreeShape.TINY : TreeShape.USUAL;
    }

    CollectionWriter collectionWriter() {
        return new CollectionWriter(clock, store.actor(), heldElementsMax);
    }

    SiblingWriter siblingWriter() {
        return new SiblingWriter(clock, store.actor(), siblingCounters, flaws);
    }

    /** Writes that would have left a key with more siblings than it may have, as of about now. */
    public long siblingsRefused() {
        return siblingCounters.refused.sum();
    }

    /** Writes that have shortened a context which named more actors than it may, as of about now. */
    public long contextsPruned() {
        return siblingCounters.pruned.sum();
    }

    NodeClock clock() {
        return clock;
    }

    Store store() {
        return store;
    }

    /** How many live keys a database has, exactly. May take as long as walking them all. */
    long countKeys(int database) {
        return census.take(wallClock.millis(), true).keys()[database];
    }

    KeyspaceCensus census() {
        return census;
    }

    /** Some live key of a database; null when it has none. May block. */
    @Nullable Key someKey(int database) {
        return census.someKey(database, wallClock.millis());
    }

    /** About how many live keys a database has: a count that is at most a while old. May block. */
    public long estimateKeys(int database) {
        return census.take(wallClock.millis(), false).keys()[database];
    }

    /** About how many of its keys end at some time. May block. */
    public long estimateExpiringKeys(int database) {
        return census.take(wallClock.millis(), false).expiring()[database];
    }
}
