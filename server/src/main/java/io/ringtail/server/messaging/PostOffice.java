package io.ringtail.server.messaging;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.server.command.Message;
import io.ringtail.server.loop.EventLoopLoop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One event loop's part in publishing: passes messages to its own subscribers, to the other loops and to other nodes.
 * Confined to the loop, except {@link #publish}.
 *
 * <p>Invariant: the messages of one loop leave it in the order of their commits. Each waits until the writes of its
 * command have their quorums, so a subscriber that reads a key finds what it was told of.
 */
public final class PostOffice {
    /** Bytes of a node's messages that wait for a quorum or for a loop. Beyond the first bound publishers wait. */
    private static final long CONGESTED_BYTES = 4 << 20;

    private static final long BACKLOG_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;
    private static final int TICK_MILLIS = 100;

    private record Committed(List<Message> messages, long bytes, @Nullable WriteGroup writes) {}

    final Subscribers subscribers = new Subscribers();

    private final Messaging messaging;
    private final int index;
    private final EventLoop loop;
    private final Runnable beginTurn;
    private final @Nullable DataLoop links;
    private final ArrayDeque<Committed> awaitingQuorum = new ArrayDeque<>();
    private final Map<Long, Mailbag> bags = new HashMap<>();
    private long published;
    private boolean hasMail;

    PostOffice(Messaging messaging, int index, EventLoop loop, Runnable beginTurn, @Nullable DataLoop links) {
        this.messaging = messaging;
        this.index = index;
        this.loop = loop;
        this.beginTurn = beginTurn;
        this.links = links;
        if (links != null) {
            links.serve(MessageType.PUBLISH, this::received);
            links.whenLinkChanges(memberId -> {
                bag(links, memberId).linkChanged();
                EventLoopLoop.execute(loop, beginTurn);
            });
            links.loop().schedule(() -> tick(links), TICK_MILLIS);
        }
    }

    /** See {@link Session#loopIndex}. */
    public int index() {
        return index;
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

    /** @param writes of the messages' command; null off the loop */
    void publish(List<Message> messages, @Nullable WriteGroup writes) {
        boolean isHere = loop.inEventLoop();
        if (isHere && awaitingQuorum.isEmpty() && (writes == null || writes.isDone())) {
            messages.forEach(this::route);
            return;
        }
        Committed committed = new Committed(messages, messages.stream().mapToLong(Message::heapBytes).sum(), writes);
        if (!admits(committed.bytes, messages.size())) {
            return;
        }
        if (isHere) {
            enqueue(committed);
        } else {
            EventLoopLoop.execute(loop, () -> enqueue(committed));
        }
    }

    private boolean admits(long bytes, int count) {
        if (messaging.backlogBytes.get() > BACKLOG_BYTES_MAX) {
            messaging.dropped.add(count);
            return false;
        }
        messaging.backlogBytes.addAndGet(bytes);
        return true;
    }

    private void enqueue(Committed committed) {
        awaitingQuorum.add(committed);
        if (awaitingQuorum.size() == 1) {
            routeSettled();
        }
    }

    private void routeSettled() {
        Committed first;
        while ((first = awaitingQuorum.peek()) != null) {
            if (first.writes != null && !first.writes.isDone()) {
                first.writes.whenDone(this::routeSettled);
                return;
            }
            awaitingQuorum.remove();
            messaging.backlogBytes.addAndGet(-first.bytes);
            first.messages.forEach(this::route);
        }
    }

    private void route(Message message) {
        List<Audience> reached = messaging.audiences.reached(message.topic());
        deliver(message, reached);
        sendAbroad(message, reached);
    }

    /** To the nodes that listen, and to those that have not said yet what they listen to. */
    void sendAbroad(Message message, List<Audience> reached) {
        if (links == null) {
            return;
        }
        published++;
        for (Audience audience : reached) {
            for (long memberId : audience.memberIds) {
                if (memberId != Audiences.HERE) {
                    bag(links, memberId).add(message, published);
                }
            }
        }
        for (Member member : links.node().ring().topology().members()) {
            if (member.id() != links.node().selfId() && !messaging.audiences.knownMembers().contains(member.id())) {
                bag(links, member.id()).add(message, published);
            }
        }
        if (hasMail) {
            beginTurn.run();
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
            if (office == this) {
                subscribers.deliver(message, reached);
            } else if (!office.subscribers.isEmpty() && admits(message.heapBytes(), 1)) {
                EventLoopLoop.execute(office.loop, () -> {
                    messaging.backlogBytes.addAndGet(-message.heapBytes());
                    office.subscribers.deliver(message, reached);
                });
            }
        }
    }

    private void received(ReplyPath from, long id, MessageReader in) {
        if ((in.readByte() & Mailbag.AFTER_LOSS) != 0) {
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
        if (id != 0) {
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
        if (hasMail) {
            hasMail = false;
            bags.values().forEach(Mailbag::send);
        }
    }

    private void tick(DataLoop over) {
        over.loop().schedule(() -> tick(over), TICK_MILLIS);
        bags.values().forEach(Mailbag::send);
        Topology topology = over.node().ring().topology();
        bags.entrySet().removeIf(bag -> bag.getValue().isIdle() && topology.indexOf(bag.getKey()) < 0);
    }
}
