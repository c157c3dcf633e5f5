package io.ringtail.cluster.leader;

import io.ringtail.cluster.election.Candidate;
import io.ringtail.cluster.election.Voter;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.replication.Delegate;
import io.ringtail.cluster.replication.Follower;
import io.ringtail.cluster.replication.Proposer;
import io.ringtail.cluster.replication.Retraction;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Status;
import io.ringtail.cluster.stamp.StampQuery;
import io.ringtail.cluster.submit.Submission;
import io.ringtail.cluster.submit.SubmittedWrites;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.ReplyPath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** One event loop's way to leaders, and its part in leading. It only wires. Confined to the loop. */
public final class Leaders {

    public final Leadership node;
    public final Proposer proposer;
    public final ShardLoop at;

    private final SubmittedWrites.OtherClients otherClients;
    private final Follower follower;
    private final Voter voter;
    private final List<Submission> submissions = new ArrayList<>();

    /** @param isDown what gossip says of a member */
    public Leaders(
            Leadership node, ShardLoop at, HintSink hints, SubmittedWrites.OtherClients others, LongPredicate isDown) {
        this.node = node;
        this.at = at;
        otherClients = others;
        follower = new Follower(at, node.log);
        voter = new Voter(at, node.log);
        proposer = new Proposer(at, node.log, follower, hints, isDown);
        if (node.addLoop(new Candidate(at, node.log, proposer, voter))) {
            follower.fetchForLog();
        }
    }

    /** Serves a request; false when it is of another type. */
    public boolean request(ReplyPath from, MessageType type, MessageReader in) {
        switch (type) {
            case PROPOSE -> follower.propose(from, in.readLong(), in);
            case DELEGATE -> Delegate.request(at, follower, from, in);
            case RETRACT -> Retraction.request(at, node.log, from, in.readLong(), in);
            case COMMIT -> follower.commit(from, in.readLong(), in);
            case STAMPS -> StampQuery.answer(node.stamps, at.node.actor, from, in.readLong(), in);
            case ELECT -> voter.elect(from, in.readLong(), in);
            case SUBMIT -> SubmittedWrites.request(at, proposer, otherClients, from, in.readLong(), in);
            case FORGET, LEAD, RENEW -> told(from.memberId(), type, in);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Begins to gather a client's writes, which go to their leaders when the turn ends. */
    public Submission submit(WriteGroup group, @Nullable ConsistencyLevel level, Submission.Client client) {
        Submission made = new Submission(at, proposer, group, level, client);
        submissions.add(made);
        return made;
    }

    /** Before the turn's changes are handed to the log. */
    public void endTurn() {
        for (int i = 0; i < submissions.size(); i++) {
            submissions.get(i).begin();
        }
        submissions.clear();
        proposer.endTurn();
    }

    /** Whether the turn has something for other members, but little. */
    public boolean hasFewRequests() {
        return !submissions.isEmpty() && submissions.size() < 64 && submissions.getFirst().size() < 4;
    }

    /** The entries that this loop has proposed and that have not ended, as of a moment ago. For any thread. */
    public long pendingEntries() {
        return proposer.pendingEntries();
    }

    /** Of proposals and submitted writes that are under way. */
    public long pendingBytes() {
        return at.memory.heldBytes();
    }

    public boolean isCongested() {
        return pendingBytes() > at.node.options.maxPendingBytes();
    }

    /** Takes a message that is not answered. */
    private void told(long memberId, MessageType type, MessageReader in) {
        long ignored = in.readLong();
        if (type == MessageType.LEAD) {
            node.heard(memberId, Status.read(memberId, in), in.readBoolean());
        } else if (type == MessageType.FORGET) {
            follower.forget(in);
        }
        while (type == MessageType.RENEW && in.remaining() > 0) {
            at.node.renew(at.node.shards().of(in.readLong()), in.readLong());
        }
    }

    /** Runs a step behind the proposals that this loop has been sent so far, even if one of them has to come again. */
    public void afterEarlierProposals(Runnable then) {
        follower.repeats.whenArrived(then);
    }
}
