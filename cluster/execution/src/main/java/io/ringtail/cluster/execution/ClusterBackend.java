package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.fetch.SlotOwners;
import io.ringtail.cluster.strict.BorrowedLocks;
import io.ringtail.cluster.strict.EntryCommit;
import io.ringtail.cluster.strict.SnapshotCheck;
import io.ringtail.cluster.view.Commit;
import io.ringtail.cluster.view.KeyGuard;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Key;

/** An event loop of a cluster. It fetches records and locks, and commits at the replicas. Confined to the loop. */
final class ClusterBackend implements Backend {
    final Fetcher fetcher;
    final SlotOwners owners;
    final BorrowedLocks borrowed;
    final EntryCommit entries;

    private final Peers peers;
    private final SnapshotCheck snapshot;
    private final ClusterCommit commit;
    private final FetchedSource source;

    ClusterBackend(RunContext context, Peers peers) {
        this.peers = peers;
        fetcher = new Fetcher(context, peers);
        owners = new SlotOwners(peers);
        borrowed = new BorrowedLocks(context, peers, fetcher, owners);
        snapshot = new SnapshotCheck(context, peers.leaders().node);
        entries = new EntryCommit(context, peers);
        commit = new ClusterCommit(context, peers, owners, fetcher, borrowed, entries);
        source = new FetchedSource(context, peers.quorums(), fetcher, borrowed, snapshot);
    }

    @Override
    public Source source() {
        return source;
    }

    @Override
    public Commit commit() {
        return commit;
    }

    @Override
    public void commitCommand(Overlay overlay) {
        overlay.prepareCommit();
        commit.commitStaged();
    }

    @Override
    public KeyGuard guardOfScripts(KeyGuard local) {
        return borrowed;
    }

    @Override
    public void beginReading(boolean isRead) {
        snapshot.begin(isRead);
    }

    @Override
    public void endReading() {
        snapshot.end();
    }

    @Override
    public void release(ClientState gone) {
        fetcher.release(gone);
    }

    @Override
    public long primaryOf(ClientState client, Key key) {
        return owners.likelyPrimary(client, key);
    }

    @Override
    public Acknowledgements acknowledgements(ClientState client, Store store) {
        return new Acknowledgements(client, store, peers);
    }

    @Override
    public void endTurn() {
        fetcher.endTurn();
    }
}
