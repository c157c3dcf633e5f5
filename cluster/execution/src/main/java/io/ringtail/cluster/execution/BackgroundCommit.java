package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.view.Commit;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import org.jspecify.annotations.Nullable;

/**
 * The commit of a thread that may wait, in a cluster. A command in the background stages its changes there, under the
 * locks of leaders, and its event loop commits them. Confined to the thread.
 */
final class BackgroundCommit implements Commit {
    private final RunContext context;
    private final Peers peers;
    private final Record held = new Record();

    BackgroundCommit(RunContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
    }

    @Override
    public void check(@Nullable Key key) {
        String refusal = context.clock.refusal();
        if (refusal != null) {
            throw new QuorumException(refusal);
        }
    }

    @Override
    public Record heldBeside(Key key) {
        boolean isRead = context.isReplicaOf(key) && context.reader.tryRead(key, held, ValuePart.ALL, true);
        return isRead ? held : held.clear();
    }

    @Override
    public boolean maybeBury(Key key, Record state) {
        return peers.leaders().at.data.maybeBury(state);
    }

    @Override
    public boolean hasReached(int version) {
        return peers.versions().isKnownToHaveReached(version);
    }

    @Override
    public boolean allAgree(Key key) {
        return false;
    }

    @Override
    public boolean preparePatch(Key key, Record read, int start, int end) {
        return false;
    }

    /** The changes of a suspended command have a bound of their own. */
    @Override
    public boolean hasRoom(int count, long bytes) {
        return true;
    }

    @Override
    public void write(Key key, Record record, boolean isWhole) {
        throw notHere();
    }

    @Override
    public void patch(Key key, ValuePatch patch) {
        throw notHere();
    }

    @Override
    public void clear(int database, long hlc) {
        throw notHere();
    }

    private static IllegalStateException notHere() {
        return new IllegalStateException("only an event loop commits in a cluster");
    }

    @Override
    public long endTurn() {
        return context.storeCommit.endTurn();
    }
}
