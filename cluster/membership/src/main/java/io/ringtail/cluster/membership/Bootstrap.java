package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.register.Ballot;
import io.ringtail.cluster.register.BootstrapAcceptor;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets empty nodes with one configuration begin one cluster: {@code bootstrap-expect}. They decide its first topology
 * by single-decree Paxos, and that topology has all who voted. So the cluster never takes a write with fewer replicas.
 *
 * <p>A quorum is the expected number of nodes, and more than half of the nodes that the seeds name. So two quorums have
 * a node in common. A round ends as soon as a node answers that it is a member: then there is a cluster to join.
 *
 * <p>Each round first asks without a ballot, so that no disk is written while too few nodes are there. Only the
 * proposer learns of the decision. The others meet it as a member in their next round, and join.
 *
 * <p>Made by {@link Membership}, beside a {@link JoinAttempt}. Confined to the control loop, but for {@link #progress}.
 */
public final class Bootstrap {
    private static final int PAUSE_MILLIS = 200;
    private static final long ANSWER_MILLIS = 2_000;

    /** How many empty nodes have answered, this one included, and how many it takes. */
    public record Progress(int found, int needed) {}

    /** What comes of it. */
    interface Listener {
        void decided(Topology first);

        void foundMember(long memberId);

        void fileFailed(IOException cause);
    }

    /** One request to all nodes that can be reached, and to this one. */
    private final class Poll implements Calls.Callback {
        private final List<BootstrapMessage.Answer.Voter> voters = new ArrayList<>();
        private final Consumer<List<BootstrapMessage.Answer.Voter>> then;
        private int missing = 1;
        private boolean isClusterFound;

        Poll(Consumer<List<BootstrapMessage.Answer.Voter>> then) {
            this.then = then;
        }

        void send(BootstrapMessage message) {
            message.write(Calls.begin(writer, MessageType.BOOTSTRAP));
            for (long id : reachable) {
                // An older node knows no such message, and may well be a member.
                if (surroundings.calls().version(id) < ProtocolVersion.BOOTSTRAP) {
                    isClusterFound = true;
                } else if (surroundings.calls().send(id, writer, ANSWER_MILLIS, this)) {
                    missing++;
                }
            }
            take(settings.self().id(), answer(message));
        }

        @Override
        public void replied(long memberId, MessageType type, MessageReader body) {
            BootstrapMessage.Answer answer = new BootstrapMessage.Answer.Abstention();
            try {
                answer = BootstrapMessage.Answer.read(body);
            } finally {
                take(memberId, answer);
            }
        }

        @Override
        public void failed(long memberId, boolean timedOut) {
            take(memberId, new BootstrapMessage.Answer.Abstention());
        }

        private void take(long memberId, BootstrapMessage.Answer answer) {
            if (isOver) {
                return;
            }
            if (answer instanceof BootstrapMessage.Answer.Voter voter
                    && voter.node().id() == memberId) {
                voters.add(voter);
            } else if (answer instanceof BootstrapMessage.Answer.InCluster) {
                isClusterFound = true;
                listener.foundMember(memberId);
            }
            if (--missing == 0 && isClusterFound) {
                progress = null;
                pause();
            } else if (missing == 0) {
                then.accept(voters);
            }
        }
    }

    private final MembershipSettings settings;
    private final Surroundings surroundings;
    private final Seeds seeds;
    private final BootstrapAcceptor acceptor;
    private final Listener listener;
    private final MessageWriter writer = new MessageWriter();
    private final Set<Long> reachable = new TreeSet<>();
    private volatile @Nullable Progress progress;
    private boolean isOver;

    Bootstrap(MembershipSettings settings, Surroundings surroundings, BootstrapAcceptor acceptor, Listener listener) {
        this.settings = settings;
        this.surroundings = surroundings;
        this.acceptor = acceptor;
        this.listener = listener;
        seeds = new Seeds(settings.seeds(), surroundings.links());
    }

    void start() {
        pause();
    }

    void cancel() {
        isOver = true;
    }

    void linkUp(long memberId) {
        reachable.add(memberId);
    }

    void linkDown(long memberId) {
        reachable.remove(memberId);
    }

    /** Null before the first round, and while a member of a cluster answers. */
    @Nullable
    Progress progress() {
        return progress;
    }

    BootstrapMessage.Answer answer(BootstrapMessage message) {
        try {
            return new BootstrapMessage.Answer.Voter(settings.self(), acceptor.vote(message.ballot(), message.value()));
        } catch (IOException e) {
            listener.fileFailed(e);
            return new BootstrapMessage.Answer.Abstention();
        }
    }

    /** Rivals pause for different times. */
    private void pause() {
        seeds.meet(this::linkUp);
        surroundings
                .loop()
                .schedule(this::probe, PAUSE_MILLIS + surroundings.random().nextInt(2 * PAUSE_MILLIS));
    }

    private void probe() {
        if (isOver) {
            return;
        }
        int needed = Math.max(settings.bootstrapExpect(), seeds.nodeCount() / 2 + 1);
        new Poll(voters -> {
                    progress = new Progress(voters.size(), needed);
                    if (voters.size() < needed) {
                        pause();
                        return;
                    }
                    long round = voters.stream()
                            .mapToLong(voter -> voter.state().promised().round())
                            .max()
                            .orElseThrow();
                    prepare(new Ballot(round + 1, settings.self().id()), needed);
                })
                .send(new BootstrapMessage(Ballot.NONE, null));
    }

    private void prepare(Ballot ballot, int needed) {
        new Poll(voters -> {
                    voters.removeIf(voter -> !voter.state().promised().equals(ballot));
                    if (voters.size() < needed) {
                        pause();
                    } else {
                        accept(ballot, value(voters), needed);
                    }
                })
                .send(new BootstrapMessage(ballot, null));
    }

    /** The topology that was accepted last may be decided already, so it stays. */
    private Topology value(List<BootstrapMessage.Answer.Voter> voters) {
        Topology accepted = voters.stream()
                .map(BootstrapMessage.Answer.Voter::state)
                .max(Comparator.comparing(BootstrapAcceptor.State::acceptedBallot))
                .orElseThrow()
                .accepted();
        if (accepted != null) {
            return accepted;
        }
        Topology first = settings.firstTopology(
                voters.stream().map(BootstrapMessage.Answer.Voter::node).toList(), surroundings.random());
        return surroundings.versions().spokenByAll(first) >= ProtocolVersion.TEAMS
                ? first.regrouped().placed()
                : first;
    }

    private void accept(Ballot ballot, Topology value, int needed) {
        new Poll(voters -> {
                    voters.removeIf(voter -> !voter.state().acceptedBallot().equals(ballot));
                    if (voters.size() >= needed && value.indexOf(settings.self().id()) >= 0) {
                        listener.decided(value);
                    }
                    if (!isOver) {
                        pause();
                    }
                })
                .send(new BootstrapMessage(ballot, value));
    }
}
