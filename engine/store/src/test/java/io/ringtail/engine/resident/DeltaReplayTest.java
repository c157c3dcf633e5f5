package io.ringtail.engine.resident;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.PageId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Deltas as {@code docs/formats/trees.md} has them, replayed over a list whose root has the time 100. */
class DeltaReplayTest {
    private static final Key KEY = new Key().set(0, new byte[] {'q'});

    private final List<String> reports = new ArrayList<>();
    private Store store;
    private int writer;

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
            writer = records.tree.writer();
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

    /** A step 6 with a key of one byte. */
    private static int[] entry(int flags, char key, int... value) {
        return joined(new int[] {6, flags << 5, 0, 1 << 2, value.length, key}, value);
    }

    private static int[] removal(char key) {
        return entry(6, key);
    }

    /** The steps that add an entry whose value of one byte is a record with a number. */
    private static int[] large(char key, int number, char value) {
        return joined(new int[] {7, number, 1, value}, entry(1, key, 0, 0, 0, number, 0, 0, 0, 1));
    }

    /** A step 8. */
    private int[] freed(long hlc, int number) {
        byte[] id = new PageId(hlc, writer, number).bytes();
        return joined(
                new int[] {8}, IntStream.range(0, id.length).map(i -> id[i]).toArray());
    }

    private static int[] joined(int[]... steps) {
        return Arrays.stream(steps).flatMapToInt(Arrays::stream).toArray();
    }

    private String replay(ByteBuffer... deltas) throws IOException {
        CommitLogReplay replay = store.unlogged();
        for (ByteBuffer delta : deltas) {
            replay.delta(KEY, delta);
        }
        replay.end();
        return stored();
    }

    /** Returns the keys and the first bytes of the values by turns, and the summary. */
    private String stored() {
        try (StoreSession data = store.session()) {
            TreeRecords records = new TreeRecords(data, KEY, 1000, store.actor());
            StringBuilder found = new StringBuilder();
            for (long rank = 0; rank < records.tree.count(); rank++) {
                found.append((char) records.tree.seek(rank).key()[0])
                        .append((char) records.tree.value()[0]);
            }
            assertThat(records.leaked()).isEmpty();
            return found + " " + records.tree.summary(0);
        }
    }

    @Test
    void entriesAreMadeAgainInTheirOrder() throws IOException {
        assertThat(replay(
                        delta(100, 1, joined(entry(0, 'b', '2'), entry(0, 'c', '3'))),
                        delta(101, 5, joined(new int[] {4, 0, 3}, entry(2, 'c', '4'), removal('a')))))
                .isEqualTo("b2c4 -2");
        assertThat(reports).isEmpty();
    }

    @Test
    void onlyTheLargeValuesThatAreLeftBecomeRecords() throws IOException {
        assertThat(replay(
                        delta(100, 1, joined(large('b', 0, '8'), large('c', 1, '9'))),
                        delta(101, 1, joined(removal('b'), freed(101, 0)))))
                .isEqualTo("a1c9 0");
        assertThat(reports).isEmpty();
    }

    @Test
    void valuesOfAnUnfinishedWriteBackAreKeptOrFreed() throws IOException {
        CommitLogReplay replay = store.unlogged();
        replay.delta(KEY, delta(100, 1, joined(large('b', 0, '8'), large('c', 1, '9'))));
        // A rewrite of the log has the second value once more.
        for (int number : new int[] {0, 1, 1}) {
            byte[] id = new PageId(101, writer, number).bytes();
            replay.record(
                    MemberKeys.set(new Key(), KEY, CollectionType.LIST.id(), id, 0, id.length),
                    new Record().addSibling(101, store.actor(), null, new byte[] {(byte) ('8' + number)}, 0, 1, 0));
        }
        replay.delta(KEY, delta(101, 1, joined(removal('b'), freed(101, 0))));
        replay.end();

        assertThat(stored()).isEqualTo("a1c9 0");
    }

    @Test
    void entriesAndValuesAreTakenBackIfTheirDeltaDoesNotFit() throws IOException {
        assertThat(replay(delta(100, 1, joined(large('b', 0, '8'), removal('a'), new int[] {3, 7, 1}))))
                .isEqualTo("a1 0");
        assertThat(reports).hasSize(1);
    }

    @Test
    void theStepsOfOlderVersionsAddAndFreeLargeValues() throws IOException {
        int[] size = {0x80, 0x10};
        int[] value = IntStream.generate(() -> '7').limit(2048).toArray();

        assertThat(replay(
                        delta(100, 1, joined(new int[] {1, 1, 'b'}, size, value, new int[] {1, 1, 'c'}, size, value)),
                        delta(101, 1, 2, 1, 1, '4')))
                .isEqualTo("a1b4c7 0");
        assertThat(reports).isEmpty();
    }

    @Test
    void theStepsOfOlderVersionsAreMadeAgain() throws IOException {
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
