package io.ringtail.server.job.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.server.job.pipeline.JobBatch;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Released nodes compare these texts. A change here breaks a rolling upgrade. */
class ReleasedTextsTest {

    private static final String MOVED = "NOREPLICAS the leader of this key has changed; nothing was written";
    private static final String IN_PARTS = "INPARTS this command has to be carried out in parts";

    @Test
    void forwardHandsJobsBackByTheReleasedReplies() {
        Map.of(JobBatch.Rest.MOVED, MOVED, JobBatch.Rest.IN_PARTS, IN_PARTS).forEach((rest, text) -> {
            assertThat(JobReplies.ofForward(rest)).isEqualTo(reply(text));
            assertThat(JobReplies.restOfForward(reply(text))).isEqualTo(rest);
        });
        assertThat(JobReplies.restOfForward(reply(MOVED + "!"))).isEqualTo(JobBatch.Rest.NONE);
    }

    @Test
    void failuresHaveTheTextsThatSubmitCarries() {
        Map.of(
                        Failure.MOVED,
                        MOVED,
                        Failure.NO_LEADER,
                        "NOREPLICAS this key has no leader that can be reached; nothing was written",
                        Failure.LEADER_LOST,
                        "TIMEOUT the outcome of this write is unknown: its leader was lost",
                        Failure.NO_MEMORY,
                        "OOM there is no memory for this command now",
                        new Failure.NoReplicas("2 are needed"),
                        "NOREPLICAS 2 are needed",
                        new Failure.TimedOut("1 answered"),
                        "TIMEOUT 1 answered",
                        new Failure.Other("ERR too many"),
                        "ERR too many")
                .forEach((failure, text) -> {
                    assertThat(FailureTexts.of(failure)).isEqualTo(text);
                    assertThat(FailureTexts.parse(text)).isEqualTo(failure);
                    // A released node tells an unknown outcome by this code alone.
                    assertThat(failure.isOutcomeUnknown()).as(text).isEqualTo(text.startsWith("TIMEOUT"));
                });
    }

    @Test
    void repliesAreToldApartByTheirCodes() {
        assertThat(List.of(MOVED, "CLUSTERDOWN x", "TIMEOUT x", "WRONGTYPE x", "TIMEOUTS x", ""))
                .map(text -> ReplyKind.of(reply(text)))
                .containsExactly(
                        ReplyKind.REFUSED_FOR_NOW,
                        ReplyKind.REFUSED_FOR_NOW,
                        ReplyKind.UNKNOWN_OUTCOME,
                        ReplyKind.WRONG_TYPE,
                        ReplyKind.OTHER_ERROR,
                        ReplyKind.OTHER_ERROR);
        assertThat(ReplyKind.of("+TIMEOUT x\r\n".getBytes(US_ASCII))).isEqualTo(ReplyKind.VALUE);
    }

    @Test
    void restsHaveTheirBytesOfJobsReply() {
        assertThat(List.of(JobBatch.Rest.values()))
                .map(Enum::name)
                .containsExactly("NONE", "MOVED", "IN_PARTS", "TOO_LONG", "FULL");
    }

    private static byte[] reply(String error) {
        return ("-" + error + "\r\n").getBytes(US_ASCII);
    }
}
