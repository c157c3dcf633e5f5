package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.register.TopologyAcceptor;
import io.ringtail.cluster.register.TopologyProposer;
import io.ringtail.cluster.topology.DatacenterChanges;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Proposes the next topology, one proposal at a time. First comes what unfreezes this node. Then come all nodes that
 * wait to be let in, as one change, and then other changes in the order in which they were asked for. Last, a member that
 * owns nothing may ask for its share ({@link ShareWish}). Confined to the control loop.
 */
final class TopologyChanges {
    /** Joins that come within so long of the first are one change. */
    private static final long BATCH_MILLIS = 50;
    /**
     * The same where there are data: nobody waits for the newcomers then, and while they are let in requests meet
     * replicas in another epoch. So their start is to be over, which takes processor time that a shared machine may
     * lack.
     */
    private static final long BATCH_WITH_DATA_MILLIS = 1_500;

    private static final int THAW_MILLIS = 1_000;
    private static final int OWN_UPDATE_MILLIS = 1_000;

    private final MembershipSettings settings;
    private final Surroundings surroundings;
    private final MembershipListener listener;
    private final Epochs epochs;
    private final BooleanSupplier isJoining;
    private final long self;
    private final Proposals proposals;
    private final PendingJoins joins;
    private final Seeds seeds;
    private final Admission admission;
    private final ShareWish shareWish;
    private final Deque<AskedChange> changes = new ArrayDeque<>();
    private boolean isBatchUnderWay;
    private long thawAtNanos;
    private boolean wasFrozen;
    private long ownUpdateAtNanos;

    TopologyChanges(
            MembershipSettings settings,
            Surroundings surroundings,
            MembershipListener listener,
            Epochs epochs,
            BooleanSupplier isJoining) {
        this.settings = settings;
        this.surroundings = surroundings;
        this.listener = listener;
        this.epochs = epochs;
        this.isJoining = isJoining;
        self = settings.self().id();
        SpokenVersions versions = surroundings.versions();
        this.joins = new PendingJoins(
                surroundings.isDown(),
                next -> MarkedChange.canMark(next, versions),
                now -> Math.max(versions.reached(), versions.spokenByAll(now)) >= ProtocolVersion.TEAMS);
        this.admission = new Admission(joins, listener, surroundings, this::joinAdded);
        this.seeds = new Seeds(settings.seeds(), surroundings.links());
        this.shareWish = new ShareWish(self, surroundings);
        this.proposals = new Proposals(self, surroundings, settings.flaws(), epochs);
    }

    void start(long nowNanos) {
        thawAtNanos = nowNanos;
        shareWish.asked(nowNanos);
        ownUpdateAtNanos = nowNanos;
    }

    void stop() {
        proposals.stop();
    }

    Admission admission() {
        return admission;
    }

    boolean isLettingIn(long memberId) {
        return joins.contains(memberId);
    }

    boolean isBusy() {
        return proposals.isRunning() || !joins.isEmpty() || !changes.isEmpty();
    }

    /** For a node that has frozen itself, when nobody else relies on that. */
    void thawAtOnce() {
        thawAtNanos = surroundings.loop().nanoTime();
        wasFrozen = true;
    }

    void propose(UnaryOperator<Topology> change, boolean forced, Consumer<ChangeOutcome> answer) {
        ask(new AskedChange(change, this::understood, forced, answer));
    }

    void lose(Set<Long> memberIds, Consumer<ChangeOutcome> answer) {
        ask(new AskedChange(new Loss(memberIds, settings.flaws()), this::understood, answer));
        proposals.giveWay();
    }

    private void ask(AskedChange asked) {
        boolean isMember = epochs.acceptor() != null && !epochs.isStopped() && !isJoining.getAsBoolean();
        if (isMember && changes.size() < Membership.MAX_CHANGES) {
            if (asked.isLoss()) {
                changes.addFirst(asked);
            } else {
                changes.add(asked);
            }
            surroundings.loop().execute(this::proceed);
        } else {
            String reason = isMember
                    ? "as many as " + Membership.MAX_CHANGES + " changes wait already"
                    : "this node is not a member of a cluster";
            surroundings.loop().execute(() -> asked.refuse(reason));
        }
    }

