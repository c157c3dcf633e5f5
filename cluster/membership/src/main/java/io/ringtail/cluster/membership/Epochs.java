package io.ringtail.cluster.membership;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.register.Ballot;
import io.ringtail.cluster.register.TopologyAcceptor;
import io.ringtail.cluster.register.Vote;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingAhead;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The topology in force at a node. It votes on the next one, learns what was decided, publishes the ring, and tells
 * members that are behind. Confined to the control loop, except as {@link Membership} says of the methods that it passes
 * on.
 */
final class Epochs {
    private static final int EXCHANGE_MILLIS = 2_000;

    private final MembershipSettings settings;
    private final Surroundings surroundings;
    private final MembershipListener listener;
    private final Runnable published;
    private final long self;
    private final MessageWriter writer = new MessageWriter();
    private final EpochExchange exchange;
    private final List<Consumer<Ring>> ringListeners = new CopyOnWriteArrayList<>();
    private Consumer<Ring> beforeRing = unused -> {};

    private volatile @Nullable TopologyAcceptor acceptor;
    private volatile @Nullable Ring ring;
    private final RingAhead ahead;
    /** The last that listeners were told of. */
    private @Nullable Ring toldRing;

    /** The last one that is on the disk, so that a restart watches no fewer prefixes. Null before the first. */
    private @Nullable ReaderCatalog catalog;

    private Consumer<ReaderCatalog> catalogListener = unused -> {};

    private boolean isStopped;
    private long exchangeAtNanos;

    Epochs(MembershipSettings settings, Surroundings surroundings, MembershipListener listener, Runnable published) {
        this.settings = settings;
        this.surroundings = surroundings;
        this.listener = listener;
        this.published = published;
        self = settings.self().id();
        ahead = new RingAhead(settings.flaws());
        this.exchange = new EpochExchange(surroundings, listener, this::learn);
    }

    /** Null until this node is a member. */
    @Nullable
    TopologyAcceptor acceptor() {
        return acceptor;
    }

    @Nullable
    Ring ring() {
        return ring;
    }

    boolean isStopped() {
        return isStopped;
    }

    void stop() {
        isStopped = true;
    }

    void enter(TopologyAcceptor as) {
        acceptor = as;
        listener.joined(as.decided());
        publish(as.decided());
    }

    /** Prepares the ring of a topology that may be decided. */
    void proposed(Topology topology) {
        ahead.prepare(topology);
    }

    /** The acceptor knows the topology already; nobody else does. */
    void decidedHere(Topology topology) {
        keepIfFirstOfOthers();
        // Requests between members in different epochs wait, so all are told at once. That comes before the new ring,
        // which ends the links to those who are no members any more.
        spread(topology);
        surroundings.calls().flush();
        publish(topology);
    }

    /** Handles a DECIDED. */
    void request(TopologyAcceptor current, ReplyPath from, long id, MessageReader body) {
        exchange.request(current, from, id, body);
    }

    void linkUp(long memberId) {
        TopologyAcceptor current = acceptor;
        if (current != null && !isStopped && current.decided().indexOf(memberId) >= 0) {
            exchange.tell(current, memberId, false);
        }
    }

    void start(long nowNanos) {
        exchangeAtNanos = nowNanos;
    }

    /** What the disk has refused may go by now. That is not tried at each tick, because each failure is told. */
    void maybeKeep(long nowNanos) {
        if (nowNanos - exchangeAtNanos >= 0) {
            keep();
        }
    }

    boolean isFrozen() {
        TopologyAcceptor current = acceptor;
        if (current == null) {
            return false;
        }
        if (current.isFrozen()) {
            return true;
        }
        // In this order: a thaw is seen only together with the epoch that brought it.
        Ring inForce = ring;
        return inForce == null || inForce.epoch() < current.decidedEpoch();
    }

    void beforeRingChanges(Consumer<Ring> consumer) {
        beforeRing = consumer;
    }

    void whenRingChanged(Consumer<Ring> consumer) {
        ringListeners.add(consumer);
    }

    void whenCatalogChanged(Consumer<ReaderCatalog> consumer) {
        catalogListener = consumer;
    }

    void heardOfEpoch(long memberId, long epoch) {
        TopologyAcceptor current = acceptor;
        if (current != null
                && !isStopped
                && memberId != self
                && epoch != current.decided().epoch()) {
            exchange.tell(current, memberId, epoch < current.decided().epoch());
        }
    }

    /** Sends the topology in force to a member that is known to lack it. */
    void update(long memberId) {
        TopologyAcceptor current = acceptor;
        if (current != null && !isStopped) {
            exchange.tell(current, memberId, true);
        }
    }

