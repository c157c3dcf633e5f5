package io.ringtail.server.job.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.pipeline.JobBatch.Rest;
import org.junit.jupiter.api.Test;

/** A queue hands jobs back before their sender gives up on them, and before their replies outgrow a message. */
class OverdueBatchTest {
    private static final long PATIENCE_NANOS = 1000;
    private static final int REPLY_BYTES_MAX = 1 << 20;

    /** The clock overflows while the batch waits. */
    private static final long ARRIVAL_NANOS = Long.MAX_VALUE - 100;

    private final JobBatch batch = TestJobs.batch(3);

    OverdueBatchTest() {
        batch.arrived(ARRIVAL_NANOS);
    }

    @Test
    void batchWithoutRepliesGoesBackAfterThreeQuartersOfThePatience() {
        assertThat(overdueAfter(750)).isEqualTo(Rest.NONE);
        assertThat(overdueAfter(751)).isEqualTo(Rest.MOVED);
    }

    @Test
    void repliesLeaveAfterAQuarterOfThePatience() {
        answerNext(4);

        assertThat(overdueAfter(250)).isEqualTo(Rest.NONE);
        assertThat(overdueAfter(251)).isEqualTo(Rest.FULL);
        assertThat(overdueAfter(751)).isEqualTo(Rest.FULL);
    }

    @Test
    void batchOfThisNodeIsNeverTooOld() {
        batch.waitsWithoutLimit();
        assertThat(overdueAfter(10 * PATIENCE_NANOS)).isEqualTo(Rest.NONE);

        answerNext(4);
        assertThat(overdueAfter(10 * PATIENCE_NANOS)).isEqualTo(Rest.NONE);
    }

    @Test
    void largeRepliesLeaveAtOnceEvenForThisNode() {
        batch.waitsWithoutLimit();
        answerNext(REPLY_BYTES_MAX);
        assertThat(overdueAfter(0)).isEqualTo(Rest.NONE);

        answerNext(1);
        assertThat(overdueAfter(0)).isEqualTo(Rest.FULL);
    }

    private void answerNext(int replyBytes) {
        batch.next().answer(new byte[replyBytes]);
        batch.answered(true);
    }

    private Rest overdueAfter(long ageNanos) {
        return batch.overdue(ARRIVAL_NANOS + ageNanos, PATIENCE_NANOS);
    }
}
