package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.register.TopologyAcceptor;
import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How a node comes into its cluster. It takes up the topology in its file, or creates a cluster of one. Given seeds, it
 * asks members to let it in until one does, or until a {@link Bootstrap} has made it a member. An empty node that is alone
 * may still move into another cluster ({@link Meeting}), and stays a frozen member of its own until then. Confined to the
 * control loop, except as {@link Membership} says of the methods that it passes on.
 */
final class Joining implements Meeting.Host {
    private final MembershipSettings settings;
    private final Surroundings surroundings;
    private final MembershipListener listener;
    private final TopologyFile file;
    private final Epochs epochs;
    private final TopologyChanges changes;
    private final long self;
    private final MessageWriter writer = new MessageWriter();
    /**
     * Under way, by those of {@link #joinedBy}: at the start, or, when there is an acceptor, out of a cluster of one.
     */
    private volatile @Nullable JoinAttempt joining;

    private MembershipSettings joinedBy;
    private volatile @Nullable Bootstrap bootstrap;
    private @Nullable Meeting meeting;

    Joining(
            MembershipSettings settings,
            Surroundings surroundings,
            MembershipListener listener,
            TopologyFile file,
            Epochs epochs,
            TopologyChanges changes) {
        this.settings = settings;
        this.surroundings = surroundings;
        this.listener = listener;
        this.file = file;
        this.epochs = epochs;
        this.changes = changes;
        self = settings.self().id();
        joinedBy = settings;
    }

    /** Whether this node asks to be let in. */
    boolean isUnderWay() {
        return joining != null;
    }

    /** Returns false if the node is refused. */
    boolean start() throws IOException {
        TopologyAcceptor loaded =
                TopologyAcceptor.load(self, file, surroundings.holdsNoData()).orElse(null);
        if (loaded != null && !loaded.decided().clusterName().equals(settings.clusterName())) {
            return refuse("this node belongs to the cluster '"
                    + loaded.decided().clusterName() + "', its configuration says '" + settings.clusterName() + "'");
        }
        if (loaded != null && !loaded.decided().hasOnly(self) && !takesUpVersion(loaded.decided())) {
            return false;
        }
        if (loaded == null && settings.seeds().isEmpty() && settings.bootstrapExpect() <= 1) {
            Topology alone = settings.firstTopology(List.of(settings.self()), surroundings.random());
            loaded = TopologyAcceptor.begin(self, file, surroundings.holdsNoData(), alone);
        }
        if (loaded == null || (loaded.decided().hasOnly(self) && leavesClusterOfOne())) {
            if (loaded != null && !surroundings.holdsNoData().getAsBoolean()) {
                return refuse("this node is a cluster of its own and holds data: it cannot join another");
            }
            joining = new JoinAttempt(settings, surroundings, 0, this::answered);
            maybeBootstrap();
        } else {
            file.bootstrapAcceptor().retire();
            enter(loaded);
        }
        return true;
    }

    /** Stops for good. Returns false. */
    private boolean refuse(String reason) {
        epochs.stop();
        listener.refused(reason);
        return false;
    }

    /** With {@code bootstrap-expect} the seeds may be newcomers to this node's cluster, or this node itself. */
    private boolean leavesClusterOfOne() {
        return settings.bootstrapExpect() == 0
                ? !settings.seeds().isEmpty()
                : settings.bootstrapExpect() > 1 && surroundings.holdsNoData().getAsBoolean();
    }

    private void maybeBootstrap() throws IOException {
        if (settings.bootstrapExpect() == 0 || !surroundings.holdsNoData().getAsBoolean()) {
            return;
        }
        Bootstrap begun = new Bootstrap(settings, surroundings, file.bootstrapAcceptor(), new Bootstrap.Listener() {
            @Override
            public void decided(Topology first) {
                Objects.requireNonNull(joining).cancel();
                answered(new JoinMessage.Answer.Welcome(first));
            }

            @Override
            public void foundMember(long memberId) {
                Objects.requireNonNull(joining).ask(memberId);
            }

            @Override
            public void fileFailed(IOException cause) {
                listener.topologyFileFailed(cause);
            }
        });
        bootstrap = begun;
        begun.start();
    }

    private void endBootstrap() {
        Bootstrap under = bootstrap;
        bootstrap = null;
        if (under != null) {
            under.cancel();
        }
    }

    Bootstrap.@Nullable Progress bootstrapProgress() {
        Bootstrap under = bootstrap;
        return under == null ? null : under.progress();
    }

    List<Seed> askedAddresses() {
        JoinAttempt attempt = joining;
        return attempt == null ? List.of() : attempt.addresses();
    }

    void meet(Seed other, Consumer<ChangeOutcome> answer) {
        TopologyAcceptor current = epochs.acceptor();
        String reason =
                current == null || epochs.isStopped() || current.decided().shutsOut(self)
                        ? "this node is not a member of a cluster: it waits to be let into one, or was removed from it"
                        : meeting != null
                                ? "this node is meeting another already"
                                : joining != null ? "this node waits to be let into another cluster already" : null;
        if (reason != null) {
            surroundings.loop().execute(() -> answer.accept(new ChangeOutcome.Refused(reason)));
            return;
        }
        Meeting begun = new Meeting(self, other, surroundings, this, outcome -> {
            meeting = null;
            answer.accept(outcome);
        });
        meeting = begun;
        surroundings.loop().execute(begun::tick);
    }

