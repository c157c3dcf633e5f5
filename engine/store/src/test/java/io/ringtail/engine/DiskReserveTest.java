package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.io.WritableFile;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.WriteKind;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store fills its disk, and is emptied again. */
final class DiskReserveTest {
    private static final Path DIRECTORY = Path.of("/store");
    private static final long DISK_BYTES = 24 << 20;

    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private final Record record = new Record();
    private final Random random = new Random(1);
    private long millis = 1_000_000;
    private long hlc;
    private int fillers;
    private int written;
    private int valueBytes = 8000;
    private Store store;

    @BeforeEach
    void openOnSmallDisk() throws IOException {
        files.capacity(DISK_BYTES);
        store = Store.open(DiskReserve.keptBy(options()), StoreListener.NONE);
    }

    @AfterEach
    void close() throws IOException {
        store.abandon();
    }

    private StoreOptions options() {
        return StoreOptions.of(DIRECTORY)
                .withFileSystem(files)
                .withSizes(32 << 20, 0, 64 << 20, 2 << 20)
                .withSources(new StoreSources(() -> millis, () -> millis * 1_000_000, random::nextLong))
                .withoutThreads();
    }

    private static Key key(int index) {
        return new Key().set(0, ("key" + index).getBytes(StandardCharsets.UTF_8));
    }

    private byte[] value(int index) {
        byte[] value = new byte[valueBytes];
        new Random(index).nextBytes(value);
        return value;
    }

    private long tick() {
        hlc = Math.max(hlc + 1, millis << 16);
        return hlc;
    }

