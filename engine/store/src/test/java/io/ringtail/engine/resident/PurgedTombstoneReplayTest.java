package io.ringtail.engine.resident;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreBackups.Checkpoint;
import io.ringtail.engine.StoreBackups.Item;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.StoreSources;
import io.ringtail.engine.commitlog.ArchivedLog;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.manifest.Manifest;
import io.ringtail.engine.manifest.ManifestState;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.sstable.SstableFiles;
import io.ringtail.engine.tool.OfflineStore;
import io.ringtail.engine.tree.EntryBytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The store purges a dead record, another actor creates a tree under its key, and a replay meets the record again. */
class PurgedTombstoneReplayTest {
    private static final Key DIRTY = new Key().set(0, new byte[] {'d'});
    private static final Key RECREATED = new Key().set(0, new byte[] {'r'});
    private static final Path DIRECTORY = Path.of("/store");
    private static final Path RESTORED = Path.of("/restored");
    private static final long SETTLED_MILLIS = 2_000;

    /** How the first life of the key ends. */
    enum Death {
        DELETED,
        DELETED_AS_REGISTER,
        EXPIRED,
        EXPIRED_AS_STRING
    }

    private static final Patience PATIENT = new Patience() {
        @Override
        public boolean mayWait() {
            return true;
        }

        @Override
        public void checkMayWait() {}
    };

    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private final Random random = new Random(1);
    private final List<String> failures = new ArrayList<>();
    private long nowMillis = 1_000_000;
    private Store store;
    private StoreSession data;

    @ParameterizedTest
    @EnumSource
    void aRecreatedTreeKeepsItsDeltasWhenAReplayMeetsThePurgedTombstone(Death death) throws IOException {
        open();
        keepLog();
        die(death);
        purgeAndRecreate();
        cutPower();

        assertTreeIsWhole();
        cutPower();
        assertTreeIsWhole();
    }

    @ParameterizedTest
    @EnumSource
    void aRecreatedTreeKeepsItsDeltasAfterARepairOfTheLog(Death death) throws IOException {
        open();
        keepLog();
        die(death);
        purgeAndRecreate();
        stop();
        var _ = new OfflineStore(files, DIRECTORY).repairLogAtAnyLoss();
        open();

        assertTreeIsWhole();
    }

    @ParameterizedTest
    @EnumSource
    void aRestoreKeepsTheDeltasWhenTheArchivedLogHasThePurgedRecord(Death death) throws IOException {
        open();
        Checkpoint backup = backUp();
        die(death);
        purgeAndRecreate();
        restore(backup);

        assertTreeIsWhole();
    }

    @ParameterizedTest
    @EnumSource
    void aRestoreKeepsTheDeltasWhenATableOfTheBackupHasThePurgedRecord(Death death) throws IOException {
        open();
        die(death);
        store.flush();
        Checkpoint backup = backUp();
        assertThat(backup.tables()).isNotEmpty();
        purgeAndRecreate();
        restore(backup);

        assertTreeIsWhole();
    }

    @Test
    void aReplayReportsDeltasThatFitNoRootThoughTheExpiryIsLater() throws IOException {
        open();
        store.writeLock().runLocked(() -> {
            Record concurrent = new Record();
            ElementChanges root = new ElementChanges().begin(CollectionType.LIST);
            root.put(new byte[0], 0, 0, new byte[1], 0, 1, 0, false);
            concurrent.changeElements(tick(), 1, root, new Context(), true, 0);
            create(RECREATED);
            addInPlace(RECREATED);
            data.merge(RECREATED, header(RECREATED).expire(tick(), store.actor(), Long.MAX_VALUE));
            data.merge(RECREATED, concurrent);
        });
        cutPower();

        assertThat(failures).singleElement().asString().contains("are left out");
    }

    @AfterEach
    void close() throws IOException {
        data.close();
        store.close();
    }

    private long tick() {
        return ++nowMillis << 16;
    }

    private void keepLog() {
        store.writeLock().runLocked(() -> {
            create(DIRTY);
            addInPlace(DIRTY);
        });
    }

    private void die(Death death) {
        long actor = store.actor();
        store.writeLock().runLocked(() -> {
            create(RECREATED);
            Record header = header(RECREATED);
            Record dead = switch (death) {
                case DELETED -> header.addTombstone(tick(), actor, null);
                case DELETED_AS_REGISTER -> new Record().setTombstone(tick(), actor);
                case EXPIRED -> header.expire(tick(), actor, nowMillis + 1);
                case EXPIRED_AS_STRING -> new Record().setValue(tick(), actor, nowMillis + 1, new byte[1], 0, 1);
            };
            data.merge(RECREATED, dead);
        });
    }

