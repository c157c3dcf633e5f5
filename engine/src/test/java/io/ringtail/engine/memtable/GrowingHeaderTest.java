package io.ringtail.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class GrowingHeaderTest {
    @Test
    void aSetThatGrowsMemberByMemberLeavesFewCellsBehind() {
        Key key = new Key().set(0, new byte[] {'s'});
        Record header = new Record();
        try (Memtable memtable = new Memtable(1 << 20)) {
            long emptyBytes = memtable.usedBytes();
            for (int member = 0; member < 128; member++) {
                byte[] name = Integer.toString(10_000 + member).getBytes(StandardCharsets.US_ASCII);
                ElementChanges change = new ElementChanges().begin(CollectionType.SET);
                change.put(name, 0, name.length, name, 0, 0, 0, false);
                header.changeElements(1 + member, 7, change, new Context().of(header), member == 0, 0);
                assertThat(memtable.writer().merge(key, header)).isTrue();
            }

            assertThat(memtable.usedBytes() - emptyBytes).isLessThan(4L * header.size());
        }
    }
}
