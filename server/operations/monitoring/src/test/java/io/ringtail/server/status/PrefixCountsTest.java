package io.ringtail.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.server.session.Topic;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefixCountsTest {
    private final PrefixCounts counts = new PrefixCounts();

    private void add(int database, String name, long bytes) {
        counts.add(new Key().set(database, Topic.bytes(name)), bytes);
    }

    @Test
    void aSampleIsScaledUpToTheWholeRing() {
        counts.addSlots(HashSlot.COUNT / 8);
        add(0, "user:1:name", 100);
        add(0, "user:2", 200);
        add(1, "user:1", 50);
        add(0, "plain", 10);
        add(0, "x".repeat(PrefixCounts.PREFIX_BYTES_MAX) + ":1", 10);
        add(0, "hidden:1", 7);
        assertThat(PrefixCounts.estimate(
                        List.of(counts.sample(), counts.sample()),
                        prefix -> !prefix.name().equals("hidden:")))
                .isEqualTo(new Status.Prefixes(
                        25,
                        List.of(
                                new Status.Prefix(0, "user:", 16, 2400),
                                new Status.Prefix(1, "user:", 8, 400),
                                new Status.Prefix(0, "", 16, 160)),
                        8,
                        56));
    }

    @Test
    void countlessPrefixesLeaveTheLargeOnesAndTheTotalsRight() {
        for (int i = 0; i < 20_000; i++) {
            add(0, i + ":once", 100);
            add(0, "many:" + i, 1);
        }
        add(0, "big:1", 1_000_000);
        NodeReport.Sample sample = counts.sample();
        assertThat(sample.prefixes())
                .hasSize(PrefixCounts.SAMPLED_MAX)
                .contains(new Status.Prefix(0, "many:", 20_000, 20_000), new Status.Prefix(0, "big:", 1, 1_000_000));
        assertThat(sample.otherKeys()).isEqualTo(20_000 - (PrefixCounts.SAMPLED_MAX - 2));
    }

    @Test
    void thereIsNoEstimateWithoutASample() {
        assertThat(PrefixCounts.estimate(List.of(), _ -> true)).isEqualTo(new Status.Prefixes(0, List.of(), 0, 0));
    }

    @Test
    void theReportOfAnOlderNodeIsReadWithoutTheNewFigures() {
        NodeReport older = Status.JSON.fromJson("{\"epoch\":1,\"seconds\":[{\"commands\":5}]}", NodeReport.class);
        assertThat(older.sample()).isNull();
        assertThat(older.slowKinds()).isNull();
        assertThat(older.seconds()).containsExactly(new Status.Second(5, 0, 0, 0, 0, 0));
    }
}
