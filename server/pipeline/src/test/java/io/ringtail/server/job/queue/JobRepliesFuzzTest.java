package io.ringtail.server.job.queue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.protocol.ReplyScanner;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.run.ErrorReplies;
import io.ringtail.server.metrics.ErrorCounts;
import io.ringtail.server.metrics.Metrics;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Whatever another node answers, a job gets one whole reply or none. */
class JobRepliesFuzzTest {

    private static final ErrorCounts ERRORS = new Metrics().errors;

    private static final List<String> WHOLE = List.of(
            "+OK\r\n",
            "-ERR no\r\n",
            ":-12\r\n",
            "$-1\r\n",
            "*-1\r\n",
            "_\r\n",
            "*0\r\n",
            "$0\r\n\r\n",
            "$4\r\na\r\nb\r\n",
            "=7\r\ntxt:abc\r\n",
            "*3\r\n-WRONGTYPE no\r\n*1\r\n,1.5\r\n#t\r\n",
            "%1\r\n(12\r\n~1\r\n!3\r\nERR\r\n",
            "|1\r\n+a\r\n+b\r\n:1\r\n");

    private static final List<String> BROKEN = List.of(
            "",
            "-ERR",
            "+OK\r",
            "+OK\r\n+OK\r\n",
            "+O\nK\r\n",
            "\r\n",
            "?\r\n",
            "$3\r\nab\r\n",
            "$1\r\nabc",
            "$-2\r\n",
            "$\r\n\r\n",
            "$4294967296\r\n\r\n",
            "*2\r\n:1\r\n",
            "*x\r\n",
            "*99999999999999999999\r\n",
            "%-1\r\n",
            "%1\r\n:1\r\n",
            "|0\r\n",
            ">1\r\n+message\r\n");

    @Test
    void wholeRepliesReachTheirJobs() {
        JobBatch batch = TestJobs.batch(WHOLE.size());

        JobReplies.Summary summary = JobReplies.read(body(WHOLE), batch.jobs);

        assertThat(summary).isEqualTo(new JobReplies.Summary(WHOLE.size(), true, JobBatch.Rest.NONE));
        assertThat(batch.jobs).map(TestJobs::reply).isEqualTo(WHOLE);
    }

    @Test
    void replyThatIsNotOneValueIsMalformed() {
        for (String reply : BROKEN) {
            JobBatch batch = TestJobs.batch(1);
            assertThatThrownBy(() -> JobReplies.read(body(List.of(reply)), batch.jobs), "JOBS_REPLY %s", reply)
                    .isInstanceOf(MalformedMessageException.class);
            assertThatThrownBy(() -> JobReplies.readForward(bytes(reply), batch.next()), "FORWARD_REPLY %s", reply)
                    .isInstanceOf(MalformedMessageException.class);
            assertThat(TestJobs.reply(batch.next())).isEmpty();
        }
    }

    @Test
    void restHasToFitTheCountOfReplies() {
        List<Job> two = TestJobs.batch(2).jobs;
        List<String> bodies = List.of("\0\1\1\3_\r\n", "\1\1\2\3_\r\n\3_\r\n", "\4\1\0", "\5\1\0", "\1\1\3");
        for (String body : bodies) {
            assertThatThrownBy(() -> JobReplies.read(bytes(body), two)).isInstanceOf(MalformedMessageException.class);
        }
        assertThat(JobReplies.read(bytes("\4\1\1\3_\r\n"), two))
                .isEqualTo(new JobReplies.Summary(1, true, JobBatch.Rest.FULL));
    }

    @Test
    void damagedAnswerIsMalformedOrCanBeDelivered() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        System.out.println("-Dringtail.seed=" + seed);
        SplittableRandom random = new SplittableRandom(seed);
        int delivered = 0;
        for (int i = 0; i < 20_000; i++) {
            List<String> replies =
                    random.ints(1 + i % 3, 0, WHOLE.size()).mapToObj(WHOLE::get).toList();
            List<Job> jobs = TestJobs.batch(replies.size()).jobs;
            JobReplies.Summary summary;
            try {
                summary = i % 2 == 0
                        ? JobReplies.read(TestJobs.damaged(body(replies), 0, random), jobs)
                        : JobReplies.readForward(TestJobs.damaged(bytes(replies.getFirst()), 0, random), jobs.get(0));
            } catch (MalformedMessageException e) {
                continue;
            }
            jobs.subList(0, summary.answeredCount()).forEach(JobRepliesFuzzTest::deliver);
            delivered += summary.answeredCount();
        }
        assertThat(delivered).isPositive();
    }

    private static void deliver(Job job) {
        assertThat(ReplyScanner.end(job.replyArray(), job.replyOffset()))
                .isEqualTo(job.replyOffset() + job.replySize());
        ErrorReplies.delivered(ERRORS, job.command(), job.replyArray(), job.replyOffset());
    }

    private static byte[] body(List<String> replies) {
        JobBatch batch = TestJobs.batch(replies.size());
        for (String reply : replies) {
            batch.next().answer(bytes(reply));
            batch.answered(true);
        }
        MessageWriter out = new MessageWriter().beginBare();
        JobReplies.write(out, batch, JobBatch.Rest.NONE);
        return out.toByteArray();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
