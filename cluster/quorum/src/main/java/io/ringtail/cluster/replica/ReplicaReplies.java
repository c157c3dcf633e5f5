package io.ringtail.cluster.replica;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The answers of a {@link Replica}. What a turn's requests wrote is handed to the commit log in one piece. The answers
 * go only then, and when the log is as durable as its policy asks for. With {@code appendfsync always} reads wait with
 * them: nobody is shown what may yet be lost in a power cut. Confined to the loop.
 */
public final class ReplicaReplies {
    private static final int SPARES_MAX = 64;
    private static final int LARGE_SPARES_MAX = 2;
    private static final int SMALL_REPLY_BYTES = 16 << 10;

    /** Where the answer to a WRITE counts its refused entries: behind the status. */
    private static final int REFUSED_COUNT_OFFSET = Calls.HEADER_SIZE + 1;

    /** An answer on its way, once the turn that it belongs to is durable. */
    static final class Reply {
        final MessageWriter message = new MessageWriter();
        ReplyPath path;
        long id;
        MessageType type = MessageType.READ_REPLY;
        long position;
        /** Whether it says of a record that this node keeps a hint for another. */
        boolean standsIn;
        /** That the log of the hints must be durable up to. */
        long hintPosition;
        /** What it is counted for as part of what clients may take: it brings a large value. */
        long countedBytes;

        private int refusedCount;

        Reply(ReplyPath path) {
            this.path = path;
        }

        /** Adds an entry that is refused to the answer to a WRITE, with the version that hides the entry. */
        void refuseEntry(int index, long hlc, long actor) {
            message.writeVarint(index).writeLong(hlc).writeLong(actor);
            message.setInt(REFUSED_COUNT_OFFSET, ++refusedCount);
        }

        boolean isOfRead() {
            return type != MessageType.WRITE_REPLY && type != MessageType.CLEAR_REPLY;
        }
    }

    private final ReplicaContext node;
    private final Runnable beginTurn;
    private final List<Reply> replies = new ArrayList<>();
    private final ArrayDeque<Reply> held = new ArrayDeque<>();
    private final ArrayDeque<Reply> spare = new ArrayDeque<>();
    private long durablePosition;
    private long durableHintPosition;
    /** What came of handing this turn's hints to their log. */
    private long turnHintPosition;

    private @Nullable String turnHintFailure;

    ReplicaReplies(ReplicaContext node, Runnable beginTurn) {
        this.node = node;
        this.beginTurn = beginTurn;
    }

    Reply begin(ReplyPath from, MessageType type, long id) {
        Reply reply = spare.poll();
        if (reply == null) {
            reply = new Reply(from);
        }
        reply.path = from;
        reply.id = id;
        reply.type = type;
        reply.position = 0;
        reply.standsIn = false;
        reply.hintPosition = 0;
        reply.refusedCount = 0;
        Calls.beginReply(reply.message, type, id);
        return reply;
    }

    void atTurnEnd(Reply reply) {
        beginTurn.run();
        replies.add(reply);
    }

    /** Why a request is refused as a whole; null when it is not. */
    @Nullable
    ReplyStatus refusal(ReplyPath from, long epoch, long hlc) {
        ReplyStatus refusal = refusalOfEpoch(node.ringView(), from, epoch);
        return refusal == null && node.clock().isTooFarAhead(hlc) ? ReplyStatus.CLOCK : refusal;
    }

    /** Why a request that was planned on the ring of {@code epoch} is refused; null when it is not. */
    public static @Nullable ReplyStatus refusalOfEpoch(RingView ringView, ReplyPath from, long epoch) {
        // Frozen before the ring is read: so no epoch can come about unseen in between.
        boolean frozen = ringView.isFrozen();
        long own = ringView.ring().epoch();
        if (epoch < own) {
            return ReplyStatus.STALE_EPOCH;
        }
        if (epoch > own) {
            ringView.heardOfEpoch(from.memberId(), epoch);
            return ReplyStatus.BEHIND;
        }
        return frozen ? ReplyStatus.FROZEN : null;
    }

    void refuse(ReplyPath from, MessageType type, long id, ReplyStatus status, String why) {
        refuse(begin(from, type, id), new Refusal(status, why));
    }

    /** Makes a refusal of an answer that has been begun. */
    void refuse(Reply reply, Refusal refusal) {
        reply.standsIn = false;
        writeRefusal(reply, refusal);
        atTurnEnd(reply);
    }

