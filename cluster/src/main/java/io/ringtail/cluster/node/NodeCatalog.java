package io.ringtail.cluster.node;

import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.membership.Membership;
import io.ringtail.cluster.topology.IndexCatalog;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.Store;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The catalog of search indexes at one node. It has the store list the changes that the indexes need, also where this
 * node keeps no index itself, because other replicas follow that list. Safe for concurrent use.
 */
public final class NodeCatalog {
    private final Store store;
    private final Loop controlLoop;
    private final Supplier<Membership> membership;
    private volatile IndexCatalog catalog = IndexCatalog.EMPTY;
    private volatile Runnable listener = () -> {};

    NodeCatalog(Store store, Loop controlLoop, Supplier<Membership> membership) {
        this.store = store;
        this.controlLoop = controlLoop;
        this.membership = membership;
    }

    /** The change list watches its prefixes already. It may have void indexes. */
    public IndexCatalog current() {
        return catalog;
    }

    /** Has one listener called on the control loop, after each new catalog and each new ring. */
    public void whenChanged(Runnable told) {
        listener = told;
    }

    /** See {@link Membership#propose}. Both functions are called on the control loop. */
    public void propose(UnaryOperator<IndexCatalog> change, Consumer<ChangeOutcome> answer) {
        controlLoop.execute(() ->
                membership.get().propose(now -> now.withCatalog(change.apply(now.catalog())), false, answer));
    }

    void decided(IndexCatalog next) {
        store.changeList().watch(next.watchedPrefixes());
        catalog = next;
        listener.run();
    }

    void ringChanged() {
        listener.run();
    }
}
