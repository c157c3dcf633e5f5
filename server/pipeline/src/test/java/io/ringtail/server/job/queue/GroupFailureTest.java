package io.ringtail.server.job.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.quorum.Failure;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.pipeline.JobBatch;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class GroupFailureTest {

    private static final String NOT_WRITTEN = "-NOREPLICAS no room; nothing was written\r\n";

    @Test
    void jobsWrittenRecordByRecordAreNeverToldThatNothingWasWritten() {
        for (Consumer<Group> end :
                List.<Consumer<Group>>of(GroupFailureTest::refuse, GroupFailureTest::breakOffCommit)) {
            assertThat(replies(3, false, end))
                    .hasSize(3)
                    .allSatisfy(reply -> assertThat(reply)
                            .startsWith("-TIMEOUT the outcome of this write is unknown")
                            .doesNotContain("nothing was written"));
        }
    }

    @Test
    void unknownOutcomeKeepsItsReason() {
        assertThat(replies(2, false, group -> group.fail(new Failure.Unknown("why"))))
                .containsOnly("-TIMEOUT the outcome of this write is unknown: why\r\n");
    }

    @Test
    void jobsOfAnEntryAreToldItsFailure() {
        assertThat(replies(3, true, GroupFailureTest::refuse)).containsOnly(NOT_WRITTEN);
        assertThat(replies(3, true, GroupFailureTest::breakOffCommit)).containsOnly(NOT_WRITTEN);
    }

    @Test
    void singleJobIsToldItsOwnFailure() {
        assertThat(replies(1, false, GroupFailureTest::refuse)).containsExactly(NOT_WRITTEN);
    }

    private static void refuse(Group group) {
        group.fail(new Failure.Refused("no room"));
    }

    private static void breakOffCommit(Group group) {
        group.keepReplies(NOT_WRITTEN.getBytes(US_ASCII), true);
        group.answer();
    }

    private static List<String> replies(int jobCount, boolean isEntry, Consumer<Group> end) {
        JobBatch batch = TestJobs.batch(jobCount);
        Group group = new Group();
        group.commitsAsEntry(isEntry);
        batch.jobs.forEach(job -> group.add(job, batch, new ReplyWriter()));
        end.accept(group);
        return batch.jobs.stream().map(TestJobs::reply).toList();
    }
}
