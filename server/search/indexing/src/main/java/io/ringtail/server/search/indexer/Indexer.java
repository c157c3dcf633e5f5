package io.ringtail.server.search.indexer;

import io.ringtail.cluster.changes.ListReader;
import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.changes.ChangePage;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.changes.ChangedName;
import io.ringtail.engine.changes.WatchedPrefixes;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.search.index.IndexDamage;
import io.ringtail.search.index.IndexHome;
import io.ringtail.server.command.service.Indexing;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.search.catalog.Indexes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's indexes equal to its store. It takes names from the change list, reads each key from the store, and
 * replaces or deletes its document. So the writes of clients, hints, repair and hand-overs all take one path, and a
 * commit knows nothing of search. Partitions that the list does not cover are scanned.
 *
 * <p>Searches wait, and writes do not. A search that finds the list longer than what the index shows has the indexer
 * read to the end and refresh the index. Searches that wait together share that. Only when the indexer falls behind are
 * writes under its prefixes held back.
 *
 * <p>It works in short steps, one at a time, on its executor. After a failure it closes all indexes, and begins again
 * at the last commit. The public methods are safe for concurrent use.
 */
public final class Indexer {
    private static final Logger LOG = LoggerFactory.getLogger(Indexer.class);
    private static final int PAGE_BYTES = 8 << 10;
    private static final long LAG_NANOS_MAX = 500_000_000L;
    private static final long WAIT_NANOS_MAX = 5_000_000_000L;
    private static final long RETRY_NANOS = 2_000_000_000L;
    private static final long REST_NANOS = 1_000_000_000L;
    private static final int UNREADABLE_PAUSE_MILLIS = 5;

    /** @param home is asked for once, when the first index is opened
     * @param executor runs tasks that may wait for the disk
     * @param positionFile keeps how far the committed indexes have followed the change list
     */
    public record Setup(Supplier<IndexHome> home, Executor executor, SmallFile positionFile, long commitMillis) {}

    /** What a search is told. */
    public sealed interface Shown {}

    /** @param end of the change list, if the index shows nothing less; null if the list has grown since */
    public record Current(ChangePage.@Nullable End end) implements Shown {}

    /** The indexer is far behind, has stopped, or has closed the index. */
    public record Behind() implements Shown {}

    private static final class Waiter {
        final OpenIndex index;
        final Consumer<Shown> told;
        final long sinceNanos;

        /** The end of the list at some time after the search began. */
        ChangePosition goal = ChangePosition.NONE;

        Waiter(OpenIndex index, Consumer<Shown> told, long sinceNanos) {
            this.index = index;
            this.told = told;
            this.sinceNanos = sinceNanos;
        }
    }

    private final ClusterNode node;
    private final Loop loop;
    private final Executor executor;
    private final KeyReaders readers;
    private final Indexing indexing;
    private final OpenIndexes indexes;
    private final Queue<Waiter> arrivals = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile @Nullable String failure;
    private volatile long lagNanos;
    private volatile boolean isClosed;

    // Guarded by this.
    private final IndexCommits commits;
    private final List<Waiter> waiters = new ArrayList<>();
    /** Remembers when it has asked. Null while the indexes are closed. */
    private @Nullable ListReader<Long> list;

    private @Nullable PartitionScan scan;

    private long failedNanos;
    private long restedNanos;

    /** @param loop for its clock and timers */
    public Indexer(ClusterNode node, Loop loop, Indexes catalog, KeyReaders readers, Indexing indexing, Setup setup) {
        this.node = node;
        this.loop = loop;
        this.readers = readers;
        this.indexing = indexing;
        executor = setup.executor;
        indexes = new OpenIndexes(node, catalog, setup.home);
        commits = new IndexCommits(node, setup.positionFile, setup.commitMillis, loop.nanoTime());
    }

    public OpenIndexes indexes() {
        return indexes;
    }

    /** Why it has stopped; null while it works. */
    public @Nullable String failure() {
        return failure;
    }

    public long lagMillis() {
        return TimeUnit.NANOSECONDS.toMillis(lagNanos);
    }

    /** Has it look for work. Its owner calls this a few times a second. */
    public void wake() {
        if (!isClosed && isScheduled.compareAndSet(false, true)) {
            executor.execute(this::run);
        }
    }

