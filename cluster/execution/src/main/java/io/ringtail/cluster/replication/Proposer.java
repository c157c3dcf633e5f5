package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.replication.EntryListener.Fate;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.WriteKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the entries of a turn into {@link Proposal}s, one for each set of replicas. One for each loop; confined to
 * it.
 */
public final class Proposer {

    /** At this size a proposal takes no further entries, so it fits the buffers that writers and connections keep. */
    private static final int PROPOSAL_BYTES = 128 << 10;

    private static final int SPARE_COUNT_MAX = 4;

    private final ShardLoop at;
    private final Proposing shared;
    private final List<DraftBatch> open = new ArrayList<>();
    private final ArrayDeque<MessageWriter> spare = new ArrayDeque<>();
    private final Consumer<MessageWriter> toSpare = this::keep;
    private @Nullable Draft draft;

    /** @param isDown what gossip says of a member */
    public Proposer(ShardLoop at, EntryLog log, Follower follower, HintSink hints, LongPredicate isDown) {
        this.at = at;
        shared = new Proposing(at, log, follower, hints, isDown);
    }

    /** The entries that this loop has proposed and that have not ended, as of a moment ago. For any thread. */
    public long pendingEntries() {
        return shared.pendingEntries;
    }

    /** Begins an entry. Valid until the next call. */
    public Draft draft(Shards shards, @Nullable ConsistencyLevel level) {
        if (draft == null) {
            draft = new Draft(shards);
        }
        return draft.begin(shards, level);
    }

    /** Begins an entry that may be proposed in a later turn. */
    public Draft lastingDraft(Shards shards, @Nullable ConsistencyLevel level) {
        return new Draft(shards).begin(shards, level);
    }

    /** Has an entry proposed when this turn ends. The listener is not told from within this call. */
    public void propose(Draft entry, EntryListener listener) {
        boolean keepsKindsApart = entry.council == null || at.node.mayLackRoom(entry.council);
        if (entry.oldestHlc == Long.MAX_VALUE) {
            // An entry without changes needs no room, and must not fail with the writes that a full disk refuses.
            entry.kind = WriteKind.URGENT;
        }
        // Only a proposal that is not quick can tell its kind.
        entry.staysQuickIf(!keepsKindsApart || entry.kind == WriteKind.ADDS);
        for (int i = open.size() - 1; i >= 0 && entry.council != null && listener.chunks() == null; i--) {
            DraftBatch batch = open.get(i);
            if (batch.takes(entry, keepsKindsApart)) {
                if (batch.size() >= PROPOSAL_BYTES) {
                    batch.seal(toSpare);
                    break;
                }
                batch.add(entry, listener);
                shared.pendingEntries++;
                return;
            }
        }
        MessageWriter bytes = spare.isEmpty() ? new MessageWriter() : spare.pop();
        DraftBatch made = new DraftBatch(at.node.proposalIds.incrementAndGet(), entry, bytes);
        made.add(entry, listener);
        shared.pendingEntries++;
        open.add(made);
    }

    public void endTurn() {
        shared.forgetting.endTurn();
        for (int i = 0; i < open.size(); i++) {
            begin(open.get(i));
        }
        open.clear();
    }

    private void keep(MessageWriter writer) {
        if (spare.size() < SPARE_COUNT_MAX) {
            spare.push(writer.beginBare());
        }
    }

    private void begin(DraftBatch batch) {
        byte[] body;
        try {
            body = batch.toBody(at.node.clock.nowHlc(), toSpare);
        } catch (OutOfMemoryError e) {
            at.later(0, () -> batch.end(shared, Fate.VOID, Failure.NO_MEMORY));
            return;
        }
        ProposalRound.beginFirst(new Proposal(shared, batch, body));
    }
}
