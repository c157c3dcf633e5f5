package io.ringtail.cluster.node;

import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.membership.Membership;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Key;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The catalog at one node. It has the store list the changes that indexes, feeds and followers need, also where this
 * node has none of them itself, because other nodes read that list. Safe for concurrent use.
 */
public final class NodeCatalog {
    private final ClusterNode node;
    private final Store store;
    private final Loop controlLoop;
    private final ExpiryListing expiries;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile ReaderCatalog catalog = ReaderCatalog.EMPTY;

    NodeCatalog(ClusterNode node, Store store, Loop controlLoop) {
        this.node = node;
        this.store = store;
        this.controlLoop = controlLoop;
        expiries = new ExpiryListing(store, node.agreedClock(), controlLoop);
    }

    /** The change list watches its prefixes already. It may have void indexes. */
    public ReaderCatalog current() {
        return catalog;
    }

    /** The size of the list's files, as of a moment ago. */
    public long changeListBytes() {
        return store.changeList().diskBytes();
    }

    /** Changes when this node has dropped the data of an old copy. The list does not name those keys. */
    public long cleanedForHlc() {
        return node.settlement().cleanedForHlc();
    }

    /** Has a listener called on the control loop, after each new catalog and each new ring. */
    public void whenChanged(Runnable told) {
        listeners.add(told);
    }

    /** See {@link Membership#propose}. Both functions are called on the control loop. */
    public void propose(UnaryOperator<ReaderCatalog> change, Consumer<ChangeOutcome> answer) {
        controlLoop.execute(() ->
                node.membership().propose(now -> now.withCatalog(change.apply(now.catalog())), false, answer));
    }

    void decided(ReaderCatalog next) {
        expiries.follow(next.passedPrefixes());
        store.changeList().watch(next.watchedPrefixes(), store::isEmpty);
        catalog = next;
        listeners.forEach(Runnable::run);
    }

    void ringChanged() {
        store.changeList().markHandedOver(node.ring().topology().transition().isMoving() ? this::isOnlyReceived : null);
        listeners.forEach(Runnable::run);
    }

    /** Each write of such a key needs a quorum of its old replicas too, and those list it. */
    private boolean isOnlyReceived(Key key) {
        Ring ring = node.ring();
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        ReplicaSet replicas = ring.replicas(keyspace, key.token());
        int self = ring.topology().indexOf(node.selfId());
        return replicas.isReceiver(self) && !replicas.isBefore(self);
    }

    void stop() {
        expiries.stop();
    }
}
