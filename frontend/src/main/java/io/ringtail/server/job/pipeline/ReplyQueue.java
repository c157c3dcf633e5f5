package io.ringtail.server.job.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.Job;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The replies of one pipeline in the order in which they go out: those of earlier turns that still wait, and then those
 * of this turn. Confined to the event loop; a worker that runs a job has the writer meanwhile.
 */
final class ReplyQueue {

    /** So many turns may wait for other nodes before the client is no longer read. */
    private static final int MANY = 128;

    /** Larger memory for the requests of a turn's reads is given up. */
    private static final int SPARE_BYTES_MAX = 16 << 10;

    final ReplyWriter writer;

    private final HeldReply.Owner owner;
    private final ClientState client;
    private final ArrayDeque<HeldReply> held = new ArrayDeque<>(0);
    private long heldBytes;
    private int showings;

    // Of this turn.
    private int count;
    private @Nullable Gaps gaps;
    private @Nullable ShownReads shown;
    private @Nullable ShownReads spare;

    ReplyQueue(ReplyWriter writer, ClientState client, HeldReply.Owner owner) {
        this.writer = writer;
        this.client = client;
        this.owner = owner;
    }

    void showings(int times) {
        showings = times;
    }

    // ---- this turn

    /** How many replies the writer has. */
    int count() {
        return count;
    }

    void added(int replies) {
        count += replies;
    }

    /** Keeps the next place for a job that leaves its pipeline. */
    void addGap(Job job, boolean isSent) {
        if (gaps == null) {
            gaps = new Gaps();
        }
        gaps.add(job, count, writer.size(), isSent);
    }

    /** Whether a job may be answered from this node's data before other replicas have confirmed them. */
    boolean mayShow(Job job) {
        return showings > 0 && (shown == null || shown.takes(job.caller(), client.readLevel()));
    }

    /** Keeps a read whose reply comes next, so that it can run again if other replicas do not confirm it. */
    void showed(Job read) {
        if (shown == null) {
            shown = spare == null ? new ShownReads() : spare;
            spare = null;
            shown.begin(read.caller(), client.readLevel(), showings);
        }
        shown.add(read.request(), count);
    }

    /** Answers with an error in the place of each reply that the writer has. */
    void refuse(String error) {
        writer.rollback(0);
        for (int i = 0; i < count; i++) {
            writer.error(error);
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
        ByteBuf out = writer.drain(allocator);
        // Without replies, nobody is told of these writes.
        WriteGroup writes = client.pending.takeGroup();
        if (out == null) {
            if (ofTurn != null) {
                hold(new HeldReply(owner, Unpooled.EMPTY_BUFFER, 0, null, null, ofTurn), null);
            }
            return null;
        }
        ShownReads reads = takeShown();
        if (turn == null && writes == null && reads == null && ofTurn == null && held.isEmpty()) {
            return out;
        }
        hold(new HeldReply(owner, out, replyCount, writes, reads, ofTurn), turn);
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

    /** Puts bytes that are no replies behind all that is held. */
    void hold(ByteBuf pushed, @Nullable HeldTurn turn) {
        hold(new HeldReply(owner, pushed, 0, null, null, null), turn);
    }

    /** Keeps all later replies from going out, until the result is told. */
    HeldTurn.Waiter closeGate() {
        HeldReply gate = new HeldReply(owner, Unpooled.EMPTY_BUFFER, 0, null, null, null);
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
            owner.heldChanged();
        }
    }

    /** A job that has left has got its reply. */
    void gapFilled(Job job) {
        heldBytes += job.replySize();
    }

    /** The first of what is held; null if nothing is. */
    @Nullable
    HeldReply first() {
        return held.peek();
    }

    /** Takes what has to go first, if it can go. */
    @Nullable
    ByteBuf takeReady(ByteBufAllocator allocator) {
        HeldReply first = held.peek();
        if (first == null || !first.isReady()) {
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

    boolean holdsMany() {
        return held.size() > MANY;
    }

    long heldBytes() {
        return heldBytes;
    }

    /** Nobody is there to be sent them. */
    void drop() {
        held.forEach(HeldReply::drop);
        held.clear();
        heldBytes = 0;
        gaps = null;
    }
}