    void voteOnBootstrap(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        BootstrapMessage message = BootstrapMessage.read(body);
        Bootstrap under = bootstrap;
        BootstrapMessage.Answer answer = under != null
                ? under.answer(message)
                : epochs.acceptor() != null
                        ? new BootstrapMessage.Answer.InCluster()
                        : new BootstrapMessage.Answer.Abstention();
        answer.write(Calls.beginReply(writer, MessageType.BOOTSTRAP_REPLY, id));
        from.send(writer.bytes(), 0, writer.size());
    }

    /** False, and the node is refused, if its cluster has gone beyond what this program speaks. */
    private boolean takesUpVersion(Topology topology) {
        int version = listener.rememberedVersion(topology);
        if (version > surroundings.versions().newest()) {
            return refuse(Admission.tooOld(version, surroundings.versions().newest()));
        }
        surroundings.versions().remember(version);
        return true;
    }

    private void enter(TopologyAcceptor as) {
        endBootstrap();
        epochs.enter(as);
    }

    private void answered(JoinMessage.Answer answer) {
        joining = null;
        switch (answer) {
            case JoinMessage.Answer.Welcome welcome -> welcomed(welcome.topology());
            case JoinMessage.Answer.Refused refused -> {
                if (epochs.acceptor() == null) {
                    epochs.stop();
                    endBootstrap();
                    listener.refused(refused.reason());
                } else {
                    staysAlone(refused.reason());
                }
            }
            case JoinMessage.Answer.Later later -> throw new AssertionError("'later' is no final answer");
        }
    }

    private void welcomed(Topology topology) {
        try {
            enter(TopologyAcceptor.begin(self, file, surroundings.holdsNoData(), topology));
        } catch (IOException e) {
            listener.topologyFileFailed(e);
            TopologyAcceptor own = epochs.acceptor();
            joining = new JoinAttempt(
                    joinedBy, surroundings, own == null ? 0 : own.decided().epoch(), this::answered);
        }
    }

    /**
     * Freezes this node so that it may join another cluster: what is under way by its own topology could not go on by
     * the other, and all that compares epochs relies on the next ring being of a later one.
     *
     * @return why it may not, of this node; null when it may, and is frozen
     */
    @Override
    public @Nullable String beginsToJoin(long epoch) {
        TopologyAcceptor current = epochs.acceptor();
        if (current == null || epochs.isStopped() || !current.decided().hasOnly(self)) {
            return "it is not the only node of a cluster";
        }
        if (joining != null || changes.isBusy()) {
            return "its cluster is changing just now, so try again";
        }
        if (current.decided().epoch() > epoch) {
            return "its cluster has changed more often than the other, and is in epoch "
                    + current.decided().epoch() + ", the other in " + epoch
                    + ": start it with --join and an empty data directory";
        }
        try {
            return current.freezeIfEmpty() ? null : "it holds data";
        } catch (IOException e) {
            listener.topologyFileFailed(e);
            return "it cannot write its topology file";
        }
    }

    @Override
    public Topology inForce() {
        return Objects.requireNonNull(epochs.acceptor()).decided();
    }

    @Override
    public boolean isLettingIn(long memberId) {
        return changes.isLettingIn(memberId);
    }

    @Override
    public void join(Seed by) {
        listener.joining(by);
        joinedBy = settings.joiningBy(by);
        JoinAttempt attempt = new JoinAttempt(joinedBy, surroundings, inForce().epoch(), this::answered);
        joining = attempt;
        attempt.tick();
    }

    /** No member will let this node in: those that have been asked and have not answered would have refused as well. */
    private void staysAlone(String reason) {
        listener.staysAlone(inForce(), reason);
        changes.thawAtOnce();
        Meeting under = meeting;
        if (under != null) {
            under.refused(reason);
        }
        surroundings.loop().execute(changes::proceed);
    }

    void invited(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        InviteMessage message = InviteMessage.read(body);
        String objection = beginsToJoin(message.epoch());
        Calls.beginReply(writer, MessageType.INVITE_REPLY, id);
        writer.writeText(objection == null ? "" : objection);
        from.send(writer.bytes(), 0, writer.size());
        if (objection == null) {
            join(new Seed(message.by().host(), message.by().nodePort()));
        }
    }

    /**
     * Two that ask each other would wait for ever. Each is certain not to be let in, as the other lets nobody in while
     * it asks: so one of them may stop asking, and lets the other in.
     */
    void giveWayTo(long memberId) {
        JoinAttempt attempt = joining;
        TopologyAcceptor current = epochs.acceptor();
        if (attempt != null && current != null && attempt.asks(memberId) && self < memberId) {
            attempt.cancel();
            joining = null;
            listener.staysAlone(current.decided(), "the other asks to be let into this one's");
        }
    }

    void ringPublished() {
        Meeting under = meeting;
        if (under != null) {
            under.lookWhetherMet();
        }
    }

    void linkUp(long memberId) {
        if (joining != null) {
            joining.linkUp(memberId);
        }
        Optional.ofNullable(bootstrap).ifPresent(under -> under.linkUp(memberId));
    }

    void linkDown(long memberId) {
        if (joining != null) {
            joining.linkDown(memberId);
        }
        Optional.ofNullable(bootstrap).ifPresent(under -> under.linkDown(memberId));
    }

    void tick() {
        if (joining != null) {
            joining.tick();
        }
        Meeting under = meeting;
        if (under != null) {
            under.tick();
        }
    }

    void stop() {
        endBootstrap();
        if (joining != null) {
            joining.cancel();
        }
    }
}
