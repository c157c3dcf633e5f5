package io.ringtail.cluster.transfer;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/** What other members have handed over, for the hand-overs that wait for them. Confined to the control loop. */
public final class OtherSenders {
    private static final long ASK_MILLIS = 250;
    private static final long ANSWER_MILLIS = 2_000;

    /** A member that has not told its progress for so long is not waited for. */
    private static final long PATIENCE_MILLIS = 10_000;

    private static final class Sender {
        Set<Transfers.Job> done = Set.of();
        long askedNanos;
        int vainAsks;
    }

    private final Calls calls;
    private final Loop loop;
    private final LongPredicate isDown;
    private final Map<Long, Sender> senders = new HashMap<>();
    private long epoch;

    public OtherSenders(Calls calls, Loop loop, LongPredicate isDown) {
        this.calls = calls;
        this.loop = loop;
        this.isDown = isDown;
    }

    /** Whether a hand-over is worth waiting for. If so, its member is asked again now and then. */
    boolean isAwaited(FillOrder.Errand errand, long ofEpoch) {
        if (ofEpoch != epoch) {
            epoch = ofEpoch;
            senders.clear();
        }
        long memberId = errand.senderId();
        Sender sender = senders.get(memberId);
        int version = calls.version(memberId);
        if (isDown.test(memberId)
                || (version != 0 && version < ProtocolVersion.DELEGATES)
                || (sender != null && sender.done.contains(errand.job()))) {
            return false;
        }
        if (sender == null || loop.nanoTime() - sender.askedNanos >= TimeUnit.MILLISECONDS.toNanos(ASK_MILLIS)) {
            sender = senders.computeIfAbsent(memberId, _ -> new Sender());
            ask(memberId, sender);
        }
        return sender.vainAsks * ASK_MILLIS < PATIENCE_MILLIS;
    }

    private void ask(long memberId, Sender sender) {
        sender.askedNanos = loop.nanoTime();
        sender.vainAsks++;
        TransferStatus.ask(calls, memberId, true, ANSWER_MILLIS, status -> {
            if (status != null && status.progress().epoch() == epoch) {
                sender.done = new HashSet<>(status.done());
                sender.vainAsks = 0;
            }
        });
    }
}
