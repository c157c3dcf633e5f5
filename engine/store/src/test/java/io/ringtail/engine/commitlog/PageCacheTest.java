package io.ringtail.engine.commitlog;

import static io.ringtail.engine.commitlog.SegmentWriter.CACHE_STEP_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.engine.io.WritableFile;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the log asks the system to drop from the page cache. */
final class PageCacheTest {
    private final List<Long> dropped = new ArrayList<>();

    @Test
    void theLogGivesItsPagesBackInStepsAndKeepsThoseOfItsEnd(@TempDir Path directory) throws IOException {
        byte[] value = new byte[100_000];
        try (CommitLog log = CommitLog.open(watched(FileSystem.class, new LocalFileSystem()), directory,
                CommitLogOptions.of(42, null), LogPosition.START, new Ignored(), new ReentrantLock(),
                CommitLogListener.NONE)) {
            for (int i = 1; log.appendedBytes() < 2.5 * CACHE_STEP_BYTES; i++) {
                log.add(new Key().set(0, new byte[] {1}), new Record().setValue(i, 7, 0, value, 0, value.length));
                log.append();
                log.runOnce();
            }
            assertThat(dropped).containsExactly(CACHE_STEP_BYTES, 2 * CACHE_STEP_BYTES);
        }
    }

    private <T> T watched(Class<T> type, Object real) {
        Class<?>[] types = {type};
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), types, (_, method, arguments) -> {
            if (method.getName().equals("dropFromCache")) {
                dropped.add((Long) arguments[0]);
            }
            Object result = method.invoke(real, arguments);
            return result instanceof WritableFile ? watched(WritableFile.class, result) : result;
        }));
    }

    private static final class Ignored implements CommitLogReplay {
        @Override
        public void record(Key key, Record record) {}

        @Override
        public void clear(int database, long hlc) {}
    }
}
