package io.ringtail.engine.resident;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No step of a write-back does work that grows with the tree. All of more than a thousand leaves have changed. */
class PacedWriteBackTest implements Patience {
    private static final Key KEY = new Key().set(0, new byte[] {'z'});
    private static final int ENTRIES = 50_000;
    private static final int VALUE_BYTES = 100;
    private static final int LEAVES_MIN = ENTRIES * VALUE_BYTES / 4096;

    private long hlc = 100;
    private Store store;
    private StoreSession data;
    private ResidentStripe stripe;

    @Override
    public boolean mayWait() {
        return true;
    }

    @Override
    public void checkMayWait() {}

    @BeforeEach
    void changeAllLeaves() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withoutThreads()
                .withSizes(64 << 20, 16 << 20, 1 << 20, 32 << 20);
        store = Store.open(options, new StoreListener() {});
        data = store.session();
        stripe = store.residents().of(KEY);
        store.writeLock().lock();
        TreeRecords records = new TreeRecords(data, KEY, hlc, store.actor());
        records.tree.add(new EntryBytes().addByte(0), new byte[1], 0, 1);
        records.save();
        putAll();
        store.residents().writeBackAll();
        putAll();
    }

    @AfterEach
    void close() throws IOException {
        store.writeLock().unlock();
        data.close();
        store.close();
    }

    private void putAll() {
        ResidentSession session = new ResidentSession(store.residents(), this);
        for (int first = 0; first < ENTRIES; first += 100) {
            Record header = new Record();
            assertThat(TreeRecords.read(data, KEY, header, true)).isTrue();
            TreeHandle handle = TreeRecords.handle(session, data, KEY);
            assertThat(handle.find(KEY, CollectionType.LIST, null) || handle.admit(KEY, header))
                    .isTrue();
            Tree tree = handle.change(++hlc);
            for (long number = first; number < first + 100; number++) {
                tree.put(new EntryBytes().addLong(number), new EntryBytes().add(new byte[VALUE_BYTES]));
            }
            session.commit();
            session.end();
        }
    }

    private int tombstoneCount() {
        int count = 0;
        try (RecordCursor all = data.scan(KEY.token(), KEY.token())) {
            while (all.next()) {
                count += all.record().isLive(0) ? 0 : 1;
            }
        }
        return count;
    }

    @Test
    void theFirstStepNamesOnlyTheChildrenOfTheRoot() {
        KeptTree kept = (KeptTree) stripe.find(KEY);
        stripe.dirty.begin(kept);

        assertThat(kept.writing.pages().pageCount()).isLessThan(LEAVES_MIN / 10);
    }

    @Test
    void replacedPagesAreBuriedAFewHundredAtATime() {
        int buried = tombstoneCount();
        while (stripe.dirty.writeBackSome(true)) {
            int before = buried;
            buried = tombstoneCount();
            assertThat(buried - before).isLessThanOrEqualTo(512);
        }

        assertThat(buried).isGreaterThan(LEAVES_MIN);
    }
}
