package io.ringtail.cluster.fetch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** A command on tens of thousands of fields holds all their records at once. */
class FetchedElementsTest {
    private static final int COUNT = 10_000;
    private static final byte[] VALUE = "value".getBytes(UTF_8);

    private final Key field = MemberKeys.set(
            new Key(), new Key().set(0, "hash".getBytes(UTF_8)), CollectionType.HASH.id(), VALUE, 0, VALUE.length);
    private final Record element = new Record().addSibling(7, 1, new Context(), VALUE, 0, VALUE.length, 0);

    @Test
    void anElementTakesNoMoreHeapThanTheBudgetCountsForIt() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        FetchedRecord[] entries = new FetchedRecord[COUNT];
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < COUNT; i++) {
            entries[i] = new FetchedRecord();
            entries[i].await(field);
            entries[i].keepCopy(element);
        }
        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / COUNT).isLessThan(FetchedMemory.KEY_BYTES);

        Record read = new Record();
        assertThat(entries[0].readWhole(read) && read.isLive(0)).isTrue();
        assertThat(read.value()).isEqualTo(VALUE);
    }

    @Test
    void anEntryThatIsUsedAgainForgetsItsElement() {
        FetchedRecord entry = new FetchedRecord();
        entry.await(field);
        entry.keepCopy(element);
        entry.await(field);
        entry.keepCopy(new Record());
        assertThat(entry.record().isEmpty()).isTrue();
    }
}
