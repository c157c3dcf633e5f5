package io.ringtail.cluster.execution;

import io.ringtail.cluster.store.StoreCommit;
import io.ringtail.cluster.store.StoreSource;
import io.ringtail.cluster.view.Claims;
import io.ringtail.cluster.view.KeyGuard;
import io.ringtail.cluster.view.Overlay;
import org.jspecify.annotations.Nullable;

/** A single node: the exclusive section isolates its commands, and claims keep them from the keys of long ones. */
record StandaloneBackend(StoreSource source, StoreCommit commit, Claims claims) implements Backend {
    @Override
    public void commitCommand(Overlay overlay) {
        overlay.bulk.commitAlone();
        overlay.commitChanges();
    }

    @Override
    public @Nullable KeyGuard guardOfWrites() {
        return claims.isEmpty() ? null : claims;
    }
}