    ChangeOutcome secede() {
        TopologyAcceptor current = epochs.acceptor();
        if (current == null
                || epochs.isStopped()
                || isJoining.getAsBoolean()
                || current.decided().shutsOut(self)) {
            return new ChangeOutcome.Refused("this node is not a member of a cluster");
        }
        Topology own = seceded(current.decided());
        try {
            current.secede(own);
        } catch (IOException e) {
            listener.topologyFileFailed(e);
            return new ChangeOutcome.Refused("this node cannot write its topology file: " + e.getMessage());
        }
        listener.seceded(own);
        epochs.publish(own);
        return new ChangeOutcome.Decided(own);
    }

    /**
     * The topology with which a survivor goes on alone when its cluster has lost the majority for good.
     *
     * <p>No quorum has decided it, so it must not pass for an epoch of the old cluster. It is the first topology of a
     * cluster with another id, and nodes of different clusters refuse each other in the handshake.
     */
    private Topology seceded(Topology old) {
        Member known = old.members().get(old.indexOf(self));
        Member survivor = settings.self().withWeight(known.weight()).withDatacenter(known.datacenter());
        return new Topology(
                        surroundings.random().nextLong(1, Long.MAX_VALUE),
                        old.clusterName(),
                        old.epoch() + DatacenterChanges.EPOCHS_SKIPPED,
                        List.of(survivor),
                        new int[old.partitions()],
                        old.keyspaces())
                .placed()
                .withCatalog(old.catalog());
    }

    private Topology understood(Topology now, Topology next) {
        String objection = next == now ? null : surroundings.versions().objection(next);
        if (objection != null) {
            throw new IllegalArgumentException(objection);
        }
        return next;
    }

    private void joinAdded() {
        if (!isBatchUnderWay) {
            isBatchUnderWay = true;
            surroundings
                    .loop()
                    .schedule(
                            () -> {
                                isBatchUnderWay = false;
                                proceed();
                            },
                            surroundings.holdsNoData().getAsBoolean() ? BATCH_MILLIS : BATCH_WITH_DATA_MILLIS);
        }
    }

    /** Starts the next proposal, if none is running and there is anything to propose. */
    void proceed() {
        TopologyAcceptor current = epochs.acceptor();
        if (current == null
                || epochs.isStopped()
                || isJoining.getAsBoolean()
                || proposals.isRunning()
                || current.decided().shutsOut(self)) {
            return;
        }
        long now = surroundings.loop().nanoTime();
        if (!changes.isEmpty() && changes.element().isLoss()) {
            // Nothing else may find a quorum before it.
            run(current, changes.remove());
        } else if (epochs.isFrozen() && wasFrozen && now - thawAtNanos >= 0) {
            thawAtNanos = now + surroundings.nanosAndAsManyAtRandom(THAW_MILLIS);
            if (isThawedAlone(current)) {
                surroundings.loop().execute(this::proceed);
                return;
            }
            proposals.run(current, (topology, mayMove) -> null, outcome -> concluded(outcome, current));
        } else if (!joins.isEmpty() && !isBatchUnderWay) {
            proposals.run(current, joins, outcome -> joinsConcluded(outcome, current));
        } else if (!changes.isEmpty()) {
            run(current, changes.remove());
        } else if (shareWish.isDue(current.decided(), now)) {
            shareWish.asked(now);
            proposals.run(current, joins, outcome -> joinsConcluded(outcome, current));
        }
    }

    private void run(TopologyAcceptor current, AskedChange asked) {
        proposals.run(current, asked, outcome -> {
            asked.answer(outcome, current.decided());
            concluded(outcome, current);
        });
    }

    /**
     * A cluster of one needs no next epoch to take data again, and had better stay in the one it is in: it may join
     * those that are in no earlier one.
     */
    private boolean isThawedAlone(TopologyAcceptor current) {
        try {
            return current.thawIfAlone();
        } catch (IOException e) {
            listener.topologyFileFailed(e);
            return false;
        }
    }

