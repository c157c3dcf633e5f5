package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.SyncedCopies;
import io.ringtail.engine.Store;
import org.jspecify.annotations.Nullable;

/** How many nodes have what one client has written, for {@code WAIT} and {@code WAITAOF}. Confined to its thread. */
public final class Acknowledgements {

    private final ClientState client;
    private final Store store;
    private final @Nullable Peers peers;

    /** @param peers null unless the thread is an event loop of a cluster */
    Acknowledgements(ClientState client, Store store, @Nullable Peers peers) {
        this.client = client;
        this.store = store;
        this.peers = peers;
    }

    /**
     * How many nodes beyond the first have accepted all that the client has written; all others if it has written
     * nothing. Restarts the command when it is too early to answer.
     *
     * @param wanted answers when there are so many
     * @param timeoutMillis answers then at the latest; 0 is never, negative is at once
     * @param resume called when the command is to start again
     */
    public int awaitReplicas(long wanted, long timeoutMillis, Runnable resume) {
        return peers == null ? 0 : client.replicaWait(peers).awaitReplicas(wanted, timeoutMillis, resume);
    }

    /**
     * Has all that the client has written synced by all nodes that have it. Otherwise as {@link #awaitReplicas}.
     *
     * @param here whether to answer only when this node's log is synced
     * @param timeoutMillis negative: nobody is asked, and the answer is what is known of earlier commands
     */
    public SyncedCopies awaitSynced(boolean here, long wanted, long timeoutMillis, Runnable resume) {
        if (peers == null) {
            return client.synced().known(store.durablePosition(), 0);
        }
        return timeoutMillis >= 0
                ? client.replicaWait(peers).awaitSynced(here, wanted, timeoutMillis, resume)
                : client.synced().known(store.durablePosition(), peers.others(Integer.MAX_VALUE));
    }
}