    private void write(WriteKind kind, int index, Record version) throws IOException {
        assertThat(store.refusal(kind)).isNull();
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            session.merge(key(index), version);
        } finally {
            store.writeLock().unlock();
        }
        store.append();
    }

    private void fill() throws IOException {
        while (store.refusal() == null) {
            write(WriteKind.ADDS, written, record.setValue(tick(), 1, 0, value(written), 0, valueBytes));
            if (++written % 20 == 0) {
                pass(1);
            }
        }
        assertThat(store.refusal()).startsWith("MISCONF").contains("no space left");
    }

    /** Until time alone makes no more room. */
    private void fillForGood() throws IOException {
        while (store.refusal() == null) {
            fill();
            pass(20);
        }
    }

    private void pass(int tenths) {
        for (int i = 0; i < tenths; i++) {
            millis += 100;
            int steps = 0;
            while (store.runMaintenance()) {
                assertThat(++steps).isLessThan(10_000);
            }
        }
    }

    private void anotherProgramTakesTheRest() throws IOException {
        try (WritableFile filler = files.create(DIRECTORY.resolve("filler" + fillers++))) {
            filler.reserve(files.usableBytes(DIRECTORY));
        }
    }

    private void crashAndFindNoByteLeft() throws IOException {
        store.awaitDurable();
        store.abandon();
        anotherProgramTakesTheRest();
        store = Store.open(DiskReserve.keptBy(options()), StoreListener.NONE);
    }

    private void delete(IntPredicate which) throws IOException {
        for (int i = 0; i < written; i++) {
            if (which.test(i)) {
                write(WriteKind.REMOVES, i, record.setTombstone(tick(), 1));
            }
        }
    }

    private void clear() throws IOException {
        assertThat(store.refusal(WriteKind.URGENT)).isNull();
        store.writeLock().lock();
        try {
            store.clear(0, tick());
        } finally {
            store.writeLock().unlock();
        }
        store.append();
    }

    private void assertRecovers(long freeBytes, IntPredicate isGone) throws IOException {
        pass(80);
        assertThat(store.refusal()).isNull();
        assertThat(files.usableBytes(DIRECTORY)).isGreaterThan(freeBytes);
        crashAndFindNoByteLeft();
        try (StoreSession session = store.session()) {
            for (int i = 0; i < written; i++) {
                boolean isLive = session.get(key(i), record, true) == Lookup.FOUND && record.isLive(millis);
                assertThat(isLive ? record.value() : null).as("key %d", i).isEqualTo(isGone.test(i) ? null : value(i));
            }
        }
    }

    /** In a cluster the tombstones have to stay for a while. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletingAFifthOfTheKeysMakesRoom(boolean keepsTombstones) throws IOException {
        store.tombstoneRule(keepsTombstones ? TombstoneRule.KEEP : TombstoneRule.ALONE);
        fillForGood();
        assertThat((long) written * valueBytes).isGreaterThan(DISK_BYTES / 2);
        delete(i -> i % 5 == 0);
        assertRecovers(DISK_BYTES / 10, i -> i % 5 == 0);
    }

    @Test
    void expiriesThatAreSetOnAFullDiskMakeRoom() throws IOException {
        fillForGood();
        for (int i = 0; i < written; i += 3) {
            write(WriteKind.MIXED, i, record.setExpiry(tick(), 1, millis + 1000));
        }
        assertRecovers(DISK_BYTES / 6, i -> i % 3 == 0);
    }

    @Test
    void deletingWorksAfterACrashAtTheFirstRefusal() throws IOException {
        fill();
        crashAndFindNoByteLeft();
        delete(i -> i % 2 == 0);
        assertRecovers(DISK_BYTES / 5, i -> i % 2 == 0);
    }

    @Test
    void clearingWorksAfterAnotherProgramHasFilledTheDisk() throws IOException {
        fillForGood();
        anotherProgramTakesTheRest();
        pass(20);
        clear();
        assertRecovers(DISK_BYTES / 2, _ -> true);
    }

    @Test
    void removalsThatFreeNothingLeaveRoomForClearing() throws IOException {
        store.tombstoneRule(TombstoneRule.KEEP);
        fillForGood();
        for (int i = written; store.refusal(WriteKind.REMOVES) == null; i++) {
            write(WriteKind.REMOVES, i, record.setValue(tick(), 1, 0, value(i), 0, valueBytes));
            pass(i % 50 == 0 ? 1 : 0);
        }
        assertThat(store.refusal(WriteKind.REMOVES)).contains("FLUSHALL");
        clear();
        assertRecovers(DISK_BYTES / 2, _ -> true);
    }

    /** Tombstones of small values take nearly as much room as they free, and more than the reserve has. */
    @Test
    void removalsThatOutrunReclaimingWaitAndAreNeverRefused() throws IOException {
        valueBytes = 20;
        while (written < 50_000) {
            write(WriteKind.ADDS, written, record.setValue(tick(), 1, 0, value(written), 0, valueBytes));
            pass(++written % 1000 == 0 ? 1 : 0);
        }
        store.flush();
        anotherProgramTakesTheRest();
        store.keep(Map.of());
        int waits = 0;
        for (int i = 0; i < written; i++) {
            while (store.asksToWait(WriteKind.REMOVES)) {
                waits++;
                pass(1);
            }
            write(WriteKind.REMOVES, i, record.setTombstone(tick(), 1));
        }
        assertThat(waits).isPositive();
        assertRecovers(1 << 20, _ -> true);
    }

    @Test
    void aWriteThatWouldUseUpTheReserveIsRefusedAlone() throws IOException {
        assertThat(store.refusal(WriteKind.ADDS, DISK_BYTES / 2)).contains("too full");
        assertThat(store.refusal(WriteKind.ADDS, DISK_BYTES / 8)).isNull();
    }

    /** The log of such a store holds one memtable that is larger than all the room there is. */
    @Test
    void aStoreThatFilledItsDiskWithoutAReserveIsEmptiedWithAFewMegabytes() throws IOException {
        store.close();
        for (Path piece : files.list(DIRECTORY.resolve(DiskReserve.DIRECTORY))) {
            files.delete(piece);
        }
        store = Store.open(options(), StoreListener.NONE);
        fill();
        store.close();
        files.capacity(DISK_BYTES + (3 << 20));
        store = Store.open(DiskReserve.keptBy(options()), StoreListener.NONE);
        pass(20);
        delete(i -> i >= 50);
        assertRecovers(DISK_BYTES / 2, i -> i >= 50);
    }

    @Test
    void aBackupThatDoesNotEndGivesWay() throws IOException {
        store.backups().pin(1);
        fillForGood();
        assertThat((long) written * valueBytes).isGreaterThan(DISK_BYTES / 2);
        clear();
        assertRecovers(DISK_BYTES / 2, _ -> true);
    }

    @Test
    void theArchivedLogGivesWay() throws IOException {
        store.backups().pin(1);
        store.backups().unpin(1);
        fillForGood();
        assertThat((long) written * valueBytes).isGreaterThan(DISK_BYTES / 2);
        clear();
        assertRecovers(DISK_BYTES / 2, _ -> true);
    }
}
