package io.ringtail.simulation.node;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.watch.OrphanSearch;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.orphan.OrphanCollector;
import io.ringtail.simulation.world.SimulatedLoop;
import java.util.ArrayList;
import java.util.List;

/** Gives a node's collector of orphans its rounds, in place of its thread. Confined to the world's thread. */
final class NodeOrphans {
    /** Shorter than a server's rest, because a run is short. */
    private static final long REST_MILLIS = 200;

    private final ClusterNode node;
    private final Store store;
    private final SimulatedLoop loop;
    private final OrphanSearch search;
    private final OrphanCollector collector;

    NodeOrphans(ClusterNode node, Store store, SimulatedLoop loop, OwnCommands commands) {
        this.node = node;
        this.store = store;
        this.loop = loop;
        search = node.orphanSearch();
        collector = new OrphanCollector(node, commands);
    }

    /** A server finds the inodes of its last life in half a minute, slot by slot. One scan of a tiny store does too. */
    void start() {
        try (StoreSession session = store.session();
                RecordCursor all = session.scanVersions(0, -1)) {
            while (all.next()) {
                if (Inodes.isBackPointer(all.key())) {
                    store.inodeSlots().mark(all.key().slot());
                }
            }
        }
        rest();
    }

    private void rest() {
        loop.schedule(this::round, REST_MILLIS);
    }

    private void round() {
        List<OrphanSearch.Suspect> suspects = new ArrayList<>();
        search.searchKnown(node.clock().nowMillis(), suspects::add);
        var unused = collector.collect(suspects).thenRun(this::rest);
    }
}
