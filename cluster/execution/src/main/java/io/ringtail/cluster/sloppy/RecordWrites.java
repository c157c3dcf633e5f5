package io.ringtail.cluster.sloppy;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.FetchedRecord;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.view.ChangeSink;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.FreedPages;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Commits to all replicas, record by record. The writes begin in one exclusive section, so this node's own store takes
 * them as one; the reply waits until each has its quorum. Confined to its loop.
 */
public final class RecordWrites implements ChangeSink {
    private final RunContext context;
    private final Peers peers;
    private final Quorums quorums;
    private final Record outgoing = new Record();
    private final CommitVersions versions = new CommitVersions();
    private @Nullable SteppedWrites steps;

    public RecordWrites(RunContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
        this.quorums = peers.quorums();
    }

    /** Commits the staged changes, which come back here one by one. */
    public void commit(Overlay overlay) {
        versions.clear();
        overlay.commitChanges();
        if (versions.needRecord() && peers.takeChunks()) {
            WriteGroup unawaited = new WriteGroup().writes(context.client().writeKind());
            versions.writeRecord(context.store.actor(), (key, record) -> {
                var _ = quorums.writeComputed(key, record, context.client().writeLevel(), unawaited, 0);
            });
        }
    }

    /** Sends the writes that {@code writes} makes in steps, because pages of a tree are among them. */
    public void withPages(Runnable writes) {
        SteppedWrites all = new SteppedWrites(context, peers);
        // The client has writes under way from now on, or it would forget their keys.
        WriteGroup client = context.client().writes();
        WriteGroup ignored = client.beginStep();
        steps = all;
        try {
            writes.run();
            context.client().wroteElsewhere();
            all.begin();
        } finally {
            steps = null;
            client.endStep(null);
        }
    }

    @Override
    public void bury(FreedPages pages) {
        versions.add(pages.hlc());
        Objects.requireNonNull(steps).add(pages);
    }

    @Override
    public void write(Key key, Record record, boolean isWhole) {
        ClientState client = context.client();
        FetchedRecord entry = client.fetched.find(key);
        int replyIndex = client.reply.index();
        client.wroteVersion(record.maxHlc());
        versions.add(key, record.maxHlc());
        context.storeCommit.noteWrite();
        // An element without an entry was met by a walk, or belongs to a collection that had no such records.
        boolean isComputed = isComputed(entry, record.maxHlc()) || (entry == null && record.isCausal());
        boolean isHeld = false;
        if (steps != null) {
            steps.add(key, record, isComputed);
            if (!isComputed && !record.isCausal()) {
                client.pending.raiseBarrier(client.writes());
            }
        } else if (isComputed) {
            isHeld = quorums.writeComputed(key, record, client.writeLevel(), client.writes(), replyIndex);
        } else {
            isHeld = quorums.write(key, record, client.writeLevel(), client.writes(), replyIndex);
        }
        if (!isHeld) {
            client.locks.keepUntilWritten();
        }
        client.pending.wrote(key, client.isLocked() && steps == null, isHeld);
        if (entry != null && !record.isCausal()) {
            show(entry, record);
        }
    }

    /** Whether the command has read the key under its slot's lock, and has found an earlier version. */
    private boolean isComputed(@Nullable FetchedRecord entry, long hlc) {
        return entry != null
                && entry.hasRecord()
                && context.client().isLocked()
                && Long.compareUnsigned(entry.record().maxHlc(), hlc) < 0;
    }

    /** Keeps a fetched record current, for a later patch, and for the reads that it was fetched ahead for. */
    private static void show(FetchedRecord entry, Record written) {
        if (entry.hasRecord()) {
            entry.keep(new Record().merge(entry.record()).merge(written).detach());
        }
    }

    @Override
    public void patch(Key key, ValuePatch patch) {
        versions.add(key, patch.hlc());
        ClientState client = context.client();
        FetchedRecord entry = Objects.requireNonNull(client.fetched.find(key));
        context.storeCommit.noteWrite();
        if (steps == null
                && isComputed(entry, patch.hlc())
                && quorums.patch(key, patch, client.writeLevel(), client.writes(), client.reply.index())) {
            client.pending.wrote(key, true, true);
            entry.keep(readHeld(key, ValuePart.NONE).detach());
            return;
        }
        // A value that was not fetched is in this node's store: the command has just read it there.
        Record whole = entry.record().isPart() ? readHeld(key, ValuePart.ALL) : entry.record();
        byte[] value = DataView.patched(whole, patch.start(), patch.array(), patch.offset(), patch.size());
        outgoing.setValue(patch.hlc(), patch.actor(), patch.expireAtMillis(), value, 0, value.length);
        write(key, outgoing, false);
        outgoing.clear();
    }

    private Record readHeld(Key key, ValuePart part) {
        Record record = new Record();
        boolean ignored = context.reader.tryRead(key, record, part, true);
        return record;
    }

    @Override
    public void clear(int database, long hlc) {
        versions.add(hlc);
        ClientState client = context.client();
        context.storeCommit.noteWrite();
        quorums.clear(database, hlc, client.writes(), client.reply.index());
        client.pending.raiseBarrier(client.writes());
        for (int i = 0; i < client.fetched.count(); i++) {
            if (client.fetched.entry(i).key.database() == database) {
                show(client.fetched.entry(i), outgoing.setTombstone(hlc, ReplicaData.FLOOR_ACTOR));
            }
        }
    }
}
