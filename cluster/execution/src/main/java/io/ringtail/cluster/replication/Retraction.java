package io.ringtail.cluster.replication;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.WriteKind;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Takes a proposal back from the followers that hold it. Replicas near the leader accept a proposal long before the far
 * ones can doubt its reads, so without this each such doubt would end with an unknown outcome. So would an entry of
 * several shards that meets, in each of them, a replica with a promise to a candidate that has lost.
 *
 * <p>Only for a proposal that nobody can have found committed. It is void once all holders have dropped it. If one of
 * them is silent or refuses, the next leader decides. But the others tell no further candidate of the proposal, so its
 * shards elect their leaders even while one of them lacks a majority. Confined to its loop.
 */
public final class Retraction {
    private Retraction() {}

    /** Removes the members that have dropped the proposal from its holders, and then runs a step. */
    static void begin(ShardLoop at, long proposalId, List<Long> holders, Runnable then) {
        WriteGroup answers = new WriteGroup();
        answers.began();
        answers.whenDone(() -> at.later(0, then));
        MessageWriter request = Calls.begin(at.message, MessageType.RETRACT).writeLong(proposalId);
        for (Long member : new TreeSet<>(holders)) {
            Consumer<MessageReader> replied = in -> {
                if (Verdict.read(member, in, at.node.ringView) == Verdict.ACCEPTED) {
                    holders.removeIf(member::equals);
                }
                answers.ended();
            };
            if (at.calls.ask(member, request, at.node.options.writeTimeoutMillis(), replied, _ -> answers.ended())) {
                answers.began();
            }
        }
        answers.ended();
    }

    public static void request(ShardLoop at, EntryLog log, ReplyPath from, long id, MessageReader in) {
        long proposalId = in.readLong();
        at.node.locked(() -> {
            EntryLog.Held held = log.find(proposalId);
            // A node that has started again does not know whom it has told.
            boolean isDropped =
                    held != null && held.proposerId != 0 && (!held.wasTold || at.node.has(Flaw.TOLD_ENTRY_RETRACTED));
            if (isDropped) {
                log.forget(proposalId);
            } else if (held != null) {
                held.isRetracted = true;
            }
            at.afterLog(failure -> {
                boolean isLogged = failure == null && at.node.store.refusal(WriteKind.URGENT) == null;
                new Admission(at)
                        .send(
                                from,
                                MessageType.RETRACT_REPLY,
                                id,
                                isDropped && isLogged ? Verdict.ACCEPTED : Verdict.DEPOSED);
            });
        });
    }
}
