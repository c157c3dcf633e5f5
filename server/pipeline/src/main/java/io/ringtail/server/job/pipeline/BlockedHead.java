package io.ringtail.server.job.pipeline;

import io.ringtail.server.command.Taking;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState.Blocked;
import io.ringtail.server.job.JobState.ForOwner;
import io.ringtail.server.job.Origin;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The head of a pipeline while it is a command such as {@code BLPOP}, from its first try to its reply. In a lane, that
 * try shares the round trip and the group of the client's earlier writes, and its reply goes out with theirs. Confined
 * to the event loop.
 */
public final class BlockedHead {
    private final JobLoop loop;
    private final Lanes lanes;
    private final ClientReplies replies;

    /** Null unless the head is such a command. */
    private Delegates.@Nullable Blocked waiting;

    /** Whether the first try has found something, so that the head's reply is in the gap of that try. */
    private boolean isAnsweredByTry;

    BlockedHead(JobLoop loop, Lanes lanes, ClientReplies replies) {
        this.loop = loop;
        this.lanes = lanes;
        this.replies = replies;
    }

    void begin(Job job, Blocked how, Consumer<byte[]> replied) {
        Delegates.Blocked begun = loop.delegates().block(job, replied);
        waiting = begun;
        boolean followsOthers = !lanes.isEmpty() || !job.client().pending.isEmpty();
        switch (how) {
            case Blocked.Tried _ -> begun.awaitElements();
            case Blocked.TryInLane(ForOwner route)
            when followsOthers || !begun.seemsToFindNothing() -> {
                Job tried = begun.newTry();
                tried.stopAt(route);
                tried.leavePipeline();
                replies.addGapOfTry(tried);
                lanes.add(tried, route.destination(), route.awaited());
            }
            case Blocked.Untried _, Blocked.TryInLane _ -> begun.tryAside();
        }
    }

    /** Takes the reply of a lane's job if that job is the first try. */
    boolean maybeTake(Job answered) {
        if (answered.origin() == Origin.TRY && waiting instanceof Delegates.Blocked tried) {
            byte[] reply = answered.copyOfReply();
            isAnsweredByTry = !Taking.isNothing(reply.length);
            if (!isAnsweredByTry) {
                answered.answer(new byte[0]);
            }
            replies.gapFilled(answered);
            loop.turns().execute(() -> tried.tried(reply));
            return true;
        }
        return false;
    }

    /** Whether the head's first try is in a lane, or has just found something. */
    public boolean isTrying() {
        return isAnsweredByTry || (waiting != null && !lanes.isEmpty());
    }

    boolean isAnsweredByTry() {
        return isAnsweredByTry;
    }

    /** The head has its reply. Returns whether it was blocked. */
    boolean end() {
        boolean wasBlocked = waiting != null;
        waiting = null;
        isAnsweredByTry = false;
        return wasBlocked;
    }

    /** Ends a wait for elements as its timeout would, or with an error. */
    public void unblock(boolean withError) {
        if (waiting != null) {
            waiting.unblock(withError);
        }
    }

    /** See {@link Delegates.Blocked#dismiss}. */
    public void dismiss() {
        if (waiting != null) {
            waiting.dismiss();
        }
    }

    void leave() {
        if (waiting != null) {
            waiting.leave();
        }
    }

    boolean isAtRest() {
        return waiting != null && waiting.isAtRest();
    }
}
