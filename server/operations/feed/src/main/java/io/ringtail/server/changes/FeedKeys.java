package io.ringtail.server.changes;

import io.ringtail.cluster.node.NodeCatalog;
import io.ringtail.cluster.topology.FeedEntry;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    private final Map<ByteBuffer, Key> released = new LinkedHashMap<>();

    public FeedKeys(NodeCatalog catalog) {
        this.catalog = catalog;
    }

    public boolean has(Key key) {
        refresh();
        return !ids.isEmpty() && ids.contains(NameMessages.idOf(key));
    }

    /** The streams of the feeds that were dropped since the last call. They are ordinary keys now. */
    List<Key> takeReleased() {
        refresh();
        List<Key> keys = List.copyOf(released.values());
        released.clear();
        return keys;
    }

    private void refresh() {
        List<FeedEntry> now = catalog.current().feeds();
        if (now != feeds) {
            for (FeedEntry feed : feeds) {
                if (now.stream().noneMatch(kept -> kept.id() == feed.id())) {
                    Key stream = new Key().set(feed.database(), IndexEntry.bytes(feed.stream()));
                    released.put(NameMessages.idOf(stream), stream);
                }
            }
            feeds = now;
            ids = now.stream()
                    .flatMap(feed -> feed.keys().stream()
                            .map(name -> NameMessages.idOf(new Key().set(feed.database(), IndexEntry.bytes(name)))))
                    .collect(Collectors.toSet());
        }
    }
}
