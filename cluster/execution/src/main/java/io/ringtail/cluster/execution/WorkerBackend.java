package io.ringtail.cluster.execution;

import io.ringtail.cluster.view.Overlay;

/** A worker of a cluster. It waits for quorums to read, and leaves the commit of its changes to an event loop. */
record WorkerBackend(QuorumSource source, BackgroundCommit commit) implements Backend {
    @Override
    public void commitCommand(Overlay overlay) {
        overlay.prepareCommit();
        overlay.bulk.commitAlone();
        overlay.commitChanges();
    }
}
