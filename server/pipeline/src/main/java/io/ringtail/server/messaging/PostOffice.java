package io.ringtail.server.messaging;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.server.command.Message;
import io.ringtail.server.loop.EventLoopLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One event loop's part in publishing: passes messages to its own subscribers, to the other loops and to other nodes.
 * Confined to the loop, except {@link #publish}.
 *
 * <p>Invariant: when {@link #publish} returns, a message is ahead of all later ones at this node's subscribers. The
 * same holds at another node when that has answered.
 */
public final class PostOffice {
    /** Bytes of a node's messages that wait for a quorum or for a loop. Beyond the first bound publishers wait. */
    private static final long CONGESTED_BYTES = 4 << 20;

    private static final long BACKLOG_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;
    private static final int TICK_MILLIS = 100;

    public final Inbox inbox;
    final Subscribers subscribers = new Subscribers();

    private final Messaging messaging;
    private final int index;
    private final EventLoop loop;
    private final Runnable beginTurn;
    private final @Nullable DataLoop links;
    private final Map<Long, Mailbag> bags = new HashMap<>();
    private long published;
    private boolean hasMail;

    PostOffice(Messaging messaging, int index, EventLoop loop, Runnable beginTurn, @Nullable DataLoop links) {
        this.messaging = messaging;
        this.index = index;
        this.loop = loop;
        this.beginTurn = beginTurn;
        this.links = links;
        inbox = new Inbox(loop);
        if (links != null) {
            links.serve(MessageType.PUBLISH, this::received);
            links.whenLinkChanges(memberId -> {
                bag(links, memberId).linkChanged();
                EventLoopLoop.execute(loop, beginTurn);
            });
            links.loop().scheduleTick(() -> tick(links), TICK_MILLIS);
        }
    }

    /** See {@link Session#loopIndex}. */
    public int index() {
        return index;
    }

    /** From any thread. */
    void execute(Runnable task) {
        EventLoopLoop.execute(loop, task);
    }

    /** Has a turn end soon. From any thread. */
    void wake() {
        if (loop.inEventLoop()) {
            beginTurn.run();
        } else {
            EventLoopLoop.execute(loop, beginTurn);
        }
    }

    boolean isCongested() {
        for (Mailbag bag : bags.values()) {
            if (bag.isBehind()) {
                return true;
            }
        }
        return messaging.backlogBytes.get() > CONGESTED_BYTES;
    }

    /** @param group waits until the nodes of the subscribers have the messages; null off the loop */
    void publish(List<Message> messages, @Nullable WriteGroup group) {
        boolean isHere = loop.inEventLoop();
        for (Message message : messages) {
            List<Audience> reached = messaging.audiences.reached(message.topic());
            deliver(message, reached);
            if (isHere) {
                sendAbroad(message, reached, group);
            } else if (links != null && admits(message.heapBytes(), 1)) {
                execute(() -> {
                    messaging.backlogBytes.addAndGet(-message.heapBytes());
                    sendAbroad(message, reached, null);
                });
            }
        }
    }

    /** Counts messages as backlog, or as dropped if there is too much of it. The caller takes the bytes off again. */
    boolean admits(long bytes, int count) {
        if (messaging.backlogBytes.get() > BACKLOG_BYTES_MAX) {
            messaging.dropped.add(count);
            return false;
        }
        messaging.backlogBytes.addAndGet(bytes);
        return true;
    }

    /** To the nodes that listen, and to those that have not said yet what they listen to. */
    void sendAbroad(Message message, List<Audience> reached, @Nullable WriteGroup group) {
        if (links == null) {
            return;
        }
        published++;
        for (Audience audience : reached) {
            for (long memberId : audience.memberIds) {
                if (memberId != Audiences.HERE) {
                    bag(links, memberId).add(message, published, group);
                }
            }
        }
        for (Member member : links.node().ring().topology().members()) {
            if (member.id() != links.node().selfId() && !messaging.audiences.knownMembers().contains(member.id())) {
                bag(links, member.id()).add(message, published, null);
            }
        }
        if (hasMail) {
            beginTurn.run();
        }
    }

    /** Has a group wait until the events of expiries that a member has noticed so far have arrived. */
    void awaitExpiryEvents(long memberId, WriteGroup group) {
        DataLoop over = Objects.requireNonNull(links);
        group.began();
        if (memberId == over.node().selfId()) {
            messaging.expiries().whenDelivered(() -> execute(group::ended));
        } else {
            execute(() -> askAfterExpiries(over, memberId, group));
        }
    }

    private static void askAfterExpiries(DataLoop over, long memberId, WriteGroup group) {
        // The member has to get the writes first: a write over an expired key makes it notice the expiry.
        over.quorums().endTurn();
        MessageWriter out = Calls.begin(new MessageWriter(), MessageType.PUBLISH).writeByte(Mailbag.AFTER_EXPIRIES);
        boolean isAsked = over.reaches(memberId)
                && over.calls().version(memberId) >= ProtocolVersion.MESSAGES
                && over.calls()
                        .ask(memberId, out, Mailbag.patienceMillis(over), _ -> group.ended(), _ -> group.ended());
        if (!isAsked) {
            group.ended();
        }
    }

    private Mailbag bag(DataLoop over, long memberId) {
        hasMail = true;
        return bags.computeIfAbsent(memberId, id -> new Mailbag(over, id, messaging.dropped));
    }

    private void deliver(Message message, List<Audience> reached) {
        if (reached.isEmpty()) {
            return;
        }
        for (PostOffice office : messaging.offices) {
            if (office.loop.inEventLoop()) {
                office.inbox.drain();
                office.subscribers.deliver(message, reached);
            } else if (!office.subscribers.isEmpty() && admits(message.heapBytes(), 1)) {
                office.inbox.add(() -> {
                    messaging.backlogBytes.addAndGet(-message.heapBytes());
                    office.subscribers.deliver(message, reached);
                });
            }
        }
    }

    private void received(ReplyPath from, long id, MessageReader in) {
        int flags = in.readByte();
        if ((flags & Mailbag.AFTER_LOSS) != 0) {
            messaging.tracking().invalidateAll();
        }
        while (in.remaining() > 0) {
            Message message = new Message(Audiences.readTopic(in), in.readBytes(in.remaining()));
            messaging.received.increment();
            switch (message.topic().kind()) {
                case CHANNEL, SHARD_CHANNEL -> deliver(message, messaging.audiences.reached(message.topic()));
                case KEY_PREFIX -> messaging.changes().received(message);
                case PATTERN, EVENT_FLAGS -> throw new MalformedMessageException("a message without a channel");
            }
        }
        if (id != 0 && (flags & Mailbag.AFTER_EXPIRIES) != 0) {
            Objects.requireNonNull(links).afterEarlierProposals(
                    () -> messaging.expiries().whenDelivered(() -> execute(() -> acknowledge(from, id))));
        } else if (id != 0) {
            messaging.tracking().flush();
            acknowledge(from, id);
        }
    }

    /** The sender waits for this, and so for this node's other loops. */
    private void acknowledge(ReplyPath to, long id) {
        if (links != null && messaging.backlogBytes.get() > CONGESTED_BYTES) {
            links.loop().schedule(() -> acknowledge(to, id), 1);
        } else {
            Calls.answer(to, MessageType.PUBLISH_REPLY, id);
        }
    }

    /** Called before the turn's requests go to other nodes, and its replies to clients. */
    public void endTurn() {
        messaging.endTurn(this);
        while (hasMail) {
            hasMail = false;
            sendAll();
        }
    }

    /** A client that stops waiting may publish, and so add mail or a bag. */
    private void sendAll() {
        List.copyOf(bags.values()).forEach(Mailbag::send);
    }

    private void tick(DataLoop over) {
        over.loop().scheduleTick(() -> tick(over), TICK_MILLIS);
        sendAll();
        Topology topology = over.node().ring().topology();
        bags.entrySet().removeIf(bag -> bag.getValue().isIdle() && topology.indexOf(bag.getKey()) < 0);
    }
}
