package io.ringtail.cluster.replication;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Stands in for the proposer of one proposal in another data center: passes the proposal on to the replicas here, and
 * brings their answers back.
 *
 * <p>The proposer says how many acceptances it still lacks. When the replicas here have given so many, the proposal is
 * committed, and the delegate has them store it before they answer. So COMMIT does not cross the distance. Otherwise
 * the answers go back as they are, and the proposer counts them. A delegate keeps nothing but the answers.
 *
 * <p>Layout: {@code docs/formats/node-protocol.md}. Confined to its loop.
 */
public final class Delegate {
    static final int REPLICAS_MAX = 255;

    /** How long acceptances wait for a silent replica. With those of a third data center they may be enough. */
    private static final long PATIENCE_MILLIS = 100;

    /** @param answerId under which the proposer waits for this replica */
    record Target(long memberId, long answerId) {}

    /** @param body of a PROPOSE_REPLY, behind its id */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Answer(Verdict verdict, byte[] body) {}

    private final ShardLoop at;
    private final Follower follower;
    private final ReplyPath proposer;
    private final byte[] commit;
    private final Map<Target, Answer> withheld = new LinkedHashMap<>();
    private int lacking;
    private int unanswered;
    private boolean isPatient = true;

    private Delegate(ShardLoop at, Follower follower, ReplyPath proposer, byte[] commit, int lacking, int replicas) {
        this.at = at;
        this.follower = follower;
        this.proposer = proposer;
        this.commit = commit;
        this.lacking = at.node.has(Flaw.DELEGATE_COMMITS_EARLY) ? lacking - 1 : lacking;
        unanswered = replicas;
    }

    /** @param in stands behind the type */
    public static void request(ShardLoop at, Follower follower, ReplyPath from, MessageReader in) {
        long ignored = in.readLong();
        int lacking = in.readVarint(Integer.MAX_VALUE);
        List<Target> targets = in.readList(REPLICAS_MAX, _ -> new Target(in.readLong(), in.readLong()));
        // This node comes first, so that it has checked the proposal before another replica gets it.
        if (targets.isEmpty()
                || targets.getFirst().memberId != at.node.selfId
                || targets.stream().map(Target::memberId).distinct().count() < targets.size()) {
            throw new MalformedMessageException("a DELEGATE for " + targets);
        }
        Delegate delegate = new Delegate(at, follower, from, in.readBytes(in.remaining()), lacking, targets.size());
        int size = in.remaining();
        MessageWriter proposal =
                Calls.begin(new MessageWriter(), MessageType.PROPOSE).writeRaw(in.array(), in.skip(size), size);
        at.quorums.beginTurn();
        for (Target target : targets) {
            delegate.ask(target, proposal, answer -> delegate.voted(target, answer));
        }
        at.later(PATIENCE_MILLIS, () -> {
            delegate.isPatient = false;
            delegate.release();
        });
    }

    private void voted(Target target, Answer answer) {
        unanswered--;
        lacking -= answer.verdict == Verdict.ACCEPTED ? 1 : 0;
        if (answer.verdict == Verdict.ACCEPTED || answer.verdict == Verdict.HELD_UNCONFIRMED) {
            withheld.put(target, answer);
        } else {
            passBack(target, answer);
        }
        release();
    }

    private void release() {
        if (lacking <= 0 || lacking > unanswered || !isPatient) {
            withheld.forEach(lacking <= 0 ? this::store : this::passBack);
            withheld.clear();
        }
    }

    private void store(Target target, Answer vote) {
        MessageWriter notice =
                Calls.begin(new MessageWriter(), MessageType.COMMIT).writeRaw(commit, 0, commit.length);
        ask(
                target,
                notice,
                answer -> passBack(target, answer.verdict == Verdict.ACCEPTED ? own(Verdict.STORED) : vote));
    }

    private void passBack(Target target, Answer answer) {
        MessageWriter out = Calls.beginReply(at.message, MessageType.PROPOSE_REPLY, target.answerId);
        out.writeRaw(answer.body, 0, answer.body.length);
        proposer.send(out.bytes(), 0, out.size());
    }

    private Answer own(Verdict verdict) {
        MessageWriter out = follower.admission.answer(new MessageWriter(), MessageType.PROPOSE_REPLY, 0, verdict);
        return new Answer(verdict, Arrays.copyOfRange(out.bytes(), Calls.HEADER_SIZE, out.size()));
    }

    /** @param told once, in a later turn */
    private void ask(Target target, MessageWriter request, Consumer<Answer> told) {
        long memberId = target.memberId;
        Consumer<MessageReader> replied = in -> {
            int size = in.remaining();
            int offset = in.skip(size);
            byte[] body = Arrays.copyOfRange(in.array(), offset, offset + size);
            Verdict verdict = Verdict.read(memberId, new MessageReader().wrap(body, 0, size), at.node.ringView);
            at.later(0, () -> told.accept(new Answer(verdict, body)));
        };
        Consumer<Boolean> failed = _ -> at.later(0, () -> told.accept(own(Verdict.UNREACHED)));
        if (memberId == at.node.selfId) {
            askSelf(request, replied);
        } else if (!at.speaksWith(memberId)
                || !at.calls.ask(memberId, request, at.node.options.writeTimeoutMillis(), replied, failed)) {
            failed.accept(false);
        }
    }

    private void askSelf(MessageWriter request, Consumer<MessageReader> replied) {
        ReplyPath back = new ReplyPath() {
            @Override
            public long memberId() {
                return proposer.memberId();
            }

            @Override
            public void send(byte[] message, int offset, int size) {
                replied.accept(new MessageReader().wrap(message, offset + Calls.HEADER_SIZE, size - Calls.HEADER_SIZE));
            }
        };
        MessageReader in = new MessageReader();
        if (in.begin(request.bytes(), 0, request.size()) == MessageType.PROPOSE) {
            follower.propose(back, in.readLong(), in);
        } else {
            follower.commit(back, in.readLong(), in);
        }
    }
}
