package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.register.TopologyAcceptor;
import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.ReplyPath;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node's place in the cluster: it finds or creates the topology at start, lets others in, changes the topology when
 * asked to, and publishes the current ring.
 *
 * <p>{@link Joining} makes the node a member, {@link Epochs} has the topology in force, and {@link TopologyChanges}
 * proposes the next one. The owner passes on messages with {@link #request}, changes of links with {@link #linkUp} and
 * {@link #linkDown}, and epochs that it hears of with {@link #heardOfEpoch}.
 *
 * <p>Confined to the control loop, except {@link #ring}, {@link #isFrozen} and
 * {@link #whenRingChanged}, which are safe for concurrent use. Bounds: {@value PendingJoins#MAX_PENDING} nodes that
 * wait to be let in, {@value #MAX_CHANGES} changes.
 */
public final class Membership {
    /** Changes that wait. */
    public static final int MAX_CHANGES = 64;

    private static final long TICK_MILLIS = 250;
    private final Surroundings surroundings;
    private final long self;
    private final Epochs epochs;
    private final TopologyChanges changes;
    private final Joining joining;

    /** To be {@linkplain #start started}. */
    public Membership(
            MembershipSettings settings, Surroundings surroundings, TopologyFile file, MembershipListener listener) {
        this.surroundings = surroundings;
        self = settings.self().id();
        epochs = new Epochs(settings, surroundings, listener, this::ringPublished);
        changes = new TopologyChanges(settings, surroundings, listener, epochs, this::isJoining);
        joining = new Joining(settings, surroundings, listener, file, epochs, changes);
    }

    /**
     * Takes up where this node stopped, creates a cluster, or begins to join one. Called once, on the control loop.
     *
     * @throws io.ringtail.engine.io.CorruptionException when the topology file is damaged; the node must not start then
     */
    public void start() throws IOException {
        long now = surroundings.loop().nanoTime();
        epochs.start(now);
        changes.start(now);
        if (joining.start()) {
            tick();
        }
    }

    /** Null unless this node waits for other empty nodes. Safe for concurrent use. */
    public Bootstrap.@Nullable Progress bootstrapProgress() {
        return joining.bootstrapProgress();
    }

    /** Where this node asks to be let in; empty when it does not ask. Safe for concurrent use. */
    public List<Seed> askedAddresses() {
        return joining.askedAddresses();
    }

    /** The empty nodes that wait for this member to let them in. Safe for concurrent use. */
    public List<Member> waitingNodes() {
        Ring now = epochs.ring();
        return now == null ? List.of() : changes.admission().waiting(now.topology());
    }

    /** Sends nothing and changes nothing any more; the ring stays as it is. */
    public void stop() {
        epochs.stop();
        changes.stop();
        joining.stop();
    }

    // ---- out of a cluster of one

    /**
     * Has this node and the one at an address be in one cluster: whichever of the two is alone in its own, and empty,
     * joins the other.
     *
     * @param answer called once, on the control loop, not before this returns; never when the node is stopped before
     */
    public void meet(Seed other, Consumer<ChangeOutcome> answer) {
        joining.meet(other, answer);
    }

    // ---- what others may know

    /** The ring in force; null until this node is a member. Safe for concurrent use. */
    public @Nullable Ring ring() {
        return epochs.ring();
    }

    /**
     * Whether data requests are to be refused, because what the cluster decides on next relies on there being no data.
     * Stays true from then until the ring of the next epoch is the one in force. Safe for concurrent use.
     */
    public boolean isFrozen() {
        return epochs.isFrozen();
    }

    /**
     * Has each ring handed to {@code consumer}, on the control loop, before anybody can see it. Called once, before
     * {@link #start}.
     */
    public void beforeRingChanges(Consumer<Ring> consumer) {
        epochs.beforeRingChanges(consumer);
    }

    /**
     * Has every ring from the next one on handed to {@code consumer}, on the control loop, in order of their epochs.
     * Safe for concurrent use.
     */
    public void whenRingChanged(Consumer<Ring> consumer) {
        epochs.whenRingChanged(consumer);
    }

    /** Has the first catalog and each later one told, on the control loop. Called once, before {@link #start}. */
    public void whenCatalogChanged(Consumer<ReaderCatalog> consumer) {
        epochs.whenCatalogChanged(consumer);
    }

    // ---- messages

    /**
     * Handles a request, if it is one of membership's.
     *
     * @param body behind the type, before the id
     * @return false when it is none
     */
    public boolean request(ReplyPath from, MessageType type, MessageReader body) {
        switch (type) {
            case PREPARE, ACCEPT -> epochs.vote(from, type, body);
            case DECIDED -> {
                TopologyAcceptor current = epochs.acceptor();
                long id = body.readLong();
                if (current != null && !epochs.isStopped() && !joining.isUnderWay()) {
                    epochs.request(current, from, id, body);
                }
            }
            case JOIN -> {
                joining.giveWayTo(from.memberId());
                TopologyAcceptor current = epochs.acceptor();
                boolean isMember = current != null
                        && !epochs.isStopped()
                        && !joining.isUnderWay()
                        && !current.decided().shutsOut(self);
                changes.admission().request(from, body, current != null && isMember ? current.decided() : null);
            }
            case INVITE -> joining.invited(from, body);
            case BOOTSTRAP -> joining.voteOnBootstrap(from, body);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Messages to a member are taken from now on. */
    public void linkUp(long memberId) {
        joining.linkUp(memberId);
        epochs.linkUp(memberId);
    }

    public void linkDown(long memberId) {
        joining.linkDown(memberId);
    }

    /** Somebody knows a member to be in an epoch; if it is not ours, the one behind is told. */
    public void heardOfEpoch(long memberId, long epoch) {
        epochs.heardOfEpoch(memberId, epoch);
    }

    // ---- changes

    /**
     * Makes a change that moves no data: of keyspaces, or the removal of a member that owns nothing. It may be applied
     * to several topologies, one after the other, while others change it too.
     *
     * @param change from the topology in force to the {@linkplain Topology#next next}; the same object when there is
     * nothing to change; an {@link
     *     IllegalArgumentException} says that it cannot be made
     * @param forced whether keys that are there may be given another number of replicas, so that reads may miss what
     * was written before
     * @param answer called once, on the control loop, not before this returns; never when the node is stopped before
     */
    public void propose(UnaryOperator<Topology> change, boolean forced, Consumer<ChangeOutcome> answer) {
        changes.propose(change, forced, answer);
    }

    /** Removes a member that owns nothing; one that is none is removed already. */
    public void forget(long memberId, Consumer<ChangeOutcome> answer) {
        propose(now -> AskedChange.without(now, memberId), false, answer);
    }

    /** Gives members up with their data. That needs a quorum, or else all other voters: see {@link Loss}. */
    public void lose(Set<Long> memberIds, Consumer<ChangeOutcome> answer) {
        changes.lose(memberIds, answer);
    }

    /** Makes this member a cluster of its own, with its data and keyspaces. */
    public ChangeOutcome secede() {
        return changes.secede();
    }

    // ---- time

    private void tick() {
        if (epochs.isStopped()) {
            return;
        }
        surroundings.loop().scheduleTick(this::tick, TICK_MILLIS);
        joining.tick();
        TopologyAcceptor current = epochs.acceptor();
        if (current == null) {
            return;
        }
        long now = surroundings.loop().nanoTime();
        epochs.maybeKeep(now);
        changes.noticeFrost(now);
        epochs.exchangeWithSomebody(current, now);
        changes.updateOurselves(current, now);
        changes.proceed();
    }

    private boolean isJoining() {
        return joining.isUnderWay();
    }

    private void ringPublished() {
        joining.ringPublished();
    }
}
