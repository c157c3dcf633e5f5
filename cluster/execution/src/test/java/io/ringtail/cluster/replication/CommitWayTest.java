package io.ringtail.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.replication.CommitWay.Earliest;
import io.ringtail.cluster.replication.CommitWay.Payload;
import io.ringtail.engine.record.WriteKind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class CommitWayTest {
    @ParameterizedTest
    @EnumSource
    void entriesWithoutChangesAreOnlyChecked(Earliest earliest) {
        CommitWay way = CommitWay.choose(earliest, false, Payload.RECORDS);
        assertThat(way.mode(WriteKind.URGENT)).isEqualTo(LogEntry.CHECK);
        assertThat(way.answersAhead()).isEqualTo(earliest == Earliest.ON_ACCEPTANCE);
    }

    @ParameterizedTest
    @EnumSource
    void aSecondRoundIsHeldAndTellsItsKind(Earliest first) {
        CommitWay way = CommitWay.choose(first.notBefore(Earliest.ON_COMMIT), true, Payload.PATCHES);
        assertThat(way.mode(WriteKind.REMOVES)).isEqualTo(LogEntry.holdMode(WriteKind.REMOVES));
        assertThat(way.answersAhead()).isFalse();
        assertThat(way instanceof CommitWay.Resend).isEqualTo(first == Earliest.ON_RESEND);
    }

    @Test
    void aPatchKeepsHeadersWhole() {
        assertThat(Payload.PATCHES.with(Payload.HEADERS)).isEqualTo(Payload.PATCHES);
        assertThat(Payload.HEADERS.with(Payload.PATCHES)).isEqualTo(Payload.PATCHES);
    }

    @Test
    void onlyAQuickRoundThatMayFreeRoomIsRepeatedForAFullDisk() {
        Votes votes = new Votes(List.of());
        votes.count(2, Verdict.UNWRITABLE);
        assertThat(votes.warrantRetry(new CommitWay.Quick(Payload.RECORDS), WriteKind.REMOVES))
                .isTrue();
        assertThat(votes.warrantRetry(new CommitWay.Quick(Payload.RECORDS), WriteKind.ADDS))
                .isFalse();
        assertThat(votes.warrantRetry(new CommitWay.TwoPhase(), WriteKind.REMOVES))
                .isFalse();
    }

    @Test
    void aDeposedLeaderBlamesNoFullDisk() {
        Votes votes = new Votes(List.of());
        votes.count(2, Verdict.DEPOSED);
        votes.count(3, Verdict.UNWRITABLE);
        assertThat(votes.refusal()).isEqualTo(Verdict.DEPOSED);
        assertThat(votes.blameFullDisk()).isFalse();
    }
}
