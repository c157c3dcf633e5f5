package io.ringtail.cluster.node;

import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that a member has left after a member had joined. A node that came and went between two backups is in
 * neither of them, and its log may have been the only one with some writes. So the backup tool asks for this.
 *
 * <p>The epochs are kept in the manifest, from the node's first backup on. Confined to the control loop, which a change
 * of the members blocks for one write of the manifest.
 */
public final class Turnover {
    private static final long KEPT_LAST_JOIN = 96;
    private static final long KEPT_JOIN_BEFORE_DEPARTURE = 97;

    private @Nullable Topology known;

    Turnover() {}

    /** The epoch of the latest join that a departure has followed; 0 if there is none. For any thread. */
    public static long epochOf(Store store) {
        return store.kept(KEPT_JOIN_BEFORE_DEPARTURE);
    }

    void follow(Topology next, Store store, StoreListener listener) {
        Topology before = Objects.requireNonNullElse(known, next);
        boolean hasJoined = hasOther(next, before);
        boolean hasLeft = hasOther(before, next);
        try {
            if ((hasJoined || hasLeft) && store.backups().isArchiving()) {
                long join = hasJoined ? next.epoch() : store.kept(KEPT_LAST_JOIN);
                store.keep(Map.of(KEPT_LAST_JOIN, join, KEPT_JOIN_BEFORE_DEPARTURE, hasLeft ? join : epochOf(store)));
            }
            known = next;
        } catch (IOException e) {
            // The next epoch tries again, and the other members remember the change too.
            listener.backgroundFailure("noting a change of the members for backups", e);
        }
    }

    private static boolean hasOther(Topology one, Topology other) {
        return one.members().stream().anyMatch(member -> other.indexOf(member.id()) < 0);
    }
}
