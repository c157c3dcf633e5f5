package io.ringtail.engine.resident;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.StoreSources;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A dirty tree keeps a part of the log that holds a tombstone, and a flush purges that tombstone from the store. */
class PurgedTombstoneReplayTest {
    private static final Key DIRTY = new Key().set(0, new byte[] {'d'});
    private static final Key RECREATED = new Key().set(0, new byte[] {'r'});
    private static final long NOW_MILLIS = 1_000_000;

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
    private long hlc = 100;
    private Store store;
    private StoreSession data;

    @Test
    void aRecreatedTreeKeepsItsDeltasWhenAReplayMeetsThePurgedTombstone() throws IOException {
        open();
        store.writeLock().runLocked(() -> {
            create(DIRTY);
            addInPlace(DIRTY);
            create(RECREATED);
            data.merge(RECREATED, header(RECREATED).addTombstone(++hlc, store.actor(), null));
        });
        flushWithoutWriteBack();
        assertThat(header(RECREATED).isEmpty()).as("the tombstone is purged").isTrue();
        long firstActor = store.actor();
        cutPower();

        assertThat(store.actor()).isNotEqualTo(firstActor);
        store.writeLock().runLocked(() -> {
            create(RECREATED);
            addInPlace(RECREATED);
        });
        cutPower();

        assertThat(new TreeRecords(data, RECREATED, ++hlc, store.actor()).tree.count())
                .isEqualTo(2);
        data.close();
        store.close();
    }

    private void open() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(files)
                .withoutThreads()
                .withSources(new StoreSources(() -> NOW_MILLIS, () -> 0, random::nextLong))
                .withSizes(64 << 10, 1 << 20, 1 << 20, 1 << 20);
        store = Store.open(options, new StoreListener() {});
        data = store.session();
    }

    /** Loses nothing, because the log is synced first. */
    private void cutPower() throws IOException {
        long ignored = store.append();
        store.awaitDurable();
        data.close();
        store.abandon();
        files.powerCut(random);
        open();
    }

    /** Fills the memtable. {@link Store#flush} would write the dirty tree back, and the log would go. */
    private void flushWithoutWriteBack() throws IOException {
        byte[] value = new byte[1 << 10];
        for (int i = 0; i < 100; i++) {
            Key key = new Key().set(0, new byte[] {'f', (byte) i});
            Record record = new Record().setValue(++hlc, store.actor(), 0, value, 0, value.length);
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
        TreeRecords records = new TreeRecords(data, key, ++hlc, store.actor());
        records.tree.add(new EntryBytes().addByte('a'), new byte[] {'1'}, 0, 1);
        records.save();
    }

    private void addInPlace(Key key) {
        ResidentSession session = new ResidentSession(
                store.residents(), (of, into, mayWait) -> TreeRecords.read(data, of, into, mayWait), PATIENT);
        TreeHandle handle = new TreeHandle(session);
        assertThat(handle.find(key, CollectionType.LIST, null) || handle.admit(key, header(key)))
                .isTrue();
        handle.change(++hlc).add(new EntryBytes().addByte('b'), new byte[] {'2'}, 0, 1);
        session.commit();
        session.end();
    }
}
