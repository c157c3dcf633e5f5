package io.ringtail.server.job.queue;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.protocol.ReplySyntax;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.pipeline.JobBatch;
import java.util.Arrays;
import java.util.List;

/**
 * The bodies of JOBS_REPLY and FORWARD_REPLY behind their HLC. Layouts: {@code docs/formats/node-protocol.md}. Pure.
 *
 * <p>Invariant: a job is given only a reply that is one whole RESP value. Anything else would shift all later replies
 * of the job's client.
 */
final class JobReplies {

    private static final JobBatch.Rest[] RESTS = JobBatch.Rest.values();

    // By these FORWARD hands a job back. Nodes before version 12 compare these very bytes, so they must never change.
    private static final byte[] MOVED =
            Job.errorReply("NOREPLICAS the leader of this key has changed; nothing was written");
    private static final byte[] IN_PARTS = Job.errorReply("INPARTS this command has to be carried out in parts");
    private static final byte[] TOO_LONG =
            Job.errorReply("ERR this command has to wait for the disk of a node that cannot");

    /** How many jobs were given their replies, and why the others come back. */
    record Summary(int answeredCount, boolean isOutcomeKnown, JobBatch.Rest rest) {}

    private JobReplies() {}

    static void write(MessageWriter out, JobBatch batch, JobBatch.Rest rest) {
        write(out, batch.jobs, new Summary(batch.answeredCount(), batch.hasKnownOutcome(), rest));
    }

    static void write(MessageWriter out, List<Job> jobs, Summary summary) {
        out.writeByte(summary.rest.ordinal())
                .writeBoolean(summary.isOutcomeKnown)
                .writeVarint(summary.answeredCount);
        for (int i = 0; i < summary.answeredCount; i++) {
            Job job = jobs.get(i);
            out.writeBytes(job.replyArray(), job.replyOffset(), job.replySize());
        }
    }

    /** Reads what {@link #write} wrote, and gives the jobs their replies as slices of the body. */
    static Summary read(byte[] body, List<Job> jobs) {
        MessageReader in = new MessageReader().wrap(body, 0, body.length);
        JobBatch.Rest rest = RESTS[in.readVarint(RESTS.length - 1)];
        boolean isOutcomeKnown = in.readBoolean();
        int count = in.readVarint(jobs.size());
        if ((rest == JobBatch.Rest.NONE) != (count == jobs.size()) || (rest == JobBatch.Rest.FULL && count == 0)) {
            throw new MalformedMessageException(count + " of " + jobs.size() + " jobs answered, and " + rest);
        }
        for (int i = 0; i < count; i++) {
            int size = in.readVarint(in.remaining());
            answer(jobs.get(i), body, in.skip(size), size);
        }
        in.finish();
        return new Summary(count, isOutcomeKnown, rest);
    }

    /** The same for the only job of a FORWARD. */
    static Summary readForward(byte[] body, Job job) {
        JobBatch.Rest rest = restOfForward(body);
        if (rest != JobBatch.Rest.NONE) {
            return new Summary(0, false, rest);
        }
        answer(job, body, 0, body.length);
        return new Summary(1, ReplyKind.of(body) != ReplyKind.UNKNOWN_OUTCOME, rest);
    }

    private static void answer(Job job, byte[] body, int offset, int size) {
        if (!ReplySyntax.isOneReply(body, offset, size)) {
            throw new MalformedMessageException("a job's reply of " + size + " bytes is not one RESP value");
        }
        job.answer(body, offset, size);
    }

    /** The reply for the only job of a batch, which was handed back. */
    static byte[] ofForward(JobBatch.Rest rest) {
        return switch (rest) {
            case IN_PARTS -> IN_PARTS;
            case TOO_LONG -> TOO_LONG;
            case MOVED, FULL, NONE -> MOVED;
        };
    }

    static JobBatch.Rest restOfForward(byte[] reply) {
        if (Arrays.equals(reply, MOVED)) {
            return JobBatch.Rest.MOVED;
        }
        return Arrays.equals(reply, IN_PARTS) ? JobBatch.Rest.IN_PARTS : JobBatch.Rest.NONE;
    }
}
