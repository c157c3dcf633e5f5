package io.ringtail.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** A request to read ahead runs on another thread, so it must keep its table mapped, and no longer than that. */
final class ReadAheadOfTablesTest {

    private static final Path TABLE = Path.of("/store/1");

    private final SimulatedFileSystem files = new SimulatedFileSystem();

    private void readAheadAndDrop(Executor readAhead) throws IOException {
        Key key = new Key().set(0, new byte[] {1});
        files.createDirectories(Path.of("/store"));
        try (SstableWriter writer = new SstableWriter(files, TABLE, 1, 1, SstableOptions.DEFAULT)) {
            writer.add(key, new Record().setValue(1, 1, 0, new byte[9], 0, 9));
            writer.finish();
        }
        SstableContext context =
                new SstableContext(files, new BlockCache(1 << 20), Runnable::run, (_, _) -> {}, _ -> {}, readAhead);
        Sstable table = Sstable.open(context, TABLE, 1);
        table.readAhead(key);
        table.markObsolete();
        table.release();
    }

    @Test
    void aTableOutlivesTheRequestsThatWait() throws IOException {
        List<Runnable> waiting = new ArrayList<>();
        readAheadAndDrop(waiting::add);
        assertThat(files.exists(TABLE)).isTrue();
        waiting.forEach(Runnable::run);
        assertThat(files.exists(TABLE)).isFalse();
    }

    @Test
    void aRefusedRequestHoldsNothing() throws IOException {
        readAheadAndDrop(_ -> {
            throw new RejectedExecutionException();
        });
        assertThat(files.exists(TABLE)).isFalse();
    }
}
