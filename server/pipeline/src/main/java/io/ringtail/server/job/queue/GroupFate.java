package io.ringtail.server.job.queue;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.pipeline.HeldTurn;
import io.ringtail.server.job.pipeline.TurnMember;
import io.ringtail.server.job.pipeline.Turns;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for what becomes of a group that has run: for the end of its turn, for the log, and for the replicas. Then it tells
 * the failure, or null. Reused for one group after the other; confined to its event loop.
 */
final class GroupFate implements TurnMember, HeldTurn.Waiter {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFate.class);

    private final Execution execution;
    private final ClientState client;
    private final Group group;
    private final Consumer<@Nullable Failure> ended;
    private final Runnable settled = this::durable;
    private @Nullable Job first;
    private @Nullable WriteGroup writes;
    /** How many of the turn's end, the log and the replicas the group still waits for. */
    private int awaited;

    private @Nullable String refusal;

    GroupFate(Execution execution, ClientState client, Group group, Consumer<@Nullable Failure> ended) {
        this.execution = execution;
        this.client = client;
        this.group = group;
        this.ended = ended;
    }

    void await(Job firstOfGroup, Turns turns) {
        first = firstOfGroup;
        awaited = 1;
        turns.atTurnEnd(this);
    }

    @Override
    public void refuse(String error) {
        // An entry hears of the log by itself.
        refusal = Objects.requireNonNull(first).hasWritten() ? error : null;
    }

    @Override
    public void endTurn(@Nullable HeldTurn turn) {
        WriteGroup begun = client.pending.takeGroup();
        writes = execution.has(Flaw.REPLY_BEFORE_ENTRY) ? null : begun;
        if (writes != null && !writes.isDone()) {
            awaited++;
            writes.whenDone(settled);
            writes.answersAhead(refusal == null ? group.answersAhead() : List.of());
        }
        if (turn != null) {
            awaited++;
            turn.add(this);
        }
        durable();
    }

    @Override
    public void refuseHeld(String error) {
        refusal = error;
        durable();
    }

    @Override
    public void durable() {
        if (--awaited == 0) {
            Failure failure = failure();
            first = null;
            writes = null;
            refusal = null;
            ended.accept(failure);
        }
    }

    private @Nullable Failure failure() {
        if (refusal != null) {
            return new Failure.Other(refusal);
        }
        return writes == null || writes.failures().isEmpty()
                ? null
                : writes.failures().getFirst().failure();
    }

    @Override
    public void failed(Throwable cause) {
        LOG.error("the commands of a group could not be answered", cause);
    }
}