    /** Completes an answer on a thread that may wait. The work returns null, or why the request is refused. */
    void completeWaiting(Reply reply, Supplier<@Nullable Refusal> work) {
        boolean isTaken = node.loop().offload(work, refusal -> {
            if (refusal == null) {
                atTurnEnd(reply);
            } else {
                refuse(reply, refusal);
            }
        });
        if (!isTaken) {
            uncount(reply);
            refuse(reply, new Refusal(ReplyStatus.REFUSED, "too many requests wait for the disk"));
        }
    }

    private void writeRefusal(Reply reply, Refusal refusal) {
        refusal.write(
                Calls.beginReply(reply.message, reply.type, reply.id),
                node.ringView().ring().epoch());
    }

    private void uncount(Reply reply) {
        node.memory().add(-reply.countedBytes);
        reply.countedBytes = 0;
    }

    // ---- the turn

    /** Whether an answer of this turn counts on hints that were left in it. */
    public boolean awaitsHints() {
        for (int i = 0; i < replies.size(); i++) {
            if (replies.get(i).standsIn) {
                return true;
            }
        }
        return false;
    }

    /**
     * The log of the hints was given what the turn left. Called before {@link #endTurn}.
     *
     * @param position that must be durable before an answer that counts on them may go, 0 when it may as it is
     * @param failure why the log did not take them; null when it did
     */
    public void hintsLogged(long position, @Nullable String failure) {
        turnHintPosition = position;
        turnHintFailure = failure;
    }

    /**
     * Sends the turn's answers, or keeps them until the log is durable up to {@code position} (0: as it is).
     *
     * @param failure why the log did not take what the turn wrote; null when it did
     */
    public void endTurn(long position, @Nullable String failure) {
        node.data().release();
        if (replies.isEmpty()) {
            return;
        }
        for (int i = 0; i < replies.size(); i++) {
            Reply reply = replies.get(i);
            if (failure != null && node.data().readsAwaitSync()) {
                // A read may have seen what the log has not taken.
                writeRefusal(reply, new Refusal(ReplyStatus.REFUSED, failure));
            } else if (failure != null) {
                takeBack(reply, failure);
            } else if (reply.standsIn && turnHintFailure != null) {
                takeBack(reply, turnHintFailure);
            } else if (reply.standsIn) {
                reply.hintPosition = turnHintPosition;
            }
            reply.position = position;
            if ((held.isEmpty() && isDurable(reply))
                    || (reply.isOfRead() && !node.data().readsAwaitSync())) {
                send(reply);
            } else {
                held.add(reply);
            }
        }
        replies.clear();
    }

    private boolean isDurable(Reply reply) {
        return reply.position <= durablePosition && reply.hintPosition <= durableHintPosition;
    }

    /** The log is durable up to {@code position}. Called on the loop. */
    public void durable(long position) {
        durablePosition = Math.max(durablePosition, position);
        sendDurable();
    }

    /** The log of the hints is. */
    public void hintsDurable(long position) {
        durableHintPosition = Math.max(durableHintPosition, position);
        sendDurable();
    }

    private void sendDurable() {
        Reply reply;
        while ((reply = held.peek()) != null && isDurable(reply)) {
            held.poll();
            send(reply);
        }
    }

    /** The log of the hints will not become durable any more: what counts on hints is not acknowledged. */
    public void hintsDurableNoMore(String failure) {
        for (Reply reply : held) {
            if (reply.hintPosition > durableHintPosition) {
                takeBack(reply, failure);
                reply.hintPosition = 0;
            }
        }
        sendDurable();
    }

    /** The log will not become durable any more: writes that wait for it are not acknowledged. */
    public void durableNoMore(String failure) {
        Reply reply;
        while ((reply = held.poll()) != null) {
            takeBack(reply, failure);
            send(reply);
        }
    }

    /** The log did not take what was written: it is not acknowledged. */
    private void takeBack(Reply reply, String failure) {
        if (!reply.isOfRead()) {
            writeRefusal(reply, new Refusal(ReplyStatus.REFUSED, failure));
        }
    }

    private void send(Reply reply) {
        long millis = reply.type == MessageType.WRITE_REPLY ? node.data().throttleMillis() : 0;
        if (millis == 0) {
            sendNow(reply);
            return;
        }
        Runnable later = () -> {
            beginTurn.run();
            sendNow(reply);
        };
        node.loop().schedule(later, millis);
    }

    private void sendNow(Reply reply) {
        reply.path.send(reply.message.bytes(), 0, reply.message.size());
        reply.message.sent();
        uncount(reply);
        // Each spare keeps its buffer, so only the first few may be large.
        if (spare.size() < (reply.message.bytes().length > SMALL_REPLY_BYTES ? LARGE_SPARES_MAX : SPARES_MAX)) {
            spare.add(reply);
        }
    }

    /** Answers that wait for the disk. */
    public int heldCount() {
        return held.size();
    }
}
