package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NotesTest {

    @Test
    void notesOutliveFlushesAndCrashesUntilTheyAreRemoved(@TempDir Path directory) throws IOException {
        StoreOptions options = StoreOptions.of(directory).withSizes(1 << 20, 0, 1 << 20, 1 << 20).withoutThreads();
        for (int life = 1; life <= 4; life++) {
            Store store = Store.open(options, StoreListener.NONE);
            List<Long> expected = LongStream.range(Math.max(1, life - 2), life).boxed().toList();
            assertThat(store.notes().all().keySet()).containsExactlyElementsOf(expected);
            store.notes().all().forEach((id, note) -> assertThat(note).containsExactly(id.byteValue()));
            store.writeLock().lock();
            try (StoreSession session = store.session()) {
                store.notes().put(life, new byte[] {(byte) life});
                store.notes().remove(life - 2L);
                session.merge(new Key().set(0, new byte[1]), new Record().setValue(life, 1, 0, new byte[1], 0, 1));
            } finally {
                store.writeLock().unlock();
            }
            long ignored = store.append();
            if (life < 3) {
                store.flush();
            }
            store.abandon();
        }
    }
}
