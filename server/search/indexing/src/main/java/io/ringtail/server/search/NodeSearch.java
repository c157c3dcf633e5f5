package io.ringtail.server.search;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.search.index.IndexStatistics;
import io.ringtail.server.command.service.Indexing;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.search.catalog.Indexes;
import io.ringtail.server.search.catalog.Placements;
import io.ringtail.server.search.catalog.SearchIndex;
import io.ringtail.server.search.command.CatalogChange;
import io.ringtail.server.search.command.SearchContext;
import io.ringtail.server.search.indexer.Indexer;
import io.ringtail.server.search.indexer.KeyReaders;
import io.ringtail.server.search.indexer.OpenIndex;
import io.ringtail.server.search.query.QueryThreads;
import io.ringtail.server.search.query.Searches;
import io.ringtail.server.search.query.SharesHere;
import io.ringtail.server.search.replica.FollowedLists;
import java.util.BitSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Search at one node: makes its parts, and has them look for work while there are indexes. Without an index it has no
 * timer and no thread, and loads no class of Lucene. Safe for concurrent use.
 */
public final class NodeSearch {
    private static final int TICK_MILLIS = 100;
    private static final long TIDY_NANOS = 1_000_000_000L;

    /**
     * What a server or a simulation provides.
     *
     * @param indexer null if Lucene is missing. The node then still lists its changes, and has others answer its
     *     clients
     * @param queries runs tasks that may take long, and may refuse them
     * @param positions keeps how far the change lists of other replicas are read
     */
    public record Setup(Indexer.@Nullable Setup indexer, Executor queries, SmallFile positions) {}

    private final ClusterNode node;
    private final Loop loop;
    private final Indexes indexes;
    private final KeyReaders readers;
    private final @Nullable Indexer indexer;
    private final FollowedLists followed;
    private final QueryThreads threads;
    private final Searches searches;
    private final SearchContext context;
    private volatile boolean isClosed;

    // Confined to the loop.
    private boolean isTicking;
    private long tidiedNanos;

    /** To be made after the node's loops, and before the node starts. */
    public NodeSearch(Services services, ClusterNode node, OwnCommands own, Setup setup) {
        this.node = node;
        DataLoop links = node.dataLoops().getFirst();
        loop = links.loop();
        MemoryBudget memory = services.data().memory();
        Placements placements = new Placements();
        indexes = new Indexes(node);
        readers = new KeyReaders(node, memory.valueBytesMax());
        indexer = setup.indexer == null
                ? null
                : new Indexer(node, loop, indexes, readers, services.indexing(), setup.indexer);
        followed = new FollowedLists(links, indexes, placements, setup.positions);
        threads = new QueryThreads(
                setup.queries, loop, memory, () -> services.configuration().number(Settings.SEARCH_TIMEOUT));
        searches = new Searches(
                links, indexes, placements, new SharesHere(node, followed, indexer, readers, threads), threads);
        context = new SearchContext(services, node, indexes, placements, searches, own, indexer != null);
        services.indexing().tellFigures(this::figures);
        node.catalog().whenChanged(() -> {
            if (indexes.version() > 0) {
                loop.execute(this::topologyChanged);
            }
        });
    }

    public SearchContext context() {
        return context;
    }

    /** Null if Lucene is missing. */
    public @Nullable Indexer indexer() {
        return indexer;
    }

    private void topologyChanged() {
        if (!isTicking && node.catalog().current().entries().isEmpty()) {
            // The catalog has only feeds or followers. The files of an index that was dropped may still be here.
            if (indexer != null && !isClosed) {
                indexer.wake();
            }
            return;
        }
        look();
        if (!isTicking) {
            isTicking = true;
            loop.scheduleTick(this::tick, TICK_MILLIS);
        }
    }

    private void tick() {
        look();
        isTicking = !isClosed && !node.catalog().current().entries().isEmpty();
        if (!isTicking || loop.nanoTime() - tidiedNanos >= TIDY_NANOS) {
            tidiedNanos = loop.nanoTime();
            tidy();
        }
        if (isTicking) {
            loop.scheduleTick(this::tick, TICK_MILLIS);
        }
    }

    private void look() {
        if (indexer != null && !isClosed) {
            indexer.wake();
            followed.tick();
        }
    }

    /** One live member takes void indexes out of the catalog, so that their prefixes are no longer listed. */
    private void tidy() {
        searches.expireCursors();
        boolean isFirstLive = node.ring().topology().members().stream()
                .map(Member::id)
                .filter(id -> id == node.selfId() || !node.liveness().isDown(id))
                .limit(1)
                .anyMatch(id -> id == node.selfId());
        if (isFirstLive && node.catalog().current().entries().stream().anyMatch(indexes::isVoid)) {
            // After a failure the next second tries again.
            var unused = CatalogChange.removeVoid(node.catalog(), indexes);
        }
    }

    private Indexing.Figures figures() {
        return new Indexing.Figures(
                indexes.all().stream().map(this::figuresOf).toList(),
                indexer == null ? 0 : indexer.lagMillis(),
                indexer == null ? "Lucene is not on the class path" : indexer.failure(),
                searches.requestCount(),
                searches.failureCount(),
                searches.cursorCount());
    }

    private Indexing.Index figuresOf(SearchIndex index) {
        int database = index.entry().database();
        String name = index.definition().name();
        if (indexer == null || !(indexer.indexes().find(index) instanceof OpenIndex open)) {
            return new Indexing.Index(database, name, 0, 0, 0, 0);
        }
        IndexStatistics counted = open.local().statistics();
        BitSet stored = open.stored();
        double indexedShare = 1 - (double) open.unfinishedOf(stored).cardinality() / Math.max(1, stored.cardinality());
        return new Indexing.Index(
                database, name, counted.documents(), counted.failures(), counted.diskBytes(), indexedShare);
    }

    /** Has running queries fail soon, and begins no more work. */
    public void stop() {
        isClosed = true;
        threads.stop();
    }

    /**
     * After the last query has ended, and before the store is closed.
     *
     * @param commits false leaves the indexes as a crash would
     */
    public void close(boolean commits) {
        stop();
        if (indexer != null) {
            indexer.close(commits);
        }
        readers.close();
    }
}
