package io.ringtail.cluster.election;

import io.ringtail.cluster.election.Voter.Step;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import java.util.concurrent.CompletableFuture;

/**
 * Has every member that a loop reaches answer it once. The question is a probe for no shard, which changes nothing and
 * which all versions with leaders know.
 */
public final class RollCall {
    private RollCall() {}

    /** For any thread. The result completes when each member has answered, or has had a quarter of a write's time. */
    public static CompletableFuture<?> begin(ShardLoop at) {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        at.later(0, () -> {
            WriteGroup answers = new WriteGroup();
            answers.began();
            answers.whenDone(() -> end.complete(true));
            Topology topology = at.node.ringView.ring().topology();
            MessageWriter probe = Calls.begin(new MessageWriter(), MessageType.ELECT);
            probe.writeLong(topology.epoch()).writeByte(Step.PROBE.ordinal()).writeLong(0);
            long patienceMillis = at.node.options.writeTimeoutMillis() / 4;
            for (Member member : topology.members()) {
                if (member.id() != at.node.selfId
                        && at.speaksWith(member.id())
                        && at.calls.ask(
                                member.id(), probe, patienceMillis, _ -> answers.ended(), _ -> answers.ended())) {
                    answers.began();
                }
            }
            answers.ended();
        });
        return end;
    }
}