    /** Tells, on any thread, when an index shows all that the store holds now. */
    public void whenCurrent(OpenIndex index, Consumer<Shown> told) {
        if (index.currentEnd() instanceof ChangePage.End end) {
            told.accept(new Current(end));
        } else {
            arrivals.add(new Waiter(index, told, loop.nanoTime()));
            wake();
        }
    }

    private synchronized void run() {
        isScheduled.set(false);
        int known = waiters.size();
        for (Waiter waiter = arrivals.poll(); waiter != null; waiter = arrivals.poll()) {
            waiters.add(waiter);
        }
        long startNanos = loop.nanoTime();
        if (isClosed || (failure != null && startNanos - failedNanos < RETRY_NANOS)) {
            dismissWaiters();
            return;
        }
        try (KeyReader reader = readers.borrow()) {
            step(reader, List.copyOf(waiters.subList(known, waiters.size())), startNanos);
            failure = null;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
    }

    private void step(KeyReader reader, List<Waiter> arrived, long startNanos) throws IOException {
        if (indexes.follow()) {
            commits.commitSoon();
        }
        if (indexes.all().isEmpty()) {
            dismissWaiters();
            return;
        }
        ListReader<Long> reading = list != null ? list : new ListReader<>(commits.load());
        ChangePosition from = commits.isClockSetBack() ? ChangePosition.NONE : reading.position();
        ChangePage page = node.store().changeList().read(from, PAGE_BYTES);
        arrived.forEach(waiter -> waiter.goal = page.end().position());
        apply(page, reader);
        long pursuedNanos = reading.pass(PageHeader.of(page, false), startNanos).after();
        list = reading;
        Set<OpenIndex> unfinished = new HashSet<>();
        for (OpenIndex index : indexes.all()) {
            if (!index.updateDue(reader)) {
                unfinished.add(index);
            }
        }
        release(page, unfinished);
        boolean hasScanned = scan(reader);
        noteLag(page, pursuedNanos);
        if (hasScanned || !page.names().isEmpty()) {
            commits.worked(loop.nanoTime() - startNanos);
        }
        boolean isCommitting = commits.advance(indexes.all(), page.next(), loop.nanoTime());
        maybeRest();
        if (hasScanned
                || isCommitting
                || page.next().isBefore(page.end().position())
                || unfinished.stream().anyMatch(index -> !index.hasUnreadable())) {
            wake();
        } else if (!waiters.isEmpty()) {
            loop.schedule(this::wake, UNREADABLE_PAUSE_MILLIS);
        }
    }

    private void apply(ChangePage page, KeyReader reader) throws IOException {
        for (OpenIndex index : indexes.all()) {
            if (page.isBroken() || index.hasMissedClearing() || index.hasMissedDrop()) {
                scan = null;
                index.scanAgain();
            }
        }
        Topology topology = node.ring().topology();
        // The elements of a key are listed beside the key, which is read once for all of them.
        Set<ByteBuffer> seen = new HashSet<>();
        for (ChangedName changed : page.names()) {
            Key name = changed.key();
            if (!seen.add(ByteBuffer.wrap(name.bytes(), 0, name.subkeyOffset()))) {
                continue;
            }
            Key key = name.database() == Key.HIDDEN_DATABASE ? nameOfInode(name) : name;
            if (key != null) {
                for (OpenIndex index : indexes.all()) {
                    if (index.index().prefixes().covers(key) && index.stored().get(topology.partitionOf(key.token()))) {
                        index.update(reader, KeyReader.idOf(key));
                    }
                }
            }
        }
    }

    /** A repair may bring an element of an inode without its pointer. Null if the record is of no inode with a name. */
    private @Nullable Key nameOfInode(Key hidden) throws IOException {
        Record backPointer = new Record();
        try (StoreSession session = node.store().session()) {
            Lookup lookup = session.get(Inodes.backPointerKey(Inodes.key(hidden.userKey())), backPointer, true);
            return lookup == Lookup.FOUND ? Inodes.nameOf(backPointer) : null;
        }
    }

    /** Lets the searches go on whose goal is reached. */
    private void release(ChangePage page, Set<OpenIndex> unfinished) throws IOException {
        ChangePage.End end = page.next().equals(page.end().position()) ? page.end() : null;
        Set<OpenIndex> refreshed = new HashSet<>();
        for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
            Waiter waiter = each.next();
            boolean isOpen = indexes.find(waiter.index.index()) == waiter.index;
            boolean isRead = end != null || !page.next().isBefore(waiter.goal);
            boolean isReached = isOpen && isRead && !unfinished.contains(waiter.index);
            if (isReached && refreshed.add(waiter.index)) {
                waiter.index.show(end);
            }
            if (isReached || !isOpen || loop.nanoTime() - waiter.sinceNanos > WAIT_NANOS_MAX) {
                each.remove();
                waiter.told.accept(isReached ? new Current(end) : new Behind());
            }
        }
    }

