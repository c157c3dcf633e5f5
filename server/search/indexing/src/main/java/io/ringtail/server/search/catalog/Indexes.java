package io.ringtail.server.search.catalog;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.topology.ReaderCatalog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The indexes that are in force at this node: those of the catalog that no {@code FLUSHDB} has made void. Safe for
 * concurrent use.
 */
public final class Indexes {
    private record Parsed(ReaderCatalog catalog, List<SearchIndex> indexes) {}

    private final ClusterNode node;
    private volatile Parsed parsed = new Parsed(ReaderCatalog.EMPTY, List.of());

    public Indexes(ClusterNode node) {
        this.node = node;
    }

    public long version() {
        return node.catalog().current().version();
    }

    public List<SearchIndex> all() {
        return withVoid().stream().filter(index -> !isVoid(index.entry())).toList();
    }

    /** By its name, or else by an alias. */
    public @Nullable SearchIndex find(int database, String name) {
        SearchIndex aliased = null;
        for (SearchIndex index : withVoid()) {
            IndexEntry entry = index.entry();
            if (entry.database() == database && entry.name().equals(name) && !isVoid(entry)) {
                return index;
            }
            aliased =
                    entry.database() == database && entry.aliases().contains(name) && !isVoid(entry) ? index : aliased;
        }
        return aliased;
    }

    public @Nullable SearchIndex find(long id) {
        for (SearchIndex index : withVoid()) {
            if (index.id() == id && !isVoid(index.entry())) {
                return index;
            }
        }
        return null;
    }

    public boolean isVoid(IndexEntry entry) {
        return isVoid(entry.database(), entry.createdHlc());
    }

    public boolean isVoid(int database, long createdHlc) {
        return Long.compareUnsigned(createdHlc, node.store().floor(database)) <= 0;
    }

    /** By database, when its oldest index in force was created. A flush that voids any index voids that one. */
    public Map<Integer, Long> oldestCreations() {
        Map<Integer, Long> oldest = new TreeMap<>();
        for (SearchIndex index : all()) {
            oldest.merge(
                    index.entry().database(), index.entry().createdHlc(), BinaryOperator.minBy(Long::compareUnsigned));
        }
        return oldest;
    }

    /** Each definition is parsed once. Two threads may both do that for a new catalog, with equal results. */
    private List<SearchIndex> withVoid() {
        Parsed known = parsed;
        ReaderCatalog catalog = node.catalog().current();
        if (known.catalog != catalog) {
            Map<Long, SearchIndex> byId = new HashMap<>();
            known.indexes.forEach(index -> byId.put(index.id(), index));
            known = new Parsed(
                    catalog,
                    catalog.entries().stream()
                            .map(entry -> byId.get(entry.id()) instanceof SearchIndex same
                                            && same.entry().createdHlc() == entry.createdHlc()
                                            && same.entry().words().equals(entry.words())
                                            && same.entry().synonyms().equals(entry.synonyms())
                                    ? new SearchIndex(entry, same.definition(), same.prefixes())
                                    : SearchIndex.of(entry))
                            .toList());
            parsed = known;
        }
        return known.indexes;
    }
}
