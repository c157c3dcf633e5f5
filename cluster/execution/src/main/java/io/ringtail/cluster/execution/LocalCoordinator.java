package io.ringtail.cluster.execution;

import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.collection.NodeCollections;
import io.ringtail.cluster.fetch.JobFindings;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.scan.KeyspaceCensus;
import io.ringtail.cluster.view.BulkOptions;
import io.ringtail.cluster.view.Claims;
import io.ringtail.cluster.view.ContextBound;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.SectionLock;
import io.ringtail.cluster.view.SiblingWriter;
import io.ringtail.engine.StoppedClocks;
import io.ringtail.engine.StoppedClocks.StoppedClock;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Key;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * What the {@link Execution}s of all threads of a node share: its store, its clock and the exclusive section.
 *
 * <p>Made over an open store, which stays its opener's to close. Safe for concurrent use.
 */
public final class LocalCoordinator {
    /** After so many new starts of a long job, no key expires under it. So keys that keep expiring cannot starve it. */
    private static final int STARTS_UNTIL_ALL_KEPT = 2;

    final Store store;
    final WallClock wallClock;
    final SectionLock lock;
    final NodeClock clock;
    private final KeyspaceCensus census;
    final Predicate<Key> keepsSiblings;
    private final Set<Flaw> flaws;
    final Claims claims;
    private final LongAdder refusedSiblings = new LongAdder();
    final ContextBound contexts = new ContextBound();
    final NodeCollections collections;
    private final List<DataView> views = new CopyOnWriteArrayList<>();
    private final LongAdder closedHits = new LongAdder();
    private final LongAdder closedMisses = new LongAdder();
    private volatile BulkOptions bulkOptions = BulkOptions.DEFAULT;

    /** Over a store that no other node has a part in. */
    public LocalCoordinator(Store store, WallClock wallClock) {
        this(
                store,
                wallClock,
                new NodeClock(wallClock, store.maxHlc(), NodeClock.DEFAULT_MAX_DRIFT_MILLIS, Set.of()),
                key -> false,
                Set.of(),
                NodeCollections.HELD_MAX);
    }

    /**
     * @param clock of the node, which others of it tick as well
     * @param keepsSiblings of which keys writes that had not seen each other are kept
     * @param heldElementsMax of a collection that is one record
     */
    public LocalCoordinator(
            Store store, WallClock wallClock, NodeClock clock, Predicate<Key> keepsSiblings, Set<Flaw> flaws, int heldElementsMax) {
        this.keepsSiblings = keepsSiblings;
        this.flaws = flaws;
        this.store = store;
        this.wallClock = wallClock;
        this.lock = new SectionLock(store.writeLock());
        this.claims = new Claims(store.writeLock());
        this.clock = clock;
        this.census = new KeyspaceCensus(store, wallClock);
        this.collections = new NodeCollections(store, clock, heldElementsMax);
    }

    /** Holds for the executions that are made afterwards. */
    public void bulkOptions(BulkOptions options) {
        bulkOptions = options;
    }

    BulkOptions bulkOptions() {
        return bulkOptions;
    }

    void opened(DataView view) {
        views.add(view);
    }

    void closed(DataView view) {
        if (views.remove(view)) {
            closedHits.add(view.hits());
            closedMisses.add(view.misses());
        }
    }

    /** Reads that found something, as of about now. */
    public long readHits() {
        return closedHits.sum() + views.stream().mapToLong(DataView::hits).sum();
    }

    /** Reads that found nothing, as of about now. */
    public long readMisses() {
        return closedMisses.sum() + views.stream().mapToLong(DataView::misses).sum();
    }

    /** For a job that is being suspended. */
    StoppedClock stopClock(JobFindings job) {
        StoppedClocks clocks = flaws.contains(Flaw.STOPPED_CLOCK_UNKNOWN) ? new StoppedClocks() : store.stoppedClocks();
        return clocks.stop(wallClock::millis, job.retryCount() >= STARTS_UNTIL_ALL_KEPT);
    }

    /**
     * Asked by whoever is about to wait for other nodes, for another thread, or for a file to be written.
     *
     * @throws IllegalStateException when this thread holds the exclusive section, so that every client of the node
     * would wait, too, and perhaps for ever
     */
    public void checkMayWait() {
        if (store.writeLock().isHeldByCurrentThread()) {
            throw new IllegalStateException("a command waits while it holds the exclusive section");
        }
    }

    SiblingWriter siblingWriter() {
        return new SiblingWriter(clock, store.actor(), keepsSiblings, refusedSiblings, flaws);
    }

    /** Writes that would have left a key with more siblings than it may have, as of about now. */
    public long siblingsRefused() {
        return refusedSiblings.sum();
    }

    /** Writes that have shortened a context which named more actors than it may, as of about now. */
    public long contextsPruned() {
        return contexts.prunedCount();
    }

    public KeyspaceCensus census() {
        return census;
    }

    /** About how many live keys a database has: a count that is at most a while old. May block. */
    public long estimateKeys(int database) {
        return census.take(false).keys()[database];
    }

    /** About how many of its keys end at some time. May block. */
    public long estimateExpiringKeys(int database) {
        return census.take(false).expiring()[database];
    }
}
