package io.ringtail.cluster.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.watch.Deadlines.Deadline;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DeadlinesTest {

    private final Deadlines deadlines = new Deadlines(3_200L * at(0).heapBytes());

    private static Deadline at(long millis) {
        return new Deadline(millis, ByteBuffer.allocate(Long.BYTES).putLong(0, millis), 0, 0, List.of());
    }

    private void add(long firstMillis, int count) {
        LongStream.range(firstMillis, firstMillis + count).forEach(millis -> deadlines.add(at(millis)));
    }

    @Test
    void farDeadlinesGetASmallShareOfTheRoom() {
        deadlines.nearUntil(10_000);

        add(20_000, 100);
        assertThat(deadlines.horizon()).isEqualTo(Deadline.NEVER);

        add(20_100, 100);
        assertThat(deadlines.horizon()).isEqualTo(at(20_100));

        add(0, 3_200);
        assertThat(deadlines.horizon()).isEqualTo(at(20_000));

        add(3_200, 1);
        assertThat(deadlines.horizon()).isEqualTo(at(3_200));
    }
}
