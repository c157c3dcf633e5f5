package io.ringtail.cluster.register;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Paxos' acceptor for the first topology of a cluster, on a node that is no member yet. A promise and a vote are on
 * disk before they are told. Confined to the control loop.
 */
public final class BootstrapAcceptor {
    private final RegisterFile file;
    private final long memberId;
    private State state;

    /** @param accepted null if {@code acceptedBallot} is {@link Ballot#NONE} */
    public record State(
            Ballot promised,
            Ballot acceptedBallot,
            @Nullable Topology accepted) {
        private static final State NONE = new State(Ballot.NONE, Ballot.NONE, null);

        public void write(MessageWriter out) {
            promised.write(out);
            acceptedBallot.write(out);
            if (accepted != null) {
                TopologyCodec.write(out, accepted);
            }
        }

        public static State read(MessageReader in) {
            Ballot promised = Ballot.read(in);
            Ballot acceptedBallot = Ballot.read(in);
            return new State(
                    promised, acceptedBallot, acceptedBallot.equals(Ballot.NONE) ? null : TopologyCodec.read(in));
        }
    }

    BootstrapAcceptor(RegisterFile file, long memberId) throws IOException {
        this.file = file;
        this.memberId = memberId;
        state = file.load(memberId, State::read)
                .map(RegisterFile.Content::value)
                .orElse(State.NONE);
    }

    /**
     * Promises a ballot, or accepts a topology in it, unless a later ballot was promised. {@link Ballot#NONE} only
     * asks.
     *
     * @return the state afterwards, by which the proposer sees what was granted
     */
    public State vote(Ballot ballot, @Nullable Topology value) throws IOException {
        if (ballot.round() > 0 && !ballot.isBefore(state.promised)) {
            State next = value == null
                    ? new State(ballot, state.acceptedBallot, state.accepted)
                    : new State(ballot, ballot, value);
            file.save(memberId, 0, next::write);
            state = next;
        }
        return state;
    }

    /** The node is a member on disk, and votes no more. */
    public void retire() throws IOException {
        file.delete();
    }
}
