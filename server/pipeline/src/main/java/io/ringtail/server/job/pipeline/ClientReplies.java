package io.ringtail.server.job.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.Job;
import io.ringtail.server.metrics.ErrorCounts.Access;
import io.ringtail.server.session.ReplyMode;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Transaction;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The replies of one pipeline in the order in which they go out: those of earlier turns that still wait, and then those
 * of this turn. {@code CLIENT REPLY} may drop them, their errors are counted, and reads that no replica has confirmed
 * are repeated. Confined to the event loop; a worker that runs a job has the writer meanwhile.
 */
public final class ClientReplies implements HeldReply.Owner {

    /** So many turns may wait for other nodes before the client is no longer read. */
    private static final int MANY = 128;

    /** Larger memory for the requests of a turn's reads is given up. */
    private static final int SPARE_BYTES_MAX = 16 << 10;

    private final Delegates delegates;
    private final @Nullable Session session;
    private final ClientState client;
    private final ReplyWriter writer;
    private final Runnable changed;
    private final ArrayDeque<HeldReply> held = new ArrayDeque<>(0);
    private long heldBytes;
    private Showings showings;

    // Of this turn.
    /** How many replies the writer has. */
    private int count;

    private @Nullable Gaps gaps;
    private @Nullable ShownReads shown;
    private @Nullable ShownReads spare;

    /** @param changed is run when a held reply may have become ready */
    ClientReplies(
            Delegates delegates, @Nullable Session session, ClientState client, ReplyWriter writer, Runnable changed) {
        this.delegates = delegates;
        this.session = session;
        this.client = client;
        this.writer = writer;
        this.changed = changed;
        showings = session == null ? Showings.NONE : Showings.ALL;
    }

    /** Says how often a read may be answered from this node's data in vain, before it goes to a quorum. */
    public void showsReads(Showings times) {
        showings = times;
    }

    // ---- this turn

    /** Answers bytes that are no request, even if the client has switched replies off. */
    public void refuseInput(String error) {
        writeError(error, Access.NONE);
        count += 1;
    }

    /** Answers a request that was too large to be kept, or is redirected. */
    public void refuseRequest(String error) {
        Transaction transaction = session == null ? null : session.transaction();
        if (transaction != null) {
            transaction.fail();
        }
        int mark = writer.mark();
        writeError(error, Access.NONE);
        countReply(mark);
    }

    void countReply(int mark) {
        if (isReplySent()) {
            count += 1;
        } else {
            writer.rollback(mark);
        }
    }

    /** Asked once for each job. */
    private boolean isReplySent() {
        return session == null || session.replyMode() == ReplyMode.ON || session.skipReply();
    }

    /** The head has been answered by pushed messages, and has written no reply. */
    public void answeredByPush() {
        count += session != null && session.replyMode() == ReplyMode.ON ? -1 : 0;
    }

    void writeError(String error, Access access) {
        writer.error(error);
        heldReplaced(access, Job.errorReply(error), 0);
    }

    /** Keeps the next place for a job that leaves its pipeline. */
    void addGap(Job job) {
        addGap(job, isReplySent());
    }

    /** The same for the first try of a head that may have to wait. The gap stays empty if the try finds nothing. */
    void addGapOfTry(Job tried) {
        addGap(tried, isHeard());
    }

    /** The head's reply is in the gap of its first try. */
    void answeredByTry() {
        boolean ignored = isReplySent();
    }

    private void addGap(Job job, boolean isSent) {
        if (gaps == null) {
            gaps = new Gaps();
        }
        gaps.add(job, count, writer.size(), isSent);
    }

    private boolean isHeard() {
        return session == null || session.replyMode() == ReplyMode.ON;
    }

    /** Tells a job's place, and whether it may be answered from this node's data before other replicas confirm them. */
    void place(Job job) {
        boolean isHeard = isHeard();
        boolean mayShow =
                isHeard && showings.areLeft() && (shown == null || shown.takes(job.caller(), client.readLevel()));
        client.reply.moveTo(isHeard ? count : -1, mayShow);
    }

    /** Keeps a read whose reply comes next, so that it can run again if other replicas do not confirm it. */
    void keepIfShown(Job read, int shownBefore) {
        if (client.pending.shownInTurn() <= shownBefore) {
            return;
        }
        if (shown == null) {
            shown = spare == null ? new ShownReads() : spare;
            spare = null;
            shown.begin(read.caller(), client.readLevel(), showings);
        }
        shown.add(read, count);
    }

