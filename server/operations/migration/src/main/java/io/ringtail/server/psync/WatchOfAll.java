package io.ringtail.server.psync;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.changes.CatalogProposal;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * This node's entry in the catalog, which has all members list all keys. It is there while the node has followers. Safe
 * for concurrent use.
 */
final class WatchOfAll {

    private final ClusterNode node;
    private final AtomicBoolean isTidying = new AtomicBoolean();

    /** The version of the entry that followers use; 0 if there is none. Guarded by this. */
    private long heldVersion;

    WatchOfAll(ClusterNode node) {
        this.node = node;
    }

    boolean isHeld(long version) {
        ReaderCatalog catalog = node.catalog().current();
        return catalog.version() < version || catalog.followed().getOrDefault(node.selfId(), 0L) == version;
    }

    /** Completes with the version from which on members list all keys. One at a time. */
    synchronized CompletableFuture<Long> hold() {
        if (heldVersion != 0 && isHeld(heldVersion)) {
            return CompletableFuture.completedFuture(heldVersion);
        }
        // An entry that is there already may be on its way out, so it is replaced.
        return CatalogProposal.of(node.catalog(), now -> {
                    SortedMap<Long, Long> followed = new TreeMap<>(now.followed());
                    followed.put(node.selfId(), now.version() + 1);
                    return now.nextWithFollowed(followed);
                })
                .thenApply(this::held);
    }

    private synchronized long held(ReaderCatalog decided) {
        heldVersion = Objects.requireNonNull(decided.followed().get(node.selfId()));
        return heldVersion;
    }

    /**
     * Takes out the entries of members that have gone, and this node's own unless it is needed. Does not wait.
     *
     * @param isNeeded must not become true before this returns
     */
    synchronized void tidy(boolean isNeeded) {
        heldVersion = isNeeded ? heldVersion : 0;
        Topology topology = node.ring().topology();
        Map<Long, Long> stale = new HashMap<>(node.catalog().current().followed());
        stale.keySet().removeIf(id -> id == node.selfId() ? isNeeded : topology.indexOf(id) >= 0);
        if (stale.isEmpty() || !node.isMember() || !isTidying.compareAndSet(false, true)) {
            return;
        }
        // After a failure the next call tries again.
        var unused = CatalogProposal.of(node.catalog(), now -> {
                    SortedMap<Long, Long> followed = new TreeMap<>(now.followed());
                    return followed.entrySet().removeAll(stale.entrySet()) ? now.nextWithFollowed(followed) : now;
                })
                .whenComplete((_, _) -> isTidying.set(false));
    }
}
