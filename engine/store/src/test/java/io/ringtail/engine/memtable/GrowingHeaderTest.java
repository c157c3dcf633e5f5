package io.ringtail.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrowingHeaderTest {
    @ParameterizedTest
    @CsvSource({"128, 0", "19, 90"})
    void aHashThatGrowsFieldByFieldLeavesFewCellsBehind(int fields, int valueSize) {
        Key key = new Key().set(0, new byte[] {'s'});
        Record header = new Record();
        try (Memtable memtable = new Memtable(1 << 20)) {
            long emptyBytes = memtable.usedBytes();
            for (int field = 0; field < fields; field++) {
                byte[] name = Integer.toString(10_000 + field).getBytes(StandardCharsets.US_ASCII);
                ElementChanges change = new ElementChanges().begin(CollectionType.HASH);
                change.put(name, 0, name.length, new byte[valueSize], 0, valueSize, 0, false);
                header.changeElements(1 + field, 7, change, new Context().of(header), field == 0, 0);
                assertThat(memtable.writer().merge(key, header)).isTrue();
            }

            assertThat(memtable.usedBytes() - emptyBytes).isLessThan(4L * header.size());
        }
    }
}