    private void purgeAndRecreate() throws IOException {
        // An expired collection needs a compaction, which begins after a few flushes.
        for (int flushes = 0; flushes < 20 && !header(RECREATED).isEmpty(); flushes++) {
            nowMillis += SETTLED_MILLIS;
            flushWithoutWriteBack();
        }
        assertThat(header(RECREATED).isEmpty()).as("the dead record is purged").isTrue();
        long firstActor = store.actor();
        cutPower();

        assertThat(store.actor()).isNotEqualTo(firstActor);
        store.writeLock().runLocked(() -> {
            create(RECREATED);
            addInPlace(RECREATED);
        });
    }

    private void assertTreeIsWhole() {
        assertThat(new TreeRecords(data, RECREATED, tick(), store.actor()).tree.count())
                .isEqualTo(2);
        assertThat(TreeHeader.endMillis(header(RECREATED))).isZero();
        assertThat(failures).isEmpty();
    }

    /** Gives {@link #RESTORED} the tables of now. */
    private Checkpoint backUp() throws IOException {
        Checkpoint backup = store.backups().pin(1);
        Path tables = RESTORED.resolve("tables");
        files.createDirectories(tables);
        List<Long> ids = backup.tables().stream().map(Item::id).toList();
        for (long id : ids) {
            files.link(store.backups().path(true, id), SstableFiles.path(tables, id));
        }
        files.syncDirectory(tables);
        Manifest.create(files, RESTORED, ManifestState.empty(1).withTables(List.of(), ids));
        store.backups().unpin(1);
        return backup;
    }

    /** Goes on with the restored store. Its clock stands at 0, as in the tool. */
    private void restore(Checkpoint backup) throws IOException {
        SortedMap<Long, Path> segments = new TreeMap<>();
        long end = 0;
        for (Item segment : Objects.requireNonNull(store.backups().logFrom(backup.logStart()))) {
            segments.put(segment.id(), store.backups().path(false, segment.id()));
            end = new LogPosition(segment.id(), segment.size()).toLong();
        }
        stop();
        open(RESTORED, () -> 0);
        CommitLogReplay into = store.unlogged();
        ArchivedLog.replay(files, segments, backup.logStart(), end, tick(), into);
        into.end();
        store.flush();
    }

    private void open() throws IOException {
        open(DIRECTORY, () -> nowMillis);
    }

    private void open(Path directory, LongSupplier wallMillis) throws IOException {
        StoreOptions options = StoreOptions.of(directory)
                .withFileSystem(files)
                .withoutThreads()
                .withSources(new StoreSources(wallMillis, () -> 0, random::nextLong))
                .withSizes(64 << 10, 1 << 20, 1 << 20, 1 << 20);
        store = Store.open(options, new StoreListener() {
            @Override
            public void backgroundFailure(String what, IOException cause) {
                failures.add(what + ": " + cause);
            }
        });
        data = store.session();
    }

    private void stop() throws IOException {
        long ignored = store.append();
        store.awaitDurable();
        data.close();
        store.abandon();
    }

    /** Loses nothing, because the log is synced first. */
    private void cutPower() throws IOException {
        stop();
        files.powerCut(random);
        open();
    }

    /** Fills the memtable. {@link Store#flush} would write the dirty tree back, and the log would go. */
    private void flushWithoutWriteBack() throws IOException {
        byte[] value = new byte[1 << 10];
        for (int i = 0; i < 100; i++) {
            Key key = new Key().set(0, new byte[] {'f', (byte) i});
            Record record = new Record().setValue(tick(), store.actor(), 0, value, 0, value.length);
            store.writeLock().runLocked(() -> data.merge(key, record));
            long ignored = store.append();
        }
        boolean ignored = store.runMaintenance();
    }

    private Record header(Key key) {
        Record header = new Record();
        boolean ignored = TreeRecords.read(data, key, header, true);
        return header;
    }

    private void create(Key key) {
        TreeRecords records = new TreeRecords(data, key, tick(), store.actor());
        records.tree.add(new EntryBytes().addByte('a'), new byte[] {'1'}, 0, 1);
        records.save();
    }

    private void addInPlace(Key key) {
        ResidentSession session = new ResidentSession(store.residents(), PATIENT);
        TreeHandle handle = TreeRecords.handle(session, data, key);
        assertThat(handle.find(key, CollectionType.LIST, null) || handle.admit(key, header(key)))
                .isTrue();
        handle.change(tick()).add(new EntryBytes().addByte('b'), new byte[] {'2'}, 0, 1);
        session.commit();
        session.end();
    }
}
