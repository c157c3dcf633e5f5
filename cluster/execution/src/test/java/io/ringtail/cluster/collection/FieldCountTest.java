package io.ringtail.cluster.collection;

import static io.ringtail.cluster.collection.FieldCount.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.collection.FieldCount.Change;
import io.ringtail.cluster.collection.FieldCount.Tally;
import java.util.List;
import org.junit.jupiter.api.Test;

class FieldCountTest {
    private static final long NOW = 1000;

    private final FieldCount count = new FieldCount(1, NOW);

    private void change(long from, long to, Change... changes) {
        assertThat(count.change(from, List.of(changes), NOW)).isTrue();
        count.written(to);
    }

    @Test
    void aFieldThatChangesDuringTheScanCountsOnce() {
        count.met(10, 1100);
        change(1, 2, new Change(10, 1100, 1200), new Change(20, 1100, ABSENT), new Change(30, ABSENT, 1300));
        change(2, 3, new Change(30, 1300, 0), new Change(5, ABSENT, 0));
        assertThat(count.tally(3, NOW)).isNull();
        count.met(20, 1100);
        count.met(30, 1300);
        assertThat(count.endScan()).isEqualTo(new Tally(3, 1200));
        assertThat(count.tally(3, 1300)).isEqualTo(new Tally(2, Long.MAX_VALUE));
    }

    @Test
    void aChangeThatWasStagedAndDroppedIsUndone() {
        count.met(10, 1100);
        assertThat(count.endScan().count()).isOne();
        change(1, 2, new Change(10, 1100, ABSENT));
        assertThat(count.tally(1, NOW)).isEqualTo(new Tally(1, 1100));
        change(1, 3, new Change(20, ABSENT, 0));
        assertThat(count.tally(3, NOW)).isEqualTo(new Tally(2, 1100));
        assertThat(count.tally(2, NOW)).isNull();
        assertThat(count.change(4, List.of(), NOW))
                .as("a change by another node")
                .isFalse();
    }

    @Test
    void itKeepsTheNearestExpiriesAndAnswersNothingBeyondThem() {
        int fields = 2 * FieldCount.EXPIRIES_MAX;
        for (int i = 0; i < fields; i++) {
            count.met(i, NOW + fields - i);
        }
        assertThat(count.endScan().count()).isEqualTo(fields);
        assertThat(count.weight()).isEqualTo(FieldCount.EXPIRIES_MAX);
        long last = NOW + FieldCount.EXPIRIES_MAX;
        assertThat(count.tally(1, last)).isEqualTo(new Tally(fields / 2, last + 1));
        assertThat(count.tally(1, last + 1)).isNull();
    }

    @Test
    void aClockThatWasSetBackGetsNoAnswer() {
        assertThat(count.endScan().count()).isZero();
        assertThat(count.tally(1, NOW + 5000)).isNotNull();
        assertThat(count.tally(1, NOW)).isNull();
    }
}
