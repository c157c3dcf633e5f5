package io.ringtail.server.job.queue;

import io.ringtail.cluster.quorum.AcceptanceListener;
import io.ringtail.cluster.quorum.AnswerAhead;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.pipeline.JobBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * Jobs that have run one after the other on one overlay and commit together, with their replies. Reused for each group
 * of a {@link GroupCommit}; confined to its event loop.
 *
 * <p>Invariant: a group has one fate. If its changes fail, each of its jobs gets that error, also a job that has only
 * read or has failed by itself: it has seen changes that may be void. Without a leader the changes are written
 * record by record, and some may have been written when one fails. Then the outcome of every job is unknown.
 */
final class Group {

    /** @param end of the job's reply among the replies of the group */
    private record Member(Job job, JobBatch batch, int end) {}

    private static final byte[] NO_REPLIES = {};

    private static final Failure PARTLY_WRITTEN =
            new Failure.Unknown("it was written together with other commands, and one of the writes has failed");

    private final List<Member> members = new ArrayList<>();
    private byte[] replies = NO_REPLIES;
    private boolean isOneError;
    private boolean isEntry;

    void clear() {
        members.clear();
        replies = NO_REPLIES;
    }

    int size() {
        return members.size();
    }

    /** The job's reply is the last in the writer. */
    void add(Job job, JobBatch batch, ReplyWriter writer) {
        members.add(new Member(job, batch, writer.size()));
    }

    /** Says whether the changes take effect whole, as one entry of a leader, or record by record. */
    void commitsAsEntry(boolean isSo) {
        isEntry = isSo;
    }

    private boolean mayBePartlyWritten() {
        return !isEntry && members.size() > 1;
    }

    /** Those who count the copies of the group's writes. */
    AcceptanceListener clients() {
        List<AcceptanceListener> clients = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            if (i == 0 || members.get(i).batch != members.get(i - 1).batch) {
                clients.add(members.get(i).batch.client.acceptances());
            }
        }
        return clients.size() == 1 ? clients.getFirst() : new AcceptanceListener.All(clients);
    }

    /** @param areOneError whether the commit has failed, so that its error has taken the place of all replies */
    void keepReplies(byte[] all, boolean areOneError) {
        replies = all;
        isOneError = areOneError;
    }

    void answer() {
        if (isOneError) {
            fail(mayBePartlyWritten() ? errorReply(PARTLY_WRITTEN) : replies);
            return;
        }
        int start = 0;
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            member.job.answer(replies, start, member.end - start);
            member.batch.answered(true);
            start = member.end;
        }
    }

    /** The answers for other nodes' batches whose last jobs are in the group. They hold if the group is committed. */
    List<AnswerAhead> answersAhead() {
        List<AnswerAhead> answers = new ArrayList<>();
        int start = 0;
        for (int i = 0; !isOneError && i < members.size(); i++) {
            Member member = members.get(i);
            AnswerAhead ahead = member.batch.answerAhead();
            if (ahead != null) {
                member.job.answer(replies, start, member.end - start);
                if (member.job == member.batch.jobs.getLast()) {
                    answers.add(ahead);
                }
            }
            start = member.end;
        }
        return answers;
    }

    /** Gives all jobs the same error. */
    void fail(Failure failure) {
        fail(errorReply(mayBePartlyWritten() && !failure.isOutcomeUnknown() ? PARTLY_WRITTEN : failure));
    }

    private static byte[] errorReply(Failure failure) {
        return Job.errorReply(FailureTexts.of(failure));
    }

    private void fail(byte[] error) {
        for (Member member : members) {
            if (member.batch.hasOnlyBriefReads()) {
                // A read need not share the fate of other clients' writes.
                member.batch.handBack(JobBatch.Rest.TOO_LONG);
            } else if (!member.batch.isOver()) {
                member.job.answer(error);
                member.batch.answered(false);
            }
        }
    }
}
