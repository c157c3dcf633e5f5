package io.ringtail.server.job.pipeline;

import io.netty.buffer.ByteBuf;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.Job;
import io.ringtail.server.metrics.ErrorCounts.Access;
import io.ringtail.server.session.ReplyMode;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of the replies of one pipeline beside their order: {@code CLIENT REPLY} may drop them, their errors are
 * counted, and reads that no replica has confirmed are repeated. Confined to the pipeline's event loop.
 */
public final class ClientReplies implements HeldReply.Owner {

    private final Delegates delegates;
    private final @Nullable Session session;
    private final ClientState client;
    private final ReplyWriter writer;
    private final Runnable changed;
    private final ReplyQueue queue;

    /** @param changed is run when a held reply may have become ready */
    ClientReplies(
            Delegates delegates, @Nullable Session session, ClientState client, ReplyWriter writer, Runnable changed) {
        this.delegates = delegates;
        this.session = session;
        this.client = client;
        this.writer = writer;
        this.changed = changed;
        queue = new ReplyQueue(writer, client, this);
    }

    ReplyQueue queue() {
        return queue;
    }

    /** Answers bytes that are no request, even if the client has switched replies off. */
    public void refuseInput(String error) {
        writeError(error, Access.NONE);
        queue.added(1);
    }

    /** Answers a request that was too large to be kept. */
    public void refuseRequest(String error) {
        Transaction transaction = session == null ? null : session.transaction();
        if (transaction != null) {
            transaction.fail();
        }
        int mark = writer.mark();
        writeError(error, Access.NONE);
        countReply(mark);
    }

    /** Puts pushed messages behind all replies that are held. */
    public void hold(ByteBuf pushed, @Nullable HeldTurn turn) {
        queue.hold(pushed, turn);
    }

    void countReply(int mark) {
        if (isReplySent()) {
            queue.added(1);
        } else {
            writer.rollback(mark);
        }
    }

    /** Asked once for each job. */
    boolean isReplySent() {
        return session == null || session.replyMode() == ReplyMode.ON || session.skipReply();
    }

    /** The head has been answered by pushed messages, and has written no reply. */
    public void answeredByPush() {
        queue.added(session != null && session.replyMode() == ReplyMode.ON ? -1 : 0);
    }

    void writeError(String error, Access access) {
        writer.error(error);
        countError(error, access);
    }

    /** Each reply of this turn becomes the error. */
    void refuseTurn(String error) {
        queue.refuse(error);
        for (int i = 0; i < queue.count(); i++) {
            countError(error, Access.WRITE);
        }
    }

    private void countError(String error, Access access) {
        heldReplaced(access, Job.errorReply(error), 0);
    }

    /** Has the reads that other replicas did not confirm run again. */
    void maybeRepeatReads(HeldReply held) {
        ShownReads shown = held.toRepeat();
        if (shown == null) {
            return;
        }
        client.pending.repeats(shown.group());
        ShownReads.Doubtful doubtful = shown.doubtful();
        delegates.repeat(shown, doubtful.requests(), repeated -> {
            // What was shown of these keys meanwhile may be older than what they are now known to be.
            client.pending.repeats(shown.group());
            held.repeated(doubtful.replyIndexes(), repeated);
        });
    }

    @Override
    public void heldChanged() {
        changed.run();
    }

    @Override
    public void heldReplaced(Access access, byte[] reply, int offset) {
        // The errors of other pipelines count when they reach a client's connection.
        if (session != null) {
            delegates.countError(access, reply, offset);
        }
    }
}
