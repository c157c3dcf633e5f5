package io.ringtail.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.commitlog.ArchivedLog;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The changes of a long command are in the store whole or not at all, whenever the power goes. */
final class SpillsTest {
    private static final Path STORE = Path.of("/store");
    private static final Key COLLECTION = new Key().set(0, "collection".getBytes(US_ASCII));
    private static final byte[] VALUE = new byte[1000];

    /** They fill four chunks. */
    private static final List<Key> ELEMENTS = IntStream.range(0, 900)
            .mapToObj(i -> Integer.toString(i).getBytes(US_ASCII))
            .map(name -> MemberKeys.set(new Key(), COLLECTION, CollectionType.HASH.id(), name, 0, name.length))
            .sorted((one, other) -> Arrays.compareUnsigned(one.bytes(), 0, one.size(), other.bytes(), 0, other.size()))
            .toList();

    private final SimulatedFileSystem disk = new SimulatedFileSystem();
    private final List<String> failures = new ArrayList<>();

    private Store open(long memtableBytes) throws IOException {
        StoreOptions options = StoreOptions.of(STORE)
                .withoutThreads()
                .withFileSystem(disk)
                .withSyncPolicy(SyncPolicy.NO)
                .withSizes(memtableBytes, 0, 1 << 20, 1 << 20);
        return Store.open(options, new StoreListener() {
            @Override
            public void backgroundFailure(String what, IOException cause) {
                failures.add(what);
            }
        });
    }

    private static Spill spill(Store store) {
        Spill spill = store.spills().create();
        ELEMENTS.forEach(key -> spill.add(key, new Record().setValue(1, 1, 0, VALUE, 0, VALUE.length)));
        spill.endCommand();
        spill.sync();
        return spill;
    }

    private static void commit(Store store, Spill spill) throws IOException {
        store.writeLock().lock();
        try {
            store.spills().commit(spill);
            write(store, COLLECTION, 1);
        } finally {
            store.writeLock().unlock();
        }
        long ignored = store.append();
        store.awaitDurable();
    }

    private static void write(Store store, Key key, long hlc) {
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            session.merge(key, new Record().setValue(hlc, 1, 0, VALUE, 0, 1));
        } finally {
            store.writeLock().unlock();
        }
    }

    private static void settle(Store store) {
        for (int i = 0; store.runMaintenance(); i++) {
            assertThat(i).as("steps of maintenance").isLessThan(1000);
        }
    }

    private static int storedElements(Store store) throws IOException {
        int count = 0;
        try (StoreSession session = store.session()) {
            for (Key key : ELEMENTS) {
                count += session.get(key, new Record(), true) == Lookup.FOUND ? 1 : 0;
            }
        }
        return count;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void aCommittedSpillIsMergedWhereverAPowerCutInterruptsIt(int steps) throws IOException {
        Store first = open(256 << 10);
        commit(first, spill(first));
        for (int i = 0; i < steps; i++) {
            boolean ignored = first.runMaintenance();
        }
        first.abandon();
        disk.powerCut(new SplittableRandom(steps));

        try (Store store = open(256 << 10)) {
            assertThat(store.spills().isMerging(COLLECTION.token()) || storedElements(store) == ELEMENTS.size())
                    .isTrue();
            settle(store);
            assertThat(store.spills().isMerging(COLLECTION.token())).isFalse();
            assertThat(storedElements(store)).isEqualTo(ELEMENTS.size());
            assertThat(disk.list(STORE.resolve("spill"))).isEmpty();
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void aStopLeavesTheRestToTheNextStart() throws IOException {
        try (Store store = open(8 << 20)) {
            commit(store, spill(store));
        }
        try (Store store = open(8 << 20)) {
            store.spills().finish();
            assertThat(storedElements(store)).isEqualTo(ELEMENTS.size());
        }
    }

    @Test
    void aSpillWithoutACommitLeavesNothing() throws IOException {
        Store first = open(8 << 20);
        assertThat(spill(first).chunkCount()).isEqualTo(4);
        first.abandon();
        try (Store store = open(8 << 20)) {
            settle(store);
            assertThat(storedElements(store)).isZero();
            assertThat(disk.list(STORE.resolve("spill"))).isEmpty();
        }
    }

    @Test
    void aDamagedSpillIsReportedAndHoldsUpItsKeyNoLonger() throws IOException {
        Store first = open(8 << 20);
        commit(first, spill(first));
        first.abandon();
        Path file = disk.list(STORE.resolve("spill")).getFirst();
        byte[] content = disk.content(file);
        content[content.length - 1] ^= 1;
        disk.overwrite(file, content);
        try (Store store = open(8 << 20)) {
            settle(store);
            assertThat(store.spills().isMerging(COLLECTION.token())).isFalse();
        }
        assertThat(failures).singleElement().asString().contains("incomplete");
    }

    @Test
    void aLogThatIsCutDuringAMergeYieldsAllElementsAndNoLaterWrite() throws IOException {
        long end;
        try (Store store = open(8 << 20)) {
            commit(store, spill(store));
            assertThat(store.runMaintenance()).isTrue();
            write(store, new Key().set(0, "later".getBytes(US_ASCII)), 2);
            settle(store);
            end = store.append();
        }
        assertThat(replayedTimes(end, 1)).hasSize(1 + ELEMENTS.size()).containsOnly(1L);
    }

    /** A long command has versions from its start on, so its frame may seem to be from before the moment. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9})
    void aLogThatEndsDuringAMergeYieldsThatCommandWholeOrNotAtAll(int steps) throws IOException {
        try (Store store = open(8 << 20)) {
            commit(store, spill(store));
            assertThat(store.runMaintenance()).isTrue();
            commit(store, spill(store));
            // The first spill needs four more steps: three chunks and its end.
            for (int i = 0; i < 4 + steps; i++) {
                boolean ignored = store.runMaintenance();
            }
            long end = store.append();
            boolean isSecondMerged = !store.spills().isMerging(COLLECTION.token());
            settle(store);
            assertThat(replayedTimes(end, 1)).hasSize((isSecondMerged ? 2 : 1) * (1 + ELEMENTS.size()));
        }
    }

    private List<Long> replayedTimes(long end, long throughHlc) throws IOException {
        List<Long> times = new ArrayList<>();
        ArchivedLog.replay(
                disk, ArchivedLog.segments(disk, STORE.resolve("log")), 0, end, throughHlc, new CommitLogReplay() {
                    @Override
                    public void record(Key key, Record record) {
                        times.add(record.maxHlc());
                    }

                    @Override
                    public void clear(int database, long hlc) {}
                });
        return times;
    }
}
