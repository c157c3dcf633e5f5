package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.transport.ReplyPath;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a follower's forwarded commands, which may travel inside the proposal of their changes. The leader and
 * that follower are a majority of three, so the follower passes the answer on as soon as it has logged the proposal.
 * That saves a round trip. If the follower does not accept, it gets the usual answer. Confined to the leader's loop.
 */
public final class AnswerAhead {

    private static final int BYTES_MAX = 256 << 10;

    private enum State {
        UNSENT,
        /** The follower's verdict on the proposal has yet to come. */
        SENT,
        PASSED_ON
    }

    /** Is told once, when the commands have ended and it is known whether the follower has passed the answer on. */
    @FunctionalInterface
    public interface Ending {
        void ended(boolean needsUsualAnswer);
    }

    private final ReplyPath to;
    private final AcceptanceListener acceptances;
    private final Consumer<MessageWriter> ifCommitted;
    private State state = State.UNSENT;
    private int missingParts = 1;
    private long proposalId;
    private boolean isCounted;
    private @Nullable Ending awaitingVerdict;

    /** @param ifCommitted writes the whole message that the follower gets if all goes well */
    public AnswerAhead(ReplyPath to, AcceptanceListener acceptances, Consumer<MessageWriter> ifCommitted) {
        this.to = to;
        this.acceptances = acceptances;
        this.ifCommitted = ifCommitted;
    }

    public long memberId() {
        return to.memberId();
    }

    /** Says how many drafts have the commands' changes. All must be in one proposal. */
    public void awaitParts(int count) {
        missingParts = count;
    }

    /** A proposal has one of these drafts. Returns whether that was the last, and the answer can go with it. */
    public boolean isCompletedBy(long id) {
        missingParts = proposalId == 0 || proposalId == id ? missingParts - 1 : -1;
        proposalId = id;
        return missingParts == 0 && to.isPaired();
    }

    /** Appends the answer to a proposal's message, unless it is large. */
    public void appendTo(MessageWriter proposal, MessageWriter scratch, long leaderId) {
        ifCommitted.accept(scratch);
        if (scratch.size() <= BYTES_MAX) {
            proposal.writeBytes(scratch.bytes(), 0, scratch.size());
            state = State.SENT;
            // The client may send WAIT before this node hears of the commit, and must find a write to wait for.
            isCounted = true;
            acceptances.began();
            acceptances.acceptedBy(leaderId);
            acceptances.acceptedBy(to.memberId());
            acceptances.changed(0, 2);
        }
        scratch.sent();
    }

    /** The follower has answered the proposal, or will not. */
    public void heard(boolean hasAccepted) {
        if (state == State.SENT) {
            state = hasAccepted ? State.PASSED_ON : State.UNSENT;
            if (awaitingVerdict != null) {
                awaitingVerdict.ended(!hasAccepted);
            }
        }
    }

    /** The commands have ended. */
    public void end(Ending ending) {
        if (isCounted) {
            // The writes themselves are counted by now.
            acceptances.failed(2, false);
        }
        switch (state) {
            case UNSENT -> ending.ended(true);
            case SENT -> awaitingVerdict = ending;
            case PASSED_ON -> ending.ended(false);
        }
    }
}
