package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.changes.ChangeServer;
import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.replica.Refusal;
import io.ringtail.cluster.replica.ReplicaReplies;
import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.changes.ChangePage;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.changes.ChangedName;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Answers one CHANGES: tells another replica the versions of the keys in a page of this node's change list. It leaves
 * out the keys of which that member is no replica. Immutable.
 */
record ChangeDigests(LocalReplica here, Ring ring, long askerId, long id)
        implements ChangeServer.Question<MessageWriter> {
    /** @param body stands behind the id */
    static void serve(LocalReplica here, ChangeServer server, ReplyPath from, long id, MessageReader body) {
        long epoch = body.readLong();
        ChangePosition position = PageHeader.readPosition(body);
        body.finish();
        Consumer<MessageWriter> reply = out -> from.send(out.bytes(), 0, out.size());
        server.awaitEntries(areStored -> {
            ChangeDigests question = new ChangeDigests(here, here.ringView().ring(), from.memberId(), id);
            if (!areStored) {
                reply.accept(question.refusal(UnappliedKeys.UNSETTLED));
                return;
            }
            ReplyStatus refusal = ReplicaReplies.refusalOfEpoch(here.ringView(), from, epoch);
            if (refusal != null || question.ring.epoch() != epoch) {
                reply.accept(question.refusal(Objects.requireNonNullElse(refusal, ReplyStatus.BEHIND), ""));
            } else {
                server.serve(position, true, question, reply);
            }
        });
    }

    @Override
    public MessageWriter answer(PageHeader header, ChangePage page) throws IOException {
        List<ChangesMessage.Change> changes = page.names().isEmpty() ? List.of() : digests(page);
        MessageWriter out = Calls.beginReply(new MessageWriter(), MessageType.CHANGES_REPLY, id);
        new ChangesMessage(header, page.hasClearing() ? here.data().floors() : List.of(), changes)
                .write(out.writeByte(ReplyStatus.DONE.ordinal()));
        return out;
    }

    private List<ChangesMessage.Change> digests(ChangePage page) throws IOException {
        int asker = ring.topology().indexOf(askerId);
        List<ChangesMessage.Change> changes = new ArrayList<>();
        Record record = new Record();
        try (StoreSession session = here.reader().session()) {
            for (ChangedName name : page.names()) {
                Key key = name.key();
                Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
                if (ring.replicas(keyspace, key.token()).contains(asker)) {
                    changes.add(new ChangesMessage.Change(key, RangeReader.digest(session, key, record)));
                }
            }
        }
        return changes;
    }

    @Override
    public MessageWriter refusal(String reason) {
        return refusal(ReplyStatus.REFUSED, reason);
    }

    private MessageWriter refusal(ReplyStatus status, String reason) {
        MessageWriter out = Calls.beginReply(new MessageWriter(), MessageType.CHANGES_REPLY, id);
        return new Refusal(status, reason).write(out, here.ringView().ring().epoch());
    }
}
