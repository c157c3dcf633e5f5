package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.transport.Alarm;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One loop's unanswered read requests, oldest first. When a member takes longer than it usually does, another replica
 * is asked as well. Confined to the loop.
 */
public final class Hedges {
    private static final long CHECK_MILLIS = 3;

    /** A check that comes so much too late has waited for a long turn. */
    private static final long HELD_UP_MILLIS = 20;

    private static final long POSTPONED_NANOS_MAX = 500_000_000;

    /** One request, and who waits for it. */
    public abstract class Asked implements Calls.Callback {
        final long memberId;
        /** A member that is late already is asked only if no other is punctual. So it gets more time. */
        private final boolean isLastResort;
        private final long sentNanos;
        private final long waitNanos;

        /** What is added to its time, because this loop has been held up. */
        private long graceNanos;

        private boolean hedged;
        private boolean ended;

        protected Asked(long memberId) {
            this(memberId, 0);
        }

        /** @param waitNanos until the request leaves this node. That time tells nothing about the member */
        protected Asked(long memberId, long waitNanos) {
            this.waitNanos = waitNanos;
            sentNanos = loop.nanoTime() + waitNanos;
            this.memberId = memberId;
            isLastResort = latency.isLate(memberId);
        }

        /** Sends the request. If that is not possible it fails, but not from within this call. */
        final void send(QuorumContext node, MessageWriter request) {
            if (node.calls().send(memberId, request, node.options().readTimeoutMillis(), this)) {
                sent(this);
            } else {
                loop.execute(() -> failed(memberId, false));
            }
        }

        /** The member takes longer than usual. Called once at most. */
        protected abstract void hedge();

        /**
         * To be called when the request has ended: answered, or not answered in time. A link that broke tells nothing
         * of the member.
         */
        protected void ended(boolean tellsLatency) {
            ended = true;
            forgetEnded();
            latency.setLate(memberId, false);
            long nowNanos = loop.nanoTime();
            // A request that has left before its time tells nothing either.
            if (tellsLatency && nowNanos - sentNanos >= 0) {
                latency.noteRead(memberId, sentNanos, nowNanos);
            }
        }
    }

    private final Loop loop;
    private final PeerLatency latency;
    private final Outboxes outboxes;
    private final ArrayDeque<Asked> unanswered = new ArrayDeque<>();
    private final Alarm check;

    Hedges(Loop loop, PeerLatency latency, Outboxes outboxes) {
        this.loop = loop;
        this.latency = latency;
        this.outboxes = outboxes;
        check = new Alarm(loop, this::check);
    }

    /** Whether a request to the member has been hedged, and none has ended since. */
    public boolean isLate(long memberId) {
        return latency.isLate(memberId);
    }

    /** Takes note of a request that has been sent. */
    public void sent(Asked asked) {
        unanswered.add(asked);
        checkAt(lateNanos(asked), asked.sentNanos - asked.waitNanos);
    }

    private long lateNanos(Asked asked) {
        return asked.sentNanos + asked.graceNanos + latency.hedgeNanos(asked.memberId, asked.isLastResort);
    }

    /** The loop is woken only when a request may be late, and checks keep their distance. */
    private void checkAt(long dueNanos, long nowNanos) {
        if (!check.ringsBy(dueNanos + TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS))) {
            check.ringWithin(Math.max(CHECK_MILLIS, TimeUnit.NANOSECONDS.toMillis(dueNanos - nowNanos) + 1));
        }
    }

    private void forgetEnded() {
        while (unanswered.peek() instanceof Asked oldest && oldest.ended) {
            unanswered.remove();
        }
        if (unanswered.isEmpty()) {
            check.clear();
        }
    }

    private void check() {
        long now = loop.nanoTime();
        boolean wasHeldUp = now - check.dueNanos() > TimeUnit.MILLISECONDS.toNanos(HELD_UP_MILLIS);
        unanswered.removeIf(asked -> asked.ended || asked.hedged);
        List<Asked> late = null;
        for (Asked asked : unanswered) {
            if (wasHeldUp && asked.graceNanos == 0) {
                // The requests of a long turn leave at its end, and take about as long to answer as to make.
                long heldNanos = Math.max(0, now - asked.sentNanos);
                asked.graceNanos = heldNanos + Math.min(heldNanos, POSTPONED_NANOS_MAX);
            }
            if (now - lateNanos(asked) > 0) {
                late = late == null ? new ArrayList<>() : late;
                late.add(asked);
            }
        }
        if (late != null) {
            hedge(late, now);
        }
        for (Asked asked : unanswered) {
            if (!asked.hedged) {
                checkAt(Math.max(0, lateNanos(asked) - now) + now, now);
            }
        }
    }

    /**
     * Apart from the search for them: who is asked in their place may be sent so much that a message goes at once, and
     * is unanswered too.
     */
    private void hedge(List<Asked> late, long now) {
        outboxes.beginTurn();
        for (Asked asked : late) {
            asked.hedged = true;
            latency.setLate(asked.memberId, !asked.ended);
            latency.note(asked.memberId, now - asked.sentNanos);
            asked.hedge();
        }
    }
}
