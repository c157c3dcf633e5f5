package io.ringtail.cluster.fetch;

import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.store.StoreCommit;
import io.ringtail.cluster.store.StoreReader;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the sources and commits of one thread share: the node's data, and whose job runs. Confined to the thread. */
public final class RunContext {
    public final Store store;
    public final StoreSession session;
    public final NodeClock clock;
    public final Predicate<Key> keepsSiblings;
    public final StoreReader reader;
    public final StoreCommit storeCommit;
    public final Overlay overlay;
    public final CriticalSection section;

    /** Null on a node that can have no others. */
    public final @Nullable Peers peers;

    private ClientState client = new ClientState();
    private @Nullable Ring ring;

    public RunContext(
            Store store,
            StoreSession session,
            @Nullable Peers peers,
            NodeClock clock,
            Predicate<Key> keepsSiblings,
            StoreReader reader,
            StoreCommit storeCommit,
            Overlay overlay) {
        this.store = store;
        this.session = session;
        this.peers = peers;
        this.clock = clock;
        this.keepsSiblings = keepsSiblings;
        this.reader = reader;
        this.storeCommit = storeCommit;
        this.overlay = overlay;
        this.section = overlay.section();
    }

    public void runFor(ClientState next) {
        client = next;
    }

    public ClientState client() {
        return client;
    }

    public boolean isOn(Ring current) {
        return ring == current;
    }

    public void runOn(Ring current) {
        ring = current;
    }

    /** As the job began. Only in a cluster. */
    public Ring ring() {
        return Objects.requireNonNull(ring);
    }

    public boolean isReplicaOf(Key key) {
        return peers == null || peers.isReplicaOf(ring(), key);
    }

    /** Whether the client's reads of a key find every acknowledged write. */
    public boolean readsMeetWrites(Key key) {
        Keyspace keyspace = ring().keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        int replicas = ring().replicas(keyspace, key.token()).count();
        ConsistencyLevel read = Objects.requireNonNullElse(client.fetchLevel(), keyspace.readLevel());
        ConsistencyLevel write = Objects.requireNonNullElse(client.writeLevel(), keyspace.writeLevel());
        return read.scope() == ConsistencyLevel.Scope.ALL
                && write.scope() == ConsistencyLevel.Scope.ALL
                && read.required(replicas) + write.required(replicas) > replicas;
    }
}
