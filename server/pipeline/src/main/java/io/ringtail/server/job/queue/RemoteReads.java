package io.ringtail.server.job.queue;

import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.quorum.Hedges;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.pipeline.Turns;
import java.util.function.LongPredicate;

/**
 * Forwards reads of keys that this node lacks, as a proxy does. A read has no effect, so a second replica gets it too
 * when the first is late, and the earlier answer counts. One for each event loop; confined to it.
 */
public final class RemoteReads {
    /** Replies up to this size are taken however little memory there is. */
    private static final int SMALL_REPLY_BYTES = 4096;
    /** The replies that are on their way to one loop may take about this part of the free memory of clients. */
    private static final int MEMORY_SHARE = 8;
    /** Writes may overtake the reads of a follower, so it has to take a read at least so much sooner. */
    private static final long SOONER_NANOS_MIN = 1_000_000;

    private final DataLoop links;
    private final Turns turns;
    private final Dispatcher dispatcher;
    private final Hedges hedges;
    private final MessageWriter out = new MessageWriter();
    private int raceCount;

    public RemoteReads(DataLoop links, Turns turns, Dispatcher dispatcher) {
        this.links = links;
        this.turns = turns;
        this.dispatcher = dispatcher;
        hedges = links.quorums().newHedges(links.loop());
    }

    public boolean areTakenBy(long memberId) {
        return links.calls().version(memberId) >= ProtocolVersion.FORWARDED_READS;
    }

    /** The batch ends later, and not within this call. */
    public void send(JobBatch batch, long memberId, int replyBytesMax) {
        MemoryBudget memory = links.quorums().memory();
        long share = (memory.limitBytes() - memory.occupiedBytes()) / MEMORY_SHARE / ++raceCount;
        Race race = new Race(batch, (int) Math.max(SMALL_REPLY_BYTES, Math.min(replyBytesMax, share)));
        race.ask(race.soonestInsteadOf(memberId));
    }

    /** One batch, and the one or two replicas that run it. */
    private final class Race {
        private final JobBatch batch;
        private final int replyBytesMax;
        private int askedCount;
        private int failedCount;

        Race(JobBatch batch, int replyBytesMax) {
            this.batch = batch;
            this.replyBytesMax = replyBytesMax;
        }

        /** A leader that is late or has a pace shares its reads with its followers. */
        long soonestInsteadOf(long leaderId) {
            long soonest = leaderId;
            while (waitNanos(soonest) > SOONER_NANOS_MIN) {
                long nanos = waitNanos(soonest);
                long sooner = replica(each -> waitNanos(each) >= nanos - SOONER_NANOS_MIN);
                if (sooner == Places.NOBODY) {
                    break;
                }
                soonest = sooner;
            }
            return soonest;
        }

        private long waitNanos(long memberId) {
            if (hedges.isLate(memberId)) {
                return Long.MAX_VALUE;
            }
            // Writes that have outrun a read here would do so at the other follower.
            return batch.next().findings().has(Finding.OUTRUN)
                    ? 0
                    : links.bundles().waitNanos(memberId);
        }

        private long replica(LongPredicate isAvoided) {
            return links.execution()
                    .owners()
                    .readers
                    .of(dispatcher.keysOf(batch.next()).getFirst(), isAvoided);
        }

        void ask(long memberId) {
            askedCount++;
            Sent sent = new Sent(memberId);
            if (trySend(memberId, sent)) {
                hedges.sent(sent);
            } else {
                turns.execute(this::countFailure);
            }
        }

        private boolean trySend(long memberId, Sent sent) {
            try {
                // Reads have no copies to count for their client, and no watched keys that need the time.
                JobMessages.write(
                        Calls.begin(out, MessageType.JOBS).writeLong(0),
                        batch,
                        0,
                        links.calls().version(memberId));
                out.writeVarint(replyBytesMax);
                return links.calls()
                        .send(memberId, out, links.node().options().quorums().readTimeoutMillis(), sent);
            } catch (OutOfMemoryError e) {
                return false;
            } finally {
                out.sent();
            }
        }

        private void countFailure() {
            if (++failedCount == askedCount && !batch.isOver()) {
                end(0, JobBatch.Rest.MOVED);
            }
        }

        private void end(int answeredCount, JobBatch.Rest rest) {
            raceCount--;
            turns.beginTurn();
            for (int i = 0; i < answeredCount; i++) {
                batch.answered(false);
            }
            if (rest != JobBatch.Rest.NONE) {
                batch.handBack(rest);
            }
        }

        private final class Sent extends Hedges.Asked {
            Sent(long memberId) {
                hedges.super(memberId, links.bundles().waitNanos(memberId));
            }

            @Override
            protected void hedge() {
                long second = askedCount == 1 && !batch.isOver() ? replica(hedges::isLate) : Places.NOBODY;
                if (second != Places.NOBODY) {
                    links.quorums().countHedge();
                    ask(second);
                }
            }

            @Override
            public void replied(long memberId, MessageType type, MessageReader in) {
                ended(true);
                if (type != MessageType.JOBS_REPLY) {
                    throw new MalformedMessageException(type + " in place of " + MessageType.JOBS_REPLY);
                }
                if (batch.isOver()) {
                    return;
                }
                // What this node's clients write next comes after what they have read.
                links.node().clock().observe(in.readLong());
                JobReplies.Summary summary = JobReplies.read(JobMessages.rest(in), batch.jobs);
                if (summary.answeredCount() == 0 && summary.rest() == JobBatch.Rest.MOVED) {
                    countFailure();
                } else {
                    end(summary.answeredCount(), summary.rest());
                }
            }

            @Override
            public void failed(long memberId, boolean timedOut) {
                ended(timedOut);
                countFailure();
            }
        }
    }
}
