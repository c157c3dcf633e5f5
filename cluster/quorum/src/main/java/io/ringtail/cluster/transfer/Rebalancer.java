package io.ringtail.cluster.transfer;

import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.PartitionAssignment;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Recount;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.cluster.topology.TransitionGoal;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Moves the topology step by step to its goal: every partition is with the member that should own it, and members that
 * are to leave own nothing. Every node has one. The live member with the smallest id acts. If two members believe to be
 * that one, only one of their proposals can become the next epoch.
 *
 * <pre>
 *   settled, but some partitions are not where {@link TransitionGoal} has them ──→ epoch+1: these are under way, up to {@value Transition#MAX_MOVES}
 *   under way ──→ every old replica sends what it holds to the new ones ({@link Transfers})
 *             ──→ enough have finished: epoch+1, the partitions belong to their new owners; and so on
 *             ──→ a new owner is to leave itself, or its death has cost a quorum: epoch+1, nothing is under way any more
 *   settled, all where it should be, a member that is to leave owns nothing ──→ epoch+1 without it
 *   settled, all where it should be, a {@link Recount} is planned ──→ epoch+1: all partitions are under way
 * </pre>
 *
 * <p><b>Enough have finished</b> when, for each partition under way and each new replica, all old replicas that are up
 * have sent all they hold, and these are at least so many that every majority of the old replicas includes one of them.
 * (If a single data center may acknowledge the writes of a keyspace, that holds for the replicas of each data center.
 * If a keyspace acknowledges writes below a majority, as many more must have finished as it takes to meet every
 * acknowledged write.)
 *
 * <p><b>Why no acknowledged write is lost.</b> Replicas that have finished are in the epoch of the hand-over and refuse
 * requests of the epoch before. So nobody can write or read without the new replicas any more when the next epoch drops
 * the old ones. And a write that a majority of the old replicas accepted earlier was held by one of those that have
 * sent everything. So every quorum of the new replicas has it.
 *
 * <p>All state is in the topology: if the acting member dies, another one continues.
 *
 * <p>Only the acting member asks the others for their progress, twice a second; other callers {@linkplain #survey ask}
 * when they want to know.
 *
 * <p>Confined to the control loop, except for {@link #secondsUnderWay}.
 */
public final class Rebalancer {
    private static final long TICK_MILLIS = 250;
    /**
     * How long an epoch has to have lasted before partitions are put under way: nodes that join at about the same time
     * are given theirs together.
     */
    private static final long SETTLE_MILLIS = 2_000;

    private static final long ASK_MILLIS = 500;
    private static final long ANSWER_MILLIS = 2_000;
    /** How long somebody who looks waits. */
    private static final long SURVEY_MILLIS = 1_000;

    /** What it needs of the node. */
    public interface Cluster {
        /** Whether this node is a member of the ring's topology and may propose changes to it. */
        boolean isMember();

        Ring ring();

        Liveness liveness();

        /** Whether no entry of the partitions under way is known to their old replicas alone. */
        default boolean hasLedHandover() {
            return true;
        }

        /** Whether all members that are there speak a protocol in which that topology can be told. */
        boolean isUnderstood(Topology next);

        /** Whether a member, this node or another, has said of an epoch what {@link Cleanup#cleanEpoch} does. */
        boolean isClean(long memberId, long epoch);

        /** Makes a change, as {@code Membership.propose} does, of which it is known that it hides no data. */
        void propose(UnaryOperator<Topology> change, Consumer<ChangeOutcome> answer);
    }

    private final long selfId;
    private final Cluster cluster;
    private final Calls calls;
    private final Loop loop;
    private final Transfers transfers;
    /** What members have told in this epoch. */
    private final Map<Long, TransferStatus> told = new TreeMap<>();

    private final Leavers leavers = new Leavers();
    private boolean stopped;
    private boolean proposing;
    private @Nullable TransitionGoal goal;

    /** The last goal that was found to need no move. To find that out, all partitions are looked at. */
    private @Nullable TransitionGoal reached;

    private boolean aiming;
    private long epoch;
    private volatile long epochBeganNanos;
    private long askAtNanos;

    public Rebalancer(long selfId, Cluster cluster, Calls calls, Loop loop, Transfers transfers) {
        this.selfId = selfId;
        this.cluster = cluster;
        this.calls = calls;
        this.loop = loop;
        this.transfers = transfers;
    }

    /** Begins to look after the topology. Called once. */
    public void start() {
        loop.scheduleTick(this::tick, TICK_MILLIS);
    }

    public void stop() {
        stopped = true;
    }

    /** Lets a leaving member go with its hints if it is down. Safe for concurrent use. */
    public void giveUp(long memberId) {
        loop.execute(() -> leavers.giveUp(memberId));
    }

    /** How long the epoch in force has lasted, as of about now. Safe for concurrent use. */
    public long secondsUnderWay() {
        return TimeUnit.NANOSECONDS.toSeconds(loop.nanoTime() - epochBeganNanos);
    }

    private void tick() {
        if (stopped) {
            return;
        }
        loop.scheduleTick(this::tick, TICK_MILLIS);
        if (!cluster.isMember()) {
            return;
        }
        Ring ring = cluster.ring();
        Topology topology = ring.topology();
        long now = loop.nanoTime();
        if (topology.epoch() != epoch) {
            epoch = topology.epoch();
            epochBeganNanos = now;
            askAtNanos = now;
            told.clear();
        }
        leavers.follow(topology);
        if (!acts(topology)) {
            // The acting member does not know what an operator has told this one.
            boolean mayRemove = !proposing && !topology.transition().isMoving() && !topology.transition().paused();
            if (mayRemove && leavers.isAnyGivenUp(cluster.liveness())
                    && withoutThoseGone(topology) instanceof Topology next) {
                propose(topology, next);
            }
            return;
        }
        if (now - askAtNanos >= 0) {
            askAtNanos = now + TimeUnit.MILLISECONDS.toNanos(ASK_MILLIS);
            ask(topology);
        }
        if (!proposing) {
            act(ring, topology, now);
        }
    }

    /** Whether this node is the one to act. */
    private boolean acts(Topology topology) {
        Liveness liveness = cluster.liveness();
        for (Member member : topology.members()) {
            if (member.id() == selfId) {
                return true;
            }
            if (!liveness.isDown(member.id()) && !topology.shutsOut(member.id())) {
                return false;
            }
        }
        return false;
    }

    // ---- what others have sent

    /**
     * Asks those whose answer something hangs on: all, while partitions are handed over; else those that have only
     * their hints left.
     */
    private void ask(Topology topology) {
        long of = epoch;
        boolean moving = topology.transition().isMoving();
        for (Member member : topology.members()) {
            if (member.id() != selfId && (moving || isReadyToGo(topology, member.id()))) {
                TransferStatus.ask(calls, member.id(), moving, ANSWER_MILLIS, status -> {
                    if (status != null && epoch == of && status.progress().epoch() == of) {
                        told.put(member.id(), status);
                    }
                });
            }
        }
    }

    /**
     * Asks all other members how far they are.
     *
     * @param answer called once, with what those say who answer within a second, by id; this node is not among them
     */
    public void survey(Consumer<Map<Long, TransferStatus>> answer) {
        Map<Long, TransferStatus> statuses = new TreeMap<>();
        List<Member> members = cluster.ring().topology().members();
        int[] unanswered = {1};
        Consumer<@Nullable TransferStatus> nobody = status -> {
            if (--unanswered[0] == 0) {
                answer.accept(statuses);
            }
        };
        for (Member member : members) {
            if (member.id() != selfId) {
                unanswered[0]++;
                TransferStatus.ask(calls, member.id(), false, SURVEY_MILLIS, status -> {
                    if (status != null) {
                        statuses.put(member.id(), status);
                    }
                    nobody.accept(status);
                });
            }
        }
        // The one before all were asked.
        nobody.accept(null);
    }

    // ---- what is to be done

    private void act(Ring ring, Topology topology, long now) {
        Transition transition = topology.transition();
        if (withDeadDatacentersLost(ring) instanceof Topology next) {
            propose(topology, next);
            return;
        }
        if (transition.isMoving()) {
            if (aReceiverIsLeaving(ring) || Steps.aDeadOwnerCostsAQuorum(ring, cluster.liveness()::isDown)) {
                propose(topology, topology.next(transition.withMoves(List.of())));
            } else if (haveEnoughHandedOver(ring) && cluster.hasLedHandover()) {
                propose(topology, topology.nextHandedOver());
            }
            return;
        }
        if (transition.paused()) {
            return;
        }
        TransitionGoal to = goal;
        if (to == null || to.topology() != topology) {
            aim(topology);
            return;
        }
        if (now - epochBeganNanos < TimeUnit.MILLISECONDS.toNanos(SETTLE_MILLIS)) {
            return;
        }
        if (to != reached && to.moves().isEmpty()) {
            reached = to;
        }
        List<Transition.Move> moves = to == reached
                ? List.of()
                : Steps.urgentFirst(ring, Steps.next(to, cluster.liveness()::isDown, cluster::isUnderstood));
        if (!moves.isEmpty()) {
            if (areAllClean(topology)) {
                propose(topology, to.begun(moves));
            }
            return;
        }
        Topology without = withoutThoseGone(topology);
        if (without != null) {
            propose(topology, without);
        } else if (to == reached && Recount.canBegin(topology) && areAllClean(topology)) {
            propose(topology, Recount.advanced(topology));
        }
    }

    /**
     * The quorums of a hand-over would count the dead as old replicas, and could not be met without them. Null if no
     * dead data center is being removed, or if the other replicas may lack some of its writes.
     */
    private @Nullable Topology withDeadDatacentersLost(Ring ring) {
        Topology topology = ring.topology();
        List<Long> dead = leavers.ofDeadDatacenters(topology, cluster.liveness());
        if (dead.isEmpty() || topology.transition().paused() || !canDoWithout(ring, dead::contains)) {
            return null;
        }
        Topology next = topology.next(topology.transition().withLost(dead));
        return cluster.isUnderstood(next) ? next : null;
    }

    /**
     * Computes the goal on another thread, because that takes seconds for the largest clusters. The next step checks
     * that the goal still belongs to the current topology.
     */
    private void aim(Topology topology) {
        if (!aiming) {
            Runnable task = () -> {
                TransitionGoal found = TransitionGoal.of(topology);
                loop.execute(() -> {
                    aiming = false;
                    goal = found;
                });
            };
            // Where too many tasks wait the next tick is another try.
            aiming = loop.offloadUnhurried(loop.orIfOutOfHeap(task, () -> aiming = false));
        }
    }

    /**
     * Whether all that live have said, of this epoch, that they hold nothing of what they are going to be given: what
     * they held might have been deleted elsewhere meanwhile.
     */
    private boolean areAllClean(Topology topology) {
        return topology.members().stream()
                .allMatch(member -> cluster.isClean(member.id(), topology.epoch()) || cluster.liveness().isDown(member.id()));
    }

    /** Whether somebody who is to be sent records is about to go, by whichever partition and keyspace. */
    private boolean aReceiverIsLeaving(Ring ring) {
        Topology topology = ring.topology();
        if (topology.transition().departures().isEmpty()) {
            return false;
        }
        for (Keyspace keyspace : topology.keyspaces()) {
            for (int partition = 0; partition < topology.partitions(); partition++) {
                ReplicaSet replicas = ring.replicasOf(keyspace, partition);
                for (int receiver : replicas.receivers()) {
                    long id = topology.members().get(receiver).id();
                    // Where replicas become fewer the old ones receive too, and a dead one would be awaited for ever.
                    boolean isInVain = !replicas.isBefore(receiver) || cluster.liveness().isDown(id);
                    if (isInVain && topology.transition().isLeaving(id)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /**
     * The next epoch without members that are to go and own nothing any more; null when there are none. One that lives
     * and keeps writes for others stays until it has delivered them: in a sloppy keyspace they may be all that is left
     * of what was acknowledged. What it keeps it says itself, in this epoch, in which it owns nothing.
     */
    private @Nullable Topology withoutThoseGone(Topology topology) {
        List<Member> left = new ArrayList<>(topology.members());
        left.removeIf(member -> isReadyToGo(topology, member.id())
                && (leavers.isDead(member.id(), topology, cluster.liveness()) || keepsNoHints(member.id())));
        return left.size() == topology.members().size() || left.isEmpty()
                ? null
                : topology.next(left, PartitionAssignment.carryOver(topology, left), topology.keyspaces());
    }

    private static boolean isReadyToGo(Topology topology, long memberId) {
        return topology.transition().isLeaving(memberId) && !Placement.ownsAny(topology, memberId);
    }

    private boolean keepsNoHints(long memberId) {
        TransferStatus status = memberId == selfId ? transfers.status() : told.get(memberId);
        return status != null && status.hintsWaiting() == 0;
    }

    private void propose(Topology from, Topology next) {
        if (!cluster.isUnderstood(next)) {
            // In the middle of an upgrade: it waits for the last node.
            return;
        }
        proposing = true;
        // What was found to be so was found of this epoch.
        cluster.propose(now -> now.epoch() == from.epoch() ? next : now, outcome -> {
            proposing = false;
            if (epoch == from.epoch() && !from.transition().isMoving()) {
                // Should it not have come to it: who kept no hints may keep some by the next try.
                told.clear();
            }
        });
    }

    private boolean haveEnoughHandedOver(Ring ring) {
        Topology topology = ring.topology();
        Map<Long, Set<Transfers.Job>> done = new TreeMap<>();
        told.forEach((member, status) -> done.put(member, new HashSet<>(status.done())));
        TransferStatus own = transfers.status();
        if (own.progress().epoch() == epoch) {
            done.put(selfId, new HashSet<>(own.done()));
        }
        for (Keyspace keyspace : topology.keyspaces()) {
            for (int partition = 0; partition < topology.partitions(); partition++) {
                ReplicaSet replicas = ring.replicasOf(keyspace, partition);
                for (int receiver : replicas.receivers()) {
                    long target = topology.members().get(receiver).id();
                    if (!haveEnoughHandedOver(topology, keyspace, replicas, new Transfers.Job(partition, target), done)) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private boolean haveEnoughHandedOver(
            Topology topology, Keyspace keyspace, ReplicaSet replicas, Transfers.Job job, Map<Long, Set<Transfers.Job>> done) {
        int before = replicas.countBefore();
        Map<String, SourceCount> counts = new TreeMap<>();
        SourceCount all = new SourceCount();
        for (int i = 0; i < before; i++) {
            Member source = topology.members().get(replicas.preference()[i]);
            boolean has = source.id() == job.target() || done.getOrDefault(source.id(), Set.of()).contains(job);
            boolean isDown = cluster.liveness().isDown(source.id());
            if (!has && !isDown) {
                return false;
            }
            boolean isGivenUp = !has && isDown && topology.transition().isLeaving(source.id());
            all.add(has, isGivenUp);
            counts.computeIfAbsent(source.datacenter(), unused -> new SourceCount()).add(has, isGivenUp);
        }
        return before == 0
                || (all.have >= replicas.survivorsNeeded() && SourceCount.haveEnough(keyspace, all, counts.values()));
    }

    /** Whether the replicas that are up would be enough for every hand-over, if those that are down were removed. */
    public static boolean canDoWithout(Ring ring, LongPredicate isDown) {
        Topology topology = ring.topology();
        for (Keyspace keyspace : topology.keyspaces()) {
            for (int partition = 0; partition < topology.partitions(); partition++) {
                ReplicaSet replicas = ring.replicasOf(keyspace, partition);
                Map<String, SourceCount> counts = new TreeMap<>();
                SourceCount all = new SourceCount();
                for (int i = 0; i < replicas.countBefore(); i++) {
                    Member source = topology.members().get(replicas.preference()[i]);
                    boolean isGone = isDown.test(source.id());
                    all.add(!isGone, isGone);
                    counts.computeIfAbsent(source.datacenter(), _ -> new SourceCount()).add(!isGone, isGone);
                }
                if (all.givenUp > 0
                        && (all.have < replicas.survivorsNeeded()
                                || !SourceCount.haveEnough(keyspace, all, counts.values()))) {
                    return false;
                }
            }
        }
        return true;
    }
}
