package io.ringtail.server.changes;

import io.ringtail.cluster.node.NodeCatalog;
import io.ringtail.cluster.topology.FeedEntry;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells the streams and positions of feeds from other keys. Nobody is given their changes: a feed would feed itself,
 * and a follower would get a long stream again after each entry. Confined to one thread.
 */
public final class FeedKeys {

    private final NodeCatalog catalog;
    private List<FeedEntry> feeds = List.of();
    private Set<ByteBuffer> ids = Set.of();

    public FeedKeys(NodeCatalog catalog) {
        this.catalog = catalog;
    }

    public boolean has(Key key) {
        List<FeedEntry> now = catalog.current().feeds();
        if (now != feeds) {
            feeds = now;
            ids = now.stream()
                    .flatMap(feed -> feed.keys().stream()
                            .map(name -> NameMessages.idOf(new Key().set(feed.database(), IndexEntry.bytes(name)))))
                    .collect(Collectors.toSet());
        }
        return !ids.isEmpty() && ids.contains(NameMessages.idOf(key));
    }
}
