package io.ringtail.server.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionSizesTest {
    private final PartitionSizes sizes = new PartitionSizes(2);

    private static byte[] report(int partition, long bytes) {
        PartitionSizes found = new PartitionSizes(16_384);
        found.add(partition, bytes);
        return found.report(each -> each == partition);
    }

    private long after(byte[]... reports) {
        sizes.agreeWith(List.of(reports));
        return sizes.sum();
    }

    @Test
    void aPartitionCountsOnceHoweverManyReplicasAnswer() {
        assertThat(after(report(0, 100), report(0, 100), report(0, 100), report(1, 7)))
                .isEqualTo(107);
        assertThat(after(report(0, 100))).isEqualTo(107);
        assertThat(after(new byte[0], new byte[3], report(16_383, 5))).isEqualTo(107);
    }

    @Test
    void oneReplicaThatIsBehindChangesNothing() {
        assertThat(after(report(0, 900), report(0, 100), report(0, 100))).isEqualTo(100);
        assertThat(after(report(0, 0), report(0, 100), report(0, 100))).isEqualTo(100);
        assertThat(after(report(0, 0), report(0, 100))).isEqualTo(100);
        assertThat(after(report(0, 900), report(0, 100))).isEqualTo(100);
        assertThat(after(report(0, 20), report(0, 30))).isEqualTo(30);
    }
}
