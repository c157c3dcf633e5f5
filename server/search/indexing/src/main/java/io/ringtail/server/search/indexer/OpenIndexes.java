package io.ringtail.server.search.indexer;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.search.index.IndexHome;
import io.ringtail.server.search.catalog.Indexes;
import io.ringtail.server.search.catalog.SearchIndex;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Opens and closes this node's indexes as the catalog and the ring change. The {@link Indexer} changes it. Any thread
 * may call the public methods.
 */
public final class OpenIndexes {
    private final ClusterNode node;
    private final Indexes indexes;
    private final Supplier<IndexHome> homeSource;
    private final long startMillis;
    private final Map<Long, OpenIndex> open = new ConcurrentSkipListMap<>();

    /** Indexes that searches have found damaged. */
    private final Set<OpenIndex> damaged = ConcurrentHashMap.newKeySet();

    private @Nullable Ring ring;
    private @Nullable IndexHome home;
    private long newestOpened;

    OpenIndexes(ClusterNode node, Indexes indexes, Supplier<IndexHome> homeSource) {
        this.node = node;
        this.indexes = indexes;
        this.homeSource = homeSource;
        startMillis = node.clock().nowMillis();
    }

    public @Nullable OpenIndex find(SearchIndex index) {
        return open.get(index.id()) instanceof OpenIndex found
                        && found.index().entry().createdHlc() == index.entry().createdHlc()
                        && found.index().definition().fields().size()
                                == index.definition().fields().size()
                ? found
                : null;
    }

    public Collection<OpenIndex> all() {
        return open.values();
    }

    /** Has the files of an index deleted, and built anew. */
    public void discard(OpenIndex index) {
        damaged.add(index);
    }

    /** Returns whether an index has lost partitions. That should be committed before the store forgets their keys. */
    boolean follow() throws IOException {
        IndexHome files = home();
        List<SearchIndex> wanted = indexes.all();
        Set<String> names = wanted.stream().map(SearchIndex::fileName).collect(Collectors.toSet());
        for (OpenIndex index : List.copyOf(open.values())) {
            if (damaged.remove(index) || !names.contains(index.index().fileName())) {
                open.remove(index.index().id());
                index.local().close();
                files.delete(index.index().fileName());
            }
        }
        Ring now = node.ring();
        boolean hasLost = false;
        if (now != ring) {
            ring = now;
            for (OpenIndex index : open.values()) {
                hasLost |= index.retain(now);
            }
        }
        for (SearchIndex index : wanted) {
            if (find(index) == null) {
                hasLost |= open(index, now);
            }
        }
        return hasLost;
    }

    /** At the first use it deletes the files of indexes that were dropped while this node was down. */
    private IndexHome home() throws IOException {
        if (home == null) {
            IndexHome made = homeSource.get();
            for (String name : made.names()) {
                if (indexes.all().stream().noneMatch(index -> index.fileName().equals(name))) {
                    made.delete(name);
                }
            }
            home = made;
        }
        return home;
    }

    private boolean open(SearchIndex index, Ring now) throws IOException {
        OpenIndex earlier = open.get(index.id());
        if (earlier != null) {
            // The index is altered, and goes on with its files. No commit may be ahead of the store.
            long ignored = node.store().append();
            node.store().awaitDurable();
            node.store().changeList().sync();
            earlier.commit();
            open.remove(index.id());
            earlier.local().close();
        }
        boolean isNew = Math.min(
                                index.entry().definedMillis(),
                                HybridLogicalClock.millis(index.entry().createdHlc()))
                        >= startMillis
                && index.id() > newestOpened;
        OpenIndex opened = new OpenIndex(index, home().open(index.fileName(), index.definition()), node, isNew);
        if (earlier != null) {
            opened.succeed(earlier, index.entry().definedMillis() >= startMillis);
        }
        newestOpened = Math.max(newestOpened, index.id());
        open.put(index.id(), opened);
        return opened.retain(now);
    }

    /** Drops what is not committed. */
    void closeAll() throws IOException {
        IOException failure = null;
        for (OpenIndex index : List.copyOf(open.values())) {
            open.remove(index.index().id());
            try {
                index.local().close();
                if (damaged.remove(index)) {
                    home().delete(index.index().fileName());
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