    /** Returns whether there was anything to scan. */
    private boolean scan(KeyReader reader) throws IOException {
        int left = PartitionScan.STEP_COST;
        while (left > 0) {
            PartitionScan current = scan != null && scan.isOf(indexes) ? scan : nextScan();
            if (current == null) {
                scan = null;
                return left < PartitionScan.STEP_COST;
            }
            left = current.advance(node.store(), reader, left);
            scan = left > 0 ? null : current;
        }
        return true;
    }

    /** Indexes that lack the same partition share its scan. */
    private @Nullable PartitionScan nextScan() {
        for (OpenIndex lacking : indexes.all()) {
            int partition = lacking.unfinishedOf(lacking.stored()).nextSetBit(0);
            if (partition >= 0) {
                return new PartitionScan(
                        node.ring(),
                        partition,
                        indexes.all().stream()
                                .filter(index -> index.stored().get(partition) && !index.isScanned(partition))
                                .toList());
            }
            lacking.noteBuilt();
        }
        return null;
    }

    /** The lag is the age of the oldest end of the list that the indexer has seen and not passed. */
    private void noteLag(ChangePage page, long pursuedNanos) {
        lagNanos = page.next().isBefore(page.end().position()) ? loop.nanoTime() - pursuedNanos : 0;
        // Once writes are held back, they wait until the indexer has reached the end.
        if (lagNanos > LAG_NANOS_MAX && !indexing.holdsAny()) {
            indexing.holdBack(node.catalog().current().indexedPrefixes());
        } else if (lagNanos == 0) {
            indexing.holdBack(WatchedPrefixes.NONE);
        }
    }

    private void maybeRest() throws IOException {
        long nowNanos = loop.nanoTime();
        if (nowNanos - restedNanos >= REST_NANOS) {
            restedNanos = nowNanos;
            for (OpenIndex index : indexes.all()) {
                index.maybeRest();
            }
        }
    }

    private void fail(Throwable cause) {
        if (failure == null) {
            LOG.error("the search indexes cannot be kept up to date; this is tried again every few seconds", cause);
        }
        failure = cause instanceof IOException ? String.valueOf(cause.getMessage()) : cause.toString();
        failedNanos = loop.nanoTime();
        if (IndexDamage.isDamage(cause)) {
            indexes.all().forEach(indexes::discard);
        }
        closeIndexes();
    }

    private void closeIndexes() {
        dismissWaiters();
        list = null;
        scan = null;
        try {
            indexes.closeAll();
        } catch (IOException e) {
            LOG.warn("a search index could not be closed: {}", e.getMessage());
        }
    }

    private void dismissWaiters() {
        // Nothing is indexed now, so holding writes back would not help. On a full disk it would stop deletions.
        indexing.holdBack(WatchedPrefixes.NONE);
        lagNanos = 0;
        List<Waiter> dismissed = List.copyOf(waiters);
        waiters.clear();
        dismissed.forEach(waiter -> waiter.told.accept(new Behind()));
    }

    /** Waits for the step that is under way. Without a commit, a restart finds what it would after a crash. */
    public synchronized void close(boolean commitsFirst) {
        isClosed = true;
        try {
            if (commitsFirst && list != null) {
                commits.commitAll(indexes.all(), list.position(), loop.nanoTime());
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("the search indexes were not committed, so the next start takes longer: {}", e.getMessage());
        }
        closeIndexes();
    }
}
