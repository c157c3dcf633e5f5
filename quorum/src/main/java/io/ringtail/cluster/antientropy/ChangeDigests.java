package io.ringtail.cluster.antientropy;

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
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.changes.ChangeList;
import io.ringtail.engine.changes.ChangePage;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.changes.ChangedName;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Answers CHANGES on one loop: tells another replica what has changed here behind its position in this node's change
 * list. Confined to the loop; the list and the store are read on other threads.
 *
 * <p>An entry that this node has accepted may be acknowledged before it is stored here. So the answer waits for such
 * entries, as a read does.
 */
public final class ChangeServer {
    private static final int PAGE_BYTES = 64 << 10;

    private final LocalReplica here;
    private final ChangeList list;
    private final UnappliedKeys unapplied;
    private final Loop loop;

    /** With it a replica that is up to date is answered without another thread. */
    private volatile ChangePage.@Nullable End lastEnd;

    ChangeServer(LocalReplica here, ChangeList list, UnappliedKeys unapplied, Loop loop) {
        this.here = here;
        this.list = list;
        this.unapplied = unapplied;
        this.loop = loop;
    }

    /** @param body stands behind the id */
    public void request(ReplyPath from, long id, MessageReader body) {
        long epoch = body.readLong();
        ChangePosition position = ChangesMessage.readPosition(body);
        body.finish();
        if (!unapplied.mayHave(0, -1)) {
            serve(from, id, epoch, position);
            return;
        }
        unapplied.await(0, -1, loop, isSettled -> {
            if (isSettled) {
                serve(from, id, epoch, position);
            } else {
                send(from, refusal(id, ReplyStatus.REFUSED, UnappliedKeys.UNSETTLED));
            }
        });
    }

    private void serve(ReplyPath from, long id, long epoch, ChangePosition position) {
        Ring ring = here.ringView().ring();
        ReplyStatus refusal = ReplicaReplies.refusalOfEpoch(here.ringView(), from, epoch);
        // Before the list is looked at: a replica that has just caught up must tell all that it has regained.
        boolean hasAmnesia = !here.ringView().amnesia().isNone();
        ChangePage.End known = lastEnd;
        if (refusal != null || ring.epoch() != epoch) {
            send(from, refusal(id, Objects.requireNonNullElse(refusal, ReplyStatus.BEHIND), ""));
        } else if (known != null && known.position().equals(position) && list.endsAt(known)) {
            send(from, answer(id, new ChangePage(false, List.of(), false, position, known), List.of(), hasAmnesia));
        } else {
            int asker = ring.topology().indexOf(from.memberId());
            boolean isTaken = loop.offloadUrgent(() -> {
                MessageWriter out = read(id, position, ring, asker, hasAmnesia);
                loop.execute(() -> send(from, out));
            });
            if (!isTaken) {
                send(from, refusal(id, ReplyStatus.REFUSED, "too many requests wait for the disk"));
            }
        }
    }

    /** Leaves out the keys of which the member that asks is no replica. */
    private MessageWriter read(long id, ChangePosition position, Ring ring, int asker, boolean hasAmnesia) {
        try (StoreSession session = here.reader().session()) {
            ChangePage page = list.read(position, PAGE_BYTES);
            lastEnd = page.end();
            List<ChangesMessage.Change> changes = new ArrayList<>();
            Record record = new Record();
            for (ChangedName name : page.names()) {
                Key key = name.key();
                Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
                if (ring.replicas(keyspace, key.token()).contains(asker)) {
                    changes.add(new ChangesMessage.Change(key, RangeReader.digest(session, key, record)));
                }
            }
            return answer(id, page, changes, hasAmnesia);
        } catch (IOException | UncheckedIOException e) {
            return refusal(id, ReplyStatus.REFUSED, "the replica cannot list its changes: " + e.getMessage());
        }
    }

    private MessageWriter answer(long id, ChangePage page, List<ChangesMessage.Change> changes, boolean hasAmnesia) {
        MessageWriter out = Calls.beginReply(new MessageWriter(), MessageType.CHANGES_REPLY, id);
        new ChangesMessage(
                        page.end().watchVersion(),
                        hasAmnesia,
                        page.isBroken(),
                        page.next(),
                        page.end().position(),
                        page.hasClearing() ? here.data().floors() : List.of(),
                        changes)
                .write(out.writeByte(ReplyStatus.DONE.ordinal()));
        return out;
    }

    private MessageWriter refusal(long id, ReplyStatus status, String why) {
        MessageWriter out = Calls.beginReply(new MessageWriter(), MessageType.CHANGES_REPLY, id);
        return new Refusal(status, why).write(out, here.ringView().ring().epoch());
    }

    private static void send(ReplyPath to, MessageWriter out) {
        to.send(out.bytes(), 0, out.size());
    }
}
