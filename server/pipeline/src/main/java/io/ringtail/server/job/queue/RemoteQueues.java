package io.ringtail.server.job.queue;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.pipeline.Turns;

/**
 * Sends batches to the queues of other members: as JOBS, or job by job as FORWARD to a member before version 12. {@link
 * ForwardedJobs} receives them. One for each event loop; confined to it.
 */
public final class RemoteQueues {

    private final DataLoop links;
    private final Turns turns;
    private final MessageWriter out = new MessageWriter();

    public RemoteQueues(DataLoop links, Turns turns) {
        this.links = links;
        this.turns = turns;
    }

    public boolean takesBatches(long memberId) {
        return links.calls().version(memberId) >= ProtocolVersion.JOBS;
    }

    public void send(JobBatch batch, Destination to, ClientState client) {
        boolean isWhole = takesBatches(to.memberId());
        if (!isWhole && batch.next().isBriefRead()) {
            turns.execute(() -> handBack(batch, JobBatch.Rest.TOO_LONG));
            return;
        }
        // Version 0 means that there has been no link yet. The batch comes back then, and is sent again.
        boolean isOlder = !isWhole && links.calls().version(to.memberId()) > 0;
        if (isOlder && NewerRequests.refusal(batch.next()) instanceof String refusal) {
            turns.execute(() -> refuse(batch, refusal));
            return;
        }
        client.note(to.memberId(), "forward", "it carries out what reads and then writes this key");
        if (!to.isLed()) {
            // What the client has written before comes before: the jobs read it there.
            links.quorums().endTurn();
        }
        long timeoutMillis = links.leaders().at.patienceMillis();
        for (int i = 0; i < batch.jobs.size(); i++) {
            timeoutMillis = Math.max(
                    timeoutMillis,
                    links.leaders().at.patienceMillis()
                            + batch.jobs.get(i).findings().extraMillis());
        }
        boolean isSent;
        try {
            write(
                    batch,
                    links.execution().owners().nameOf(client),
                    links.calls().version(to.memberId()));
            isSent = links.calls().send(to.memberId(), out, timeoutMillis, new Sent(batch, to, client, timeoutMillis));
        } catch (OutOfMemoryError e) {
            isSent = false;
        }
        out.sent();
        if (!isSent) {
            turns.execute(() -> handBack(batch, JobBatch.Rest.MOVED));
        }
    }

    /** A batch for an older member has one job. */
    private void refuse(JobBatch batch, String error) {
        turns.beginTurn();
        batch.next().answerError(error);
        batch.answered(false);
    }

    private void handBack(JobBatch batch, JobBatch.Rest why) {
        turns.beginTurn();
        batch.handBack(why);
    }

    private void write(JobBatch batch, long clientName, int version) {
        boolean isWhole = version >= ProtocolVersion.JOBS;
        long nowMillis = links.execution().view().nowMillis();
        Calls.begin(out, isWhole ? MessageType.JOBS : MessageType.FORWARD).writeLong(clientName);
        if (!isWhole) {
            JobMessages.writeLevels(JobMessages.writeCaller(out, batch.next()), batch.client);
            JobMessages.write(out, batch.next(), nowMillis, version);
            return;
        }
        JobMessages.write(out, batch, nowMillis, version);
    }

    /** Waits for the answer to one batch. */
    private final class Sent implements Calls.Callback {
        private final JobBatch batch;
        private final Destination to;
        private final ClientState client;
        private final long timeoutMillis;
        private final MessageType answerType;

        Sent(JobBatch batch, Destination to, ClientState client, long timeoutMillis) {
            this.batch = batch;
            this.to = to;
            this.client = client;
            this.timeoutMillis = timeoutMillis;
            this.answerType = takesBatches(to.memberId()) ? MessageType.JOBS_REPLY : MessageType.FORWARD_REPLY;
        }

        @Override
        public boolean asksLeader() {
            return true;
        }

        @Override
        public void replied(long memberId, MessageType type, MessageReader in) {
            turns.beginTurn();
            if (type != answerType) {
                throw new MalformedMessageException(type + " in place of " + answerType);
            }
            // What this node's clients write next comes after what the jobs wrote.
            links.node().clock().observe(in.readLong());
            byte[] body = JobMessages.rest(in);
            JobReplies.Summary summary = type == MessageType.JOBS_REPLY
                    ? JobReplies.read(body, batch.jobs)
                    : JobReplies.readForward(body, batch.next());
            end(summary.answeredCount(), summary.isOutcomeKnown(), summary.rest());
        }

        private void end(int answered, boolean isOutcomeKnown, JobBatch.Rest rest) {
            if (isOutcomeKnown) {
                client.wroteAt(to.memberId(), to.copies());
            }
            if (answered > 0) {
                client.wroteElsewhere();
            }
            for (int i = 0; i < answered; i++) {
                batch.answered(isOutcomeKnown);
            }
            if (rest != JobBatch.Rest.NONE) {
                batch.handBack(rest);
            }
        }

        /** Reads behind the last write can run again. Any job before them may or may not have taken effect. */
        @Override
        public void failed(long memberId, boolean timedOut) {
            if (batch.isOver()) {
                return;
            }
            turns.beginTurn();
            int unknown = batch.jobs.size();
            while (unknown > 0 && batch.jobs.get(unknown - 1).isBriefRead()) {
                unknown--;
            }
            for (Job job : batch.jobs.subList(0, unknown)) {
                job.answerError("TIMEOUT the outcome of this command is unknown: the node that carries it out "
                        + (timedOut ? "did not answer within " + timeoutMillis + " ms" : "was lost"));
            }
            end(unknown, false, unknown == batch.jobs.size() ? JobBatch.Rest.NONE : JobBatch.Rest.MOVED);
        }
    }
}
