package io.ringtail.engine.resident;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.tree.EntryBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Deltas as {@code docs/formats/trees.md} has them, replayed over a list whose root has the time 100. */
class DeltaReplayTest {
    private static final Key KEY = new Key().set(0, new byte[] {'q'});

    private final List<String> reports = new ArrayList<>();
    private Store store;

    @BeforeEach
    void storeRoot() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withoutThreads()
                .withSizes(1 << 20, 1 << 20, 1 << 20, 1 << 20);
        store = Store.open(options, new StoreListener() {
            @Override
            public void backgroundFailure(String what, IOException cause) {
                reports.add(cause.getMessage());
            }
        });
        store.writeLock().lock();
        try (StoreSession data = store.session()) {
            TreeRecords records = new TreeRecords(data, KEY, 100, store.actor());
            records.tree.add(new EntryBytes().addByte('a'), new byte[] {'1'}, 0, 1);
            records.save();
        } finally {
            store.writeLock().unlock();
        }
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private static ByteBuffer delta(long baseHlc, int later, int... steps) {
        EntryBytes bytes = new EntryBytes().addLong(baseHlc).addByte(later);
        for (int each : steps) {
            bytes.addByte(each);
        }
        return ByteBuffer.wrap(bytes.copy());
    }

    /** Returns the keys and values by turns, and the summary. */
    private String replay(ByteBuffer... deltas) throws IOException {
        CommitLogReplay replay = store.unlogged();
        for (ByteBuffer delta : deltas) {
            replay.delta(KEY, delta);
        }
        replay.end();
        try (StoreSession data = store.session()) {
            TreeRecords records = new TreeRecords(data, KEY, 1000, store.actor());
            StringBuilder found = new StringBuilder();
            for (long rank = 0; rank < records.tree.count(); rank++) {
                found.append((char) records.tree.seek(rank).key()[0])
                        .append((char) records.tree.value()[0]);
            }
            return found + " " + records.tree.summary(0);
        }
    }

    @Test
    void eachKindOfStepIsMadeAgain() throws IOException {
        assertThat(replay(
                        delta(100, 1, 1, 1, 'b', 1, '2', 1, 1, 'c', 1, '3'),
                        delta(101, 5, 2, 2, 1, '4', 3, 0, 1, 4, 0, 3)))
                .isEqualTo("b2c4 -2");
        assertThat(reports).isEmpty();
    }

    @Test
    void aDeltaThatTheRootHasAlreadyIsLeftOut() throws IOException {
        assertThat(replay(delta(99, 1, 3, 0, 1), delta(100, 1, 1, 1, 'b', 1, '2')))
                .isEqualTo("a1b2 0");
        assertThat(reports).isEmpty();
    }

    @Test
    void aLostDeltaVoidsTheLaterOnesAndIsReported() throws IOException {
        assertThat(replay(delta(100, 1, 1, 1, 'b', 1, '2'), delta(102, 1, 3, 0, 1)))
                .isEqualTo("a1b2 0");
        assertThat(reports).singleElement().asString().contains("\"q\" in database 0 are left out");
    }

    @Test
    void aDeltaThatDoesNotFitIsLeftOutAsAWhole() throws IOException {
        assertThat(replay(delta(100, 1, 1, 1, 'b', 1, '2', 3, 7, 1))).isEqualTo("a1 0");
        assertThat(reports).hasSize(1);
    }
}
