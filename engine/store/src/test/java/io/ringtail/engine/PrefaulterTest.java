package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class PrefaulterTest {
    private static final long CAPACITY_BYTES = 16 << 20;

    private static Record filledValue() {
        byte[] value = new byte[(int) Prefaulter.GROWTH_BYTES_MIN];
        Arrays.fill(value, (byte) 7);
        return new Record().setValue(1, 1, 0, value, 0, value.length);
    }

    @Test
    void onlyAGrowingMemtableIsPrefaultedAndOnlyAnEighthAhead() {
        try (Memtable memtable = new Memtable(CAPACITY_BYTES)) {
            MemtableHandle active = new MemtableHandle(memtable, LogPosition.of(0));
            assertThat(Prefaulter.isDue(active)).isFalse();

            assertThat(memtable.writer().merge(new Key().set(0, new byte[1]), filledValue()))
                    .isTrue();
            assertThat(Prefaulter.isDue(active)).isTrue();

            active.prefaultedBytes = memtable.usedBytes() + CAPACITY_BYTES / 8;
            assertThat(Prefaulter.isDue(active)).isFalse();
        }
    }
}