    private void joinsConcluded(TopologyProposer.Outcome outcome, TopologyAcceptor current) {
        switch (outcome) {
            case TopologyProposer.Outcome.Decided decided -> joins.answerProposed(current.decided());
            case TopologyProposer.Outcome.Unchanged unchanged -> {
                if (unchanged.dataFound()) {
                    shareWish.isInVain(current.decided());
                }
                joins.answerProposed(current.decided());
                // Those left found no room.
                joins.putOff();
            }
            case TopologyProposer.Outcome.Overtaken overtaken -> joins.putOff();
            case TopologyProposer.Outcome.NoMajority noMajority -> joins.putOff();
            case TopologyProposer.Outcome.DiskFailed failed -> joins.putOff();
        }
        concluded(outcome, current);
    }

    private void concluded(TopologyProposer.Outcome outcome, TopologyAcceptor current) {
        if (outcome instanceof TopologyProposer.Outcome.DiskFailed failed) {
            listener.topologyFileFailed(failed.cause());
        }
        if (current.decided().shutsOut(self)) {
            joins.putOff();
        }
        surroundings.loop().execute(this::proceed);
    }

    /** Gives the proposer that froze this node time to finish before this node proposes itself. */
    void noticeFrost(long now) {
        boolean isFrozen = epochs.isFrozen();
        if (isFrozen && !wasFrozen) {
            thawAtNanos = now + surroundings.nanosAndAsManyAtRandom(THAW_MILLIS);
        }
        wasFrozen = isFrozen;
    }

    /** Has the topology say of this node what its configuration says. */
    void updateOurselves(TopologyAcceptor current, long now) {
        Topology topology = current.decided();
        int index = topology.indexOf(self);
        if (index < 0 || isJoining.getAsBoolean() || now - ownUpdateAtNanos < 0 || joins.contains(self)) {
            return;
        }
        Member known = topology.members().get(index);
        Member wanted = settings.self();
        // A rack, or a data center, that cannot change any more, because the data lie by it, is no reason to ask; a
        // weight is the operator's.
        boolean isWhereItSays = known.datacenter().equals(wanted.datacenter())
                || (!topology.datacenterRings().isEmpty() && Placement.ownsAny(topology, self));
        boolean isUpToDate = isWhereItSays
                && known.host().equals(wanted.host())
                && known.nodePort() == wanted.nodePort()
                && known.clientPort() == wanted.clientPort();
        if (!isUpToDate) {
            ownUpdateAtNanos = now + surroundings.nanosAndAsManyAtRandom(OWN_UPDATE_MILLIS);
            // Others may have moved, too, and be found where the configuration says.
            seeds.contact();
            if (joins.add(wanted, surroundings.versions().newest(), decided -> {})) {
                joinAdded();
            }
        }
    }

    /**
     * When a member that owns nothing asks for its share. It came in while some member did not answer, so that nothing
     * could be moved; as long as the cluster may hold no data, it asks for all partitions to be assigned anew, more and
     * more rarely, and not again in an epoch in which somebody was found to hold data. Confined to the control loop.
     */
    private static final class ShareWish {
        private static final int MIN_PAUSE_MILLIS = 2_000;
        private static final int MAX_PAUSE_MILLIS = 64_000;

        private final long self;
        private final Surroundings surroundings;
        private int pauseMillis = MIN_PAUSE_MILLIS;
        private long dueAtNanos;
        private long inVainInEpoch;

        ShareWish(long self, Surroundings surroundings) {
            this.self = self;
            this.surroundings = surroundings;
        }

        boolean isDue(Topology topology, long nowNanos) {
            if (nowNanos - dueAtNanos < 0
                    || topology.epoch() == inVainInEpoch
                    || topology.members().size() > topology.partitions()
                    || topology.transition().isLeaving(self)
                    || Placement.ownsAny(topology, self)) {
                return false;
            }
            if (!surroundings.holdsNoData().getAsBoolean()) {
                isInVain(topology);
                return false;
            }
            return true;
        }

        /** It has just been asked, or there was no reason to yet. */
        void asked(long nowNanos) {
            dueAtNanos = nowNanos + surroundings.nanosAndAsManyAtRandom(pauseMillis);
            pauseMillis = Math.min(MAX_PAUSE_MILLIS, 2 * pauseMillis);
        }

        /** Somebody holds data. */
        void isInVain(Topology topology) {
            inVainInEpoch = topology.epoch();
        }
    }
}
