package io.ringtail.engine.resident;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreListener.ReplayPhase;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.StoreSources;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.resident.Residents.Maintenance;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.engine.tree.EntryBytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a start has to do after a crash stays small, however many cheap bytes the log might hold. */
class BoundedReplayTest implements Patience, StoreListener {
    private static final Key TREE = new Key().set(0, new byte[] {'t'});
    private static final Key STRING = new Key().set(0, new byte[] {'s'});
    private static final int WRITES = 100_000;

    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private final Map<ReplayPhase, Long> totalBytes = new EnumMap<>(ReplayPhase.class);
    private long hlc = 100;
    private long flushedEntries;
    private long nanos;
    private long nanosPerReading;
    private boolean serves;
    private Key tree = TREE;
    private Store store;
    private StoreSession data;
    private ResidentSession residents;

    @Override
    public boolean mayWait() {
        return true;
    }

    @Override
    public void checkMayWait() {}

    @Override
    public void replaying(ReplayPhase phase, long done, long total) {
        assertThat(done).isBetween(0L, total);
        totalBytes.put(phase, total);
    }

    @Override
    public void flushed(long entries, long memtableBytes, long tableBytes, long tookNanos) {
        flushedEntries += entries;
    }

    /** No bound in bytes is ever reached. */
    private void open(long segmentBytes) throws IOException {
        StoreSources system = StoreSources.SYSTEM;
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(files)
                .withoutThreads()
                .withSources(new StoreSources(system.wallMillis(), () -> nanos += nanosPerReading, system.randoms()))
                .withSizes(64 << 10, 32 << 20, 1 << 20, segmentBytes);
        store = serves ? Store.openToServe(options, this) : Store.open(options, this);
        data = store.session();
        residents = new ResidentSession(store.residents(), this);
    }

    private void killAndStart() throws IOException {
        long ignored = store.append();
        data.close();
        store.abandon();
        nanosPerReading = 1_000_000_000;
        open(4 << 20);
    }

    @AfterEach
    void close() throws IOException {
        data.close();
        store.close();
    }

    private void write(int count, IntConsumer one) throws IOException {
        for (int i = 0; i < count; i++) {
            int number = i;
            store.writeLock().runLocked(() -> one.accept(number));
            if (i % 500 == 499) {
                long ignored = store.append();
                while (store.runMaintenance()) {
                    data.release();
                }
            }
        }
    }

    private static Key numbered(int number) {
        return new Key().set(0, new byte[] {(byte) (number >> 8), (byte) number});
    }

    private void setString(Key key) {
        data.merge(key, new Record().setValue(++hlc, store.actor(), 0, new byte[1], 0, 1));
    }

    private void put(long number, int valueBytes) {
        TreeHandle handle = TreeRecords.handle(residents, data, tree);
        if (!handle.find(tree, CollectionType.LIST, null)) {
            TreeRecords records = new TreeRecords(data, tree, ++hlc, store.actor());
            records.tree.add(new EntryBytes().addByte(0), new byte[1], 0, 1);
            records.save();
            assertThat(handle.admit(tree, records.header)).isTrue();
        }
        handle.change(++hlc).put(new EntryBytes().addLong(number), new EntryBytes().add(new byte[valueBytes]));
        residents.commit();
        residents.end();
    }

    private long storedCount() {
        return new TreeRecords(data, TREE, ++hlc, store.actor()).tree.count();
    }

    @Test
    void manySmallRecordsAreNotAllReplayed() throws IOException {
        open(4 << 20);
        write(WRITES, _ -> setString(STRING));
        killAndStart();
        assertThat(store.statistics().replayedEntries()).isLessThan(WRITES / 4);
    }

    @Test
    void manySmallDeltasAreNotAllApplied() throws IOException {
        open(4 << 20);
        write(WRITES, number -> put(number % 10, number % 3));
        long loggedBytes = store.statistics().logBytesWritten();
        killAndStart();
        assertThat(totalBytes.get(ReplayPhase.DELTAS)).isLessThan(loggedBytes / 8);
        assertThat(storedCount()).isEqualTo(11);
    }

    @Test
    void oneOldDeltaDoesNotKeepTheLogOfAllOtherKeys() throws IOException {
        open(512 << 10);
        write(1, number -> put(number, 1));
        write(WRITES / 3, _ -> setString(STRING));
        killAndStart();
        assertThat(store.statistics().replayedEntries()).isLessThan(WRITES / 4);
        assertThat(storedCount()).isEqualTo(2);
    }

    @Test
    void flushedRecordsStayOutOfTheMemtableAlthoughADeltaKeepsTheirLog() throws IOException {
        open(4 << 20);
        write(1, number -> put(number, 1));
        int count = 3000;
        write(count, number -> setString(numbered(number)));
        flushedEntries = 0;

        killAndStart();
        store.flush();

        assertThat(flushedEntries).isLessThan(count / 2);
        assertThat(storedCount()).isEqualTo(2);
        for (int number = 0; number < count; number++) {
            assertThat(data.get(numbered(number), new Record(), true)).isEqualTo(Lookup.FOUND);
        }
    }

    @Test
    void aLargeTreeThatAStartLeavesDirtyOutlivesFlushesAndTheNextCrash() throws IOException {
        open(4 << 20);
        // The write-back of the smaller tree fills several memtables.
        for (Key each : List.of(numbered(1), TREE)) {
            tree = each;
            int count = each == TREE ? 6000 : 300;
            store.writeLock().runLocked(() -> IntStream.range(0, count).forEach(number -> put(number, 900)));
        }
        serves = true;
        killAndStart();
        assertThat(store.residents().count()).isEqualTo(1);
        assertThat(storedCount()).isEqualTo(1);

        serves = false;
        killAndStart();

        assertThat(storedCount()).isEqualTo(6001);
    }

    @Test
    void anOverdueWriteBackTakesLongerSteps() throws IOException {
        open(4 << 20);
        for (int i = 0; i < WRITES / 4; i++) {
            int number = i;
            store.writeLock().runLocked(() -> put(number, 100));
        }
        long ignored = store.append();
        long bytesBefore = store.statistics().logBytesWritten();

        assertThat(store.residents().maintain(false, false)).isEqualTo(Maintenance.URGENT);

        assertThat(store.statistics().logBytesWritten() - bytesBefore).isGreaterThan(1 << 20);
    }

    @Test
    void aSlowStepOfAWriteBackEndsEarly() throws IOException {
        open(4 << 20);
        store.writeLock().runLocked(() -> IntStream.range(0, 1000).forEach(number -> put(number, 300)));
        long ignored = store.append();
        long bytesBefore = store.statistics().logBytesWritten();
        nanosPerReading = 10_000_000;

        assertThat(store.residents().maintain(false, true)).isEqualTo(Maintenance.URGENT);

        assertThat(store.statistics().logBytesWritten() - bytesBefore).isBetween(1L, 64L << 10);
    }

    @Test
    void aStartTellsItsProgressAndThenTakesWrites() throws IOException {
        open(4 << 20);
        write(2000, number -> put(number, 1000));
        killAndStart();
        assertThat(store.refusal()).isNull();
        assertThat(totalBytes).containsOnlyKeys(ReplayPhase.values());
        assertThat(storedCount()).isEqualTo(2001);
    }
}