    void vote(ReplyPath from, MessageType type, MessageReader body) {
        TopologyAcceptor current = acceptor;
        if (current == null || isStopped) {
            return;
        }
        long id = body.readLong();
        try {
            Vote vote = vote(current, type, body);
            if (vote.accepted() != null) {
                // Before the answer: with it this may be decided.
                ahead.prepare(vote.accepted());
            }
            Calls.beginReply(
                    writer, type == MessageType.PREPARE ? MessageType.PREPARE_REPLY : MessageType.ACCEPT_REPLY, id);
            vote.write(writer);
            from.send(writer.bytes(), 0, writer.size());
            if (vote.status() == Vote.Status.OLDER) {
                exchange.tell(current, from.memberId(), false);
            }
        } catch (IOException e) {
            listener.topologyFileFailed(e);
        }
    }

    /** Reads a prepare or an accept, whose type and id have been read, and votes on it. */
    private static Vote vote(TopologyAcceptor acceptor, MessageType type, MessageReader body) throws IOException {
        long clusterId = body.readLong();
        long revision = body.readLong();
        Ballot ballot = Ballot.read(body);
        if (type == MessageType.PREPARE) {
            boolean freeze = body.readBoolean();
            body.finish();
            return acceptor.prepare(clusterId, revision, ballot, freeze);
        }
        Topology value = TopologyCodec.read(body);
        body.finish();
        return acceptor.accept(clusterId, revision, ballot, value);
    }

    void learn(Topology topology) {
        TopologyAcceptor current = acceptor;
        if (current == null || isStopped) {
            return;
        }
        if (settings.flaws().contains(Flaw.LOST_MEMBER_SERVES)
                && topology.shutsOut(self)
                && !current.decided().transition().isLeaving(self)) {
            return;
        }
        if (current.learn(topology)) {
            publish(topology);
        }
    }

    /**
     * Goes by a topology: serves by it at once, so that no request waits for the disk, and begins what it asks for when
     * the disk has it.
     */
    void publish(Topology topology) {
        Ring before = ring;
        if (before != null && before.epoch() >= topology.epoch()) {
            // Only the catalog may be new.
            keep();
            return;
        }
        Ring now = ahead.of(topology);
        beforeRing.accept(now);
        ring = now;
        List<Long> lost = topology.transition().lostIds();
        // At the address of the member that this node replaces, it would reach itself.
        surroundings
                .links()
                .members(topology.members().stream()
                        .filter(member -> member.id() != self && !member.isNamesakeOf(settings.self()))
                        .filter(member -> !lost.contains(self) && !lost.contains(member.id()))
                        .toList());
        listener.epochBegan(now.topology());
        published.run();
        if (topology.shutsOut(self)) {
            listener.forgotten(topology);
        }
        keep();
    }

    /**
     * Keeps the topology in force, and then tells of its ring: who is handed data relies on it that this node,
     * restarted, takes no writes by the ring before.
     */
    private void keep() {
        Ring now = ring;
        TopologyAcceptor current = acceptor;
        if (now == null || current == null || now.epoch() < current.decidedEpoch()) {
            return;
        }
        ReaderCatalog decided = current.decided().catalog();
        if ((now == toldRing && decided.equals(catalog)) || !tryKeep()) {
            return;
        }
        if (now != toldRing) {
            toldRing = now;
            ringListeners.forEach(consumer -> consumer.accept(now));
        }
        if (!decided.equals(catalog)) {
            catalog = decided;
            catalogListener.accept(decided);
        }
    }

    private boolean tryKeep() {
        try {
            Objects.requireNonNull(acceptor, "a ring without an acceptor").keep();
            return true;
        } catch (IOException e) {
            listener.topologyFileFailed(e);
            return false;
        }
    }

    /**
     * The founder of a cluster must remember on disk whom it has let in, or it would take itself for alone after a
     * restart. Any other member learns of the topology from a majority.
     */
    private void keepIfFirstOfOthers() {
        Ring before = ring;
        if (before != null && before.hasOnly(self)) {
            boolean ignored = tryKeep();
        }
    }

    private void spread(Topology topology) {
        TopologyAcceptor current = acceptor;
        if (current == null) {
            return;
        }
        Ring before = ring;
        TreeSet<Long> told = new TreeSet<>();
        topology.members().forEach(member -> told.add(member.id()));
        if (before != null) {
            before.topology().members().forEach(member -> told.add(member.id()));
        }
        told.remove(self);
        for (long memberId : told) {
            exchange.tell(current, memberId, true);
        }
    }

    void exchangeWithSomebody(TopologyAcceptor current, long now) {
        List<Member> members = current.decided().members();
        if (now - exchangeAtNanos >= 0 && members.size() > 1) {
            exchangeAtNanos = now + surroundings.nanosAndAsManyAtRandom(EXCHANGE_MILLIS);
            Member other = members.get(surroundings.random().nextInt(members.size()));
            if (other.id() != self) {
                exchange.tell(current, other.id(), false);
            }
        }
    }
}
