package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A walk that wants versions does without large values, wherever they lie, and tells the same versions as one that
 * reads all.
 */
class VersionsScanTest {
    /** Stored raw, in blocks of their own. */
    private static final int LARGE_BYTES = 3 << 20;

    private static final int LARGE_COUNT = 6;

    private final Random random = new Random(5);
    private Store store;
    private StoreSession session;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/store"))
                        .withFileSystem(new SimulatedFileSystem())
                        .withSyncPolicy(SyncPolicy.NO)
                        .withSizes(64 << 20, 1 << 16, 64 << 20, 1 << 20),
                StoreListener.NONE);
        session = store.session();
    }

    @AfterEach
    void close() throws IOException {
        session.close();
        store.close();
    }

    private void write(int number, Record record) throws IOException {
        store.writeLock().lock();
        try {
            session.merge(new Key().set(0, ("key" + number).getBytes(StandardCharsets.UTF_8)), record);
        } finally {
            store.writeLock().unlock();
        }
        store.append();
    }

    private Record large(long hlc) {
        byte[] value = new byte[LARGE_BYTES];
        random.nextBytes(value);
        return new Record().setValue(hlc, 1, 0, value, 0, value.length);
    }

    private static List<String> versions(RecordCursor cursor) {
        List<String> versions = new ArrayList<>();
        try (cursor) {
            while (cursor.next()) {
                Record record = cursor.record();
                versions.add(new String(cursor.key().userKey(), StandardCharsets.UTF_8) + " " + record.hlc() + " " + record.expireAtMillis()
                        + " " + record.wholeValueSize() + " " + record.isCausal());
            }
        }
        return versions;
    }

    private void assertReadsNoValues(String where) {
        List<String> expected = versions(session.scan(0, -1));
        assertThat(expected).as(where).hasSize(LARGE_COUNT);
        // The first walk verifies blocks that nobody has read yet.
        assertThat(versions(session.scanVersions(0, -1))).as(where).isEqualTo(expected);
        try (RecordCursor cursor = session.scanVersions(0, -1)) {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            long valueBytes = 0;
            while (cursor.next()) {
                valueBytes += cursor.record().valueSize();
            }
            assertThat(valueBytes).as(where).isLessThan(LARGE_COUNT * Record.MAX_HEADER_SIZE);
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).as(where).isLessThan(LARGE_BYTES);
        }
    }

    @Test
    void largeValuesAreNotReadForTheirVersions() throws IOException {
        for (int number = 0; number < LARGE_COUNT; number++) {
            write(number, large(10));
        }
        assertReadsNoValues("in the memtable");
        store.flush();
        assertReadsNoValues("in a table");
        for (int number = 0; number < LARGE_COUNT; number += 2) {
            write(number, large(20));
        }
        assertReadsNoValues("in both");
        store.flush();
        assertReadsNoValues("in two tables");
    }

    @Test
    void anEventLoopReadsTheVersionsOfWhatHasJustBeenWrittenToATable() throws IOException {
        write(0, large(10));
        store.flush();
        Record found = new Record();
        Key key = new Key().set(0, "key0".getBytes(StandardCharsets.UTF_8));
        assertThat(session.get(key, found, ValuePart.NONE, false)).isEqualTo(Lookup.FOUND);
        assertThat(found.valueSize()).isZero();
        assertThat(found.wholeValueSize()).isEqualTo(LARGE_BYTES);
    }

    @Test
    void aLargeValueThatBecomesASiblingIsReadWhole() throws IOException {
        byte[] small = new byte[200];
        random.nextBytes(small);
        Record first = large(10);
        write(0, first);
        write(1, new Record().setValue(10, 1, 0, small, 0, small.length));
        store.flush();
        Record sibling = new Record().addSibling(20, 2, new Context(), small, 0, small.length, 0);
        for (int number = 0; number < 2; number++) {
            write(number, sibling);
        }
        assertSiblings("in a table and the memtable");
        store.flush();
        assertSiblings("in two tables");
        write(0, large(5));
        assertSiblings("beside an older value");
    }

    private void assertSiblings(String where) {
        try (RecordCursor all = session.scan(0, -1);
                RecordCursor versions = session.scanVersions(0, -1)) {
            while (all.next()) {
                assertThat(versions.next()).as(where).isTrue();
                assertThat(versions.record().isCausal()).as(where).isTrue();
                assertThat(versions.record().causal().siblingCount()).as(where).isEqualTo(2);
                assertThat(encoded(versions.record())).as(where).isEqualTo(encoded(all.record()));
            }
            assertThat(versions.next()).as(where).isFalse();
        }
    }

    @Test
    void aRecordOfVersionsIsReadWholeWhenThatIsAskedFor() throws IOException {
        for (int number = 0; number < 4; number++) {
            write(number, large(10));
        }
        store.flush();
        write(0, large(20));
        write(1, new Record().setExpiry(20, 1, 5000));
        write(4, large(10));
        try (RecordCursor all = session.scan(0, -1);
                RecordCursor versions = session.scanVersions(0, -1)) {
            while (all.next()) {
                assertThat(versions.next()).isTrue();
                assertThat(versions.record().isPart()).isTrue();
                versions.readWhole();
                assertThat(versions.record().isPart()).isFalse();
                assertThat(encoded(versions.record())).isEqualTo(encoded(all.record()));
            }
            assertThat(versions.next()).isFalse();
        }
    }

    private static byte[] encoded(Record record) {
        byte[] encoded = new byte[record.size()];
        record.encode(encoded, 0);
        return encoded;
    }
}
