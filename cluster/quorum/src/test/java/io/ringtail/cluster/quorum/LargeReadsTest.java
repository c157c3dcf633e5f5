package io.ringtail.cluster.quorum;

import static io.ringtail.cluster.quorum.QuorumWorld.hlc;
import static io.ringtail.cluster.quorum.QuorumWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.Record;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Thousands of operations are kept for the next reads: with a large value each they would fill the heap. */
class LargeReadsTest {
    private static final int READS = 5;
    private static final int VALUE_BYTES = 100_000;

    @Test
    void aLargeRecordIsLeftToWhoeverReadIt() {
        try (QuorumWorld world = new QuorumWorld(3)) {
            List<Record> found = new ArrayList<>();
            for (int i = 0; i < READS; i++) {
                for (QuorumWorld.Node node : world.nodes) {
                    node.put(key("k" + i), hlc(0), value(i));
                }
                world.node(1).beginTurn();
                world.node(1).quorums.read(key("k" + i), null, (record, failure) -> found.add(record));
                world.pass(10);
            }
            assertThat(found).hasSize(READS).doesNotHaveDuplicates();
            for (int i = 0; i < READS; i++) {
                assertThat(new String(found.get(i).value(), StandardCharsets.UTF_8)).isEqualTo(value(i));
            }
        }
    }

    private static String value(int number) {
        return Integer.toString(number).repeat(VALUE_BYTES);
    }
}
