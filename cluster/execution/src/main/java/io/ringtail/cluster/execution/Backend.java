package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.view.Commit;
import io.ringtail.cluster.view.KeyGuard;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Key;
import org.jspecify.annotations.Nullable;

/**
 * What lies beneath an {@link Overlay}: the store of a single node, or the replicas of a cluster. A node changes from
 * one to the other between two commands, when others join it or have all left. Confined to the overlay's thread.
 */
interface Backend {
    Source source();

    Commit commit();

    /** Commits all changes of the running command as one. */
    void commitCommand(Overlay overlay);

    /** Who is asked about each key that a write names; null if nobody has to be. */
    default @Nullable KeyGuard guardOfWrites() {
        return null;
    }

    /** Who is asked about each key of a script, given who would be within this node. */
    default KeyGuard guardOfScripts(KeyGuard local) {
        return local;
    }

    /** Before a handler runs: whether it only reads, and {@link #endReading} may restart it. */
    default void beginReading(boolean isRead) {}

    /** Restarts a read whose records may not be of one moment. */
    default void endReading() {}

    /** Lets go of what is fetched and locked for a client that is gone. */
    default void release(ClientState gone) {}

    /** The node that changes the collection at a key for a client; 0 for this node. */
    default long primaryOf(ClientState client, Key key) {
        return 0;
    }

    default Acknowledgements acknowledgements(ClientState client, Store store) {
        return new Acknowledgements(client, store, null);
    }

    default void endTurn() {}
}