    /** Each reply of this turn becomes the error. */
    void refuseTurn(String error) {
        writer.rollback(0);
        for (int i = 0; i < count; i++) {
            writeError(error, Access.WRITE);
        }
        if (gaps != null) {
            gaps.moved();
        }
    }

    /** Returns what can be sent at once; null if there is nothing, or if it has to wait. */
    @Nullable
    ByteBuf endTurn(@Nullable HeldTurn turn, ByteBufAllocator allocator) {
        int replyCount = count;
        Gaps ofTurn = gaps;
        count = 0;
        gaps = null;
        // Without replies, nobody is told of these writes.
        WriteGroup writes = client.pending.takeGroup();
        boolean isShortWait = (writes != null || shown != null || ofTurn != null)
                && writer.size() > 0
                && writer.size() <= HeldBuffers.SHORT_BYTES_MAX;
        ByteBuf out = isShortWait ? Unpooled.wrappedBuffer(writer.takeBytes()) : writer.drain(allocator);
        if (out == null) {
            if (ofTurn != null) {
                hold(new HeldReply(this, Unpooled.EMPTY_BUFFER, 0, null, null, ofTurn), null);
            }
            return null;
        }
        ShownReads reads = takeShown();
        if (turn == null && writes == null && reads == null && ofTurn == null && held.isEmpty()) {
            return out;
        }
        hold(new HeldReply(this, out, replyCount, writes, reads, ofTurn), turn);
        return null;
    }

    private @Nullable ShownReads takeShown() {
        ReadGroup group = client.pending.takeReads();
        ShownReads reads = shown;
        shown = null;
        if (group == null || reads == null) {
            return null;
        }
        reads.group(group);
        return reads;
    }

    boolean hasGapsInTurn() {
        return gaps != null;
    }

    // ---- earlier turns

    /** Puts pushed messages behind all replies that are held. */
    public void hold(ByteBuf pushed, @Nullable HeldTurn turn) {
        hold(new HeldReply(this, pushed, 0, null, null, null), turn);
    }

    /** Keeps all later replies from going out, until the result is told. */
    HeldTurn.Waiter closeGate() {
        HeldReply gate = new HeldReply(this, Unpooled.EMPTY_BUFFER, 0, null, null, null);
        gate.hold();
        hold(gate, null);
        return gate;
    }

    private void hold(HeldReply replies, @Nullable HeldTurn turn) {
        held.add(replies);
        heldBytes += replies.bytes();
        if (turn != null) {
            replies.hold();
            turn.add(replies);
        }
        if (replies.isDue()) {
            heldChanged();
        }
    }

    /** A job that has left has got its reply. */
    void gapFilled(Job job) {
        heldBytes += job.replySize();
    }

    /** Takes what has to go first, if it can go. */
    @Nullable
    ByteBuf takeReady(ByteBufAllocator allocator) {
        HeldReply first = held.peek();
        if (first == null) {
            return null;
        }
        if (!first.isReady()) {
            maybeRepeatReads(first);
            return null;
        }
        heldBytes -= first.gapBytes();
        ByteBuf out = first.take(allocator);
        if (first.isGone()) {
            held.remove();
            heldBytes -= first.bytes();
            ShownReads told = first.shown();
            spare = told != null && told.bytes() <= SPARE_BYTES_MAX ? told : spare;
        }
        return out;
    }

    boolean holdsNothing() {
        return held.isEmpty();
    }

    public boolean holdsMany() {
        return held.size() > MANY;
    }

    public long heldBytes() {
        return heldBytes;
    }

    long spareBytes() {
        return writer.uncountedBytes();
    }

    void trim() {
        writer.trim();
        spare = null;
    }

    /** Nobody is there to be sent them. */
    void drop() {
        held.forEach(HeldReply::drop);
        held.clear();
        heldBytes = 0;
        gaps = null;
    }

    /** Has the reads that other replicas did not confirm run again. */
    private void maybeRepeatReads(HeldReply first) {
        ShownReads reads = first.toRepeat();
        if (reads == null) {
            return;
        }
        client.pending.repeats(reads.group());
        int[] replyIndexes = reads.group().doubtfulReplies().stream().toArray();
        delegates.repeat(reads, repeated -> {
            // What was shown of these keys meanwhile may be older than what they are now known to be.
            client.pending.repeats(reads.group());
            first.repeated(replyIndexes, repeated);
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
