package io.ringtail.cluster.replication;

import io.ringtail.cluster.quorum.AcceptanceListener;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.engine.record.Record;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Counts the replicas that store a committed proposal from their own copies. Clients wait for a majority of each shard.
 * {@code WAIT} counts the later ones too, and a replica that does not store it gets hints. Confined to its loop.
 */
final class OwnCopies {

    private final ShardLoop at;
    private final HintSink hints;
    private final Shards shards;
    private final List<Council> councils;
    private final List<LogEntry> entries;
    private final List<Proposed> parts;
    private final Consumer<Boolean> decided;
    private final List<Long> stored = new ArrayList<>(4);
    private final List<AcceptanceListener> clients = new ArrayList<>();

    /** One more until {@link #allAsked}. */
    private int awaited = 1;

    private boolean hasMajority;

    /** @param decided is told once whether a majority has stored the proposal; if not, nothing is counted */
    OwnCopies(
            Proposing shared,
            Shards shards,
            List<Council> councils,
            List<LogEntry> entries,
            List<Proposed> parts,
            Consumer<Boolean> decided) {
        this.at = shared.at;
        this.hints = shared.hints;
        this.shards = shards;
        this.councils = councils;
        this.entries = entries;
        this.parts = parts;
        this.decided = decided;
    }

    /** So many more replicas will be {@linkplain #answered heard of}. */
    void await(int replicas) {
        awaited += replicas;
    }

    /** For a replica that has stored the proposal before {@link #allAsked}. */
    void storedBy(long memberId) {
        if (!stored.contains(memberId)) {
            stored.add(memberId);
        }
    }

    void allAsked() {
        answered(0, false);
    }

    void answered(long memberId, boolean hasStored) {
        if (hasStored && !stored.contains(memberId)) {
            stored.add(memberId);
            countLate(memberId);
        }
        awaited--;
        if (!hasMajority && isStoredAtMajority()) {
            hasMajority = true;
            countMajority();
            decided.accept(true);
        }
        if (awaited == 0 && hasMajority) {
            councils.forEach(this::finish);
        } else if (awaited == 0) {
            decided.accept(false);
        }
    }

    private boolean isStoredAtMajority() {
        for (int i = 0; i < councils.size(); i++) {
            if (copies(councils.get(i)) < councils.get(i).majority()) {
                return false;
            }
        }
        return true;
    }

    private int copies(Council council) {
        int count = 0;
        for (int i = 0; i < stored.size(); i++) {
            count += council.members().contains(stored.get(i)) ? 1 : 0;
        }
        return count;
    }

    private void countMajority() {
        for (int i = 0; i < parts.size(); i++) {
            Proposed part = parts.get(i);
            AcceptanceListener client =
                    part.hasChanges() ? part.listener().group().acceptances() : null;
            if (client != null && (clients.isEmpty() || clients.getLast() != client)) {
                clients.add(client);
                for (int j = 0; j < stored.size(); j++) {
                    client.acceptedBy(stored.get(j));
                }
            }
        }
        for (Council council : councils) {
            int copies = copies(council);
            for (int i = 0; i < clients.size(); i++) {
                clients.get(i).began();
                clients.get(i).changed(0, copies);
            }
        }
    }

    private void countLate(long memberId) {
        for (Council council : councils) {
            int copies = council.members().contains(memberId) ? copies(council) : 0;
            for (int i = 0; copies > 0 && i < clients.size(); i++) {
                clients.get(i).acceptedBy(memberId);
                clients.get(i).changed(copies - 1, copies);
            }
        }
    }

    private void finish(Council council) {
        int copies = copies(council);
        if (copies == council.members().size()) {
            clients.forEach(AcceptanceListener::completed);
            return;
        }
        boolean areKept = true;
        for (Long member : council.members()) {
            if (!stored.contains(member)) {
                areKept &= keepHints(member, council);
                clients.forEach(client -> client.owedTo(member));
            }
        }
        for (AcceptanceListener client : clients) {
            client.leftToHints(copies, council.members().size(), !areKept);
        }
    }

    private boolean keepHints(long memberId, Council council) {
        if (memberId == at.node.selfId) {
            return false;
        }
        at.quorums.beginTurn();
        boolean areKept = true;
        ChangeCursor change = new ChangeCursor();
        for (LogEntry entry : entries) {
            for (change.of(entry); change.next(); ) {
                if (councils.size() == 1 || shards.seat(change.key).council().equals(council)) {
                    areKept &= keepHint(memberId, change);
                }
            }
        }
        return areKept;
    }

    /** The hint for a patch is the whole value, which this node has just changed in memory. */
    private boolean keepHint(long memberId, ChangeCursor change) {
        Record record = change.kind == ChangeCursor.RECORD ? change.record : new Record();
        try {
            return (change.kind == ChangeCursor.RECORD || at.data.read(change.key, record))
                    && !record.isEmpty()
                    && hints.add(memberId, change.key, record);
        } catch (UncheckedIOException | OutOfMemoryError e) {
            // The replica is out of sync, and gets the record when it compares the slot.
            return false;
        }
    }
}
