package io.ringtail.cluster.replication;

import static io.ringtail.cluster.replication.SecondReplica.COMMANDS_MIN;
import static io.ringtail.cluster.replication.SecondReplica.RACE_EVERY;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class SecondReplicaTest {
    private static final long BOTH = 0;

    private final SecondReplica second = new SecondReplica();

    @Test
    void theWinnerIsChosenUntilTheOtherOneOvertakesIt() {
        assertThat(second.chooseFor(COMMANDS_MIN)).isEqualTo(BOTH);
        second.answeredFirst(7);
        assertThat(second.chooseFor(COMMANDS_MIN)).isEqualTo(7);
        second.answeredFirst(8);
        assertThat(second.chooseFor(COMMANDS_MIN)).isEqualTo(8);
    }

    @Test
    void smallProposalsGoToBoth() {
        second.answeredFirst(7);
        assertThat(LongStream.generate(() -> second.chooseFor(COMMANDS_MIN - 1)).limit(10)).containsOnly(BOTH);
    }

    @Test
    void bothRaceNowAndThen() {
        second.answeredFirst(7);
        LongStream chosen = LongStream.generate(() -> second.chooseFor(COMMANDS_MIN)).limit(3 * RACE_EVERY);
        assertThat(chosen.filter(member -> member == BOTH)).hasSize(3);
    }
}
