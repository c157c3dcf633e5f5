package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A read that has found a key in the active memtable and in tables spares the next reads those tables. */
class CompleteRecordTest {
    private static final long NEVER = Long.MAX_VALUE;

    private final StoreOptions options = StoreOptions.of(Path.of("/store"))
            .withFileSystem(new SimulatedFileSystem())
            .withoutThreads()
            .withCores(2)
            .withSizes(64 << 10, 1 << 20, 1 << 20, 16 << 10);
    private final Key key = new Key().set(0, new byte[] {1});
    private Store store;
    private StoreSession session;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(options, StoreListener.NONE);
        session = store.session();
    }

    @AfterEach
    void close() throws IOException {
        session.close();
        store.close();
    }

    private static Record withField(Record header, long hlc, long actor) {
        ElementChanges changes = new ElementChanges().begin(CollectionType.HASH);
        changes.put(new byte[] {(byte) hlc}, 0, 1, new byte[1], 0, 1, 0, false);
        return header.changeElements(hlc, actor, changes, new Context().of(header), header.isEmpty(), 0);
    }

    private static byte[] value(int size) {
        byte[] value = new byte[size];
        Arrays.fill(value, (byte) 'v');
        return value;
    }

    private void accept(Key of, Record record) throws IOException {
        store.writeLock().lock();
        try {
            assertThat(session.accept(of, record, true)).isEqualTo(Acceptance.ACCEPTED);
        } finally {
            store.writeLock().unlock();
        }
        long ignored = store.append();
    }

    /** Also brings the key's blocks into memory, so that a read which may not wait finds them. */
    private Record read(Key of) throws IOException {
        Record read = new Record();
        assertThat(session.get(of, read, true)).isEqualTo(Lookup.FOUND);
        return read;
    }

    private void readAndMark(Key of, boolean isKept) throws IOException {
        assertThat(read(of).hasAll()).isFalse();
        assertThat(session.getAndMark(of, new Record(), ValuePart.NONE, _ -> isKept))
                .isEqualTo(Lookup.FOUND);
    }

    /** Leaves the value in one table, an expiry in the next one, and another expiry in the memtable. */
    private void slideExpiry(int valueSize) throws IOException {
        accept(key, new Record().setValue(10, 1, 0, value(valueSize), 0, valueSize));
        store.flush();
        accept(key, new Record().setExpiry(20, 1, NEVER - 2));
        store.flush();
        accept(key, new Record().setExpiry(30, 1, NEVER - 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHeaderIsCompleteOnlyIfItHasAllThatTheTablesHave(boolean isMadeOfTheOlder) throws IOException {
        Record first = withField(new Record(), 1, 1);
        accept(key, first);
        store.flush();
        accept(key, withField(isMadeOfTheOlder ? first : new Record(), 2, 2));

        readAndMark(key, false);

        assertThat(read(key).hasAll()).isEqualTo(isMadeOfTheOlder);
        assertThat(read(key).causal().elementCount()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anElementIsCompleteOnlyIfItHasAllThatTheTablesHave(boolean isMadeOfTheOlder) throws IOException {
        Key element = MemberKeys.set(new Key(), key, CollectionType.HASH.id(), new byte[] {2}, 0, 1);
        Record first = new Record().addSibling(1, 1, null, value(1), 0, 1, 0);
        accept(element, first);
        store.flush();
        accept(element, (isMadeOfTheOlder ? first : new Record()).addSibling(2, 2, null, value(2), 0, 2, 0));

        readAndMark(element, false);

        assertThat(read(element).hasAll()).isEqualTo(isMadeOfTheOlder);
        assertThat(read(element).causal().siblingCount()).isEqualTo(isMadeOfTheOlder ? 1 : 2);
    }

    @ParameterizedTest
    @CsvSource({"1024, true, true", "1025, true, false", "1024, false, false"})
    void onlyASmallValueOfAKeptKeyIsCopiedToItsExpiry(int size, boolean isKept, boolean isCopied) throws IOException {
        slideExpiry(size);

        readAndMark(key, isKept);
        accept(key, new Record().setExpiry(40, 1, NEVER));

        Record read = read(key);
        assertThat(read.hasAll()).isEqualTo(isCopied);
        assertThat(read.value()).isEqualTo(value(size));
        assertThat(read.hlc()).isEqualTo(10);
        assertThat(read.expireAtMillis()).isEqualTo(NEVER);
    }

    @Test
    void aReadOfTheVersionsAloneEndsAtTheCopyToo() throws IOException {
        slideExpiry(100);
        readAndMark(key, true);
        Record versions = new Record();

        assertThat(session.get(key, versions, ValuePart.NONE, true)).isEqualTo(Lookup.FOUND);

        assertThat(versions.isPart()).isTrue();
        assertThat(versions.hasAll()).isTrue();
    }

    @Test
    void aCopyIsNotLogged() throws IOException {
        slideExpiry(100);
        long logged = store.append();

        readAndMark(key, true);

        assertThat(read(key).hasAll()).isTrue();
        assertThat(store.append()).isEqualTo(logged);
        close();
        open();
        assertThat(read(key).value()).isEqualTo(value(100));
        assertThat(read(key).expireAtMillis()).isEqualTo(NEVER - 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theAgeOfACopyKeepsNoExpiryFromBecomingFinal(boolean isAccepted) throws IOException {
        slideExpiry(100);
        Record next = new Record().setExpiry(40, 1, NEVER);

        readAndMark(key, true);
        if (isAccepted) {
            accept(key, next);
        } else {
            store.writeLock().runLocked(() -> session.merge(key, next));
        }

        assertThat(read(key).hasAll()).isTrue();
        assertThat(store.parts().memtables.view().active.memtable.minHlc()).isEqualTo(30);
    }

    @Test
    void aTombstoneIsNotCopied() throws IOException {
        accept(key, new Record().setValue(10, 1, 0, value(9), 0, 9));
        store.flush();
        accept(key, new Record().setTombstone(20, 1));
        store.flush();
        accept(key, new Record().setExpiry(30, 1, NEVER));

        readAndMark(key, true);

        assertThat(read(key).isTombstone()).isTrue();
        assertThat(read(key).hasAll()).isFalse();
    }

    @Test
    void readsDoNotFillTheMemtableBeyondItsCapacity() throws IOException {
        List<Key> keys = IntStream.range(0, 200)
                .mapToObj(i -> new Key().set(0, new byte[] {(byte) i}))
                .toList();
        for (Key each : keys) {
            accept(each, new Record().setValue(10, 1, 0, value(1000), 0, 1000));
            store.flush();
        }
        for (Key each : keys) {
            accept(each, new Record().setExpiry(20, 1, NEVER));
        }

        for (Key each : keys) {
            readAndMark(each, true);
        }

        assertThat(read(keys.getFirst()).hasAll()).isTrue();
        assertThat(store.parts().memtables.view().active.memtable.isOverfull()).isFalse();
    }

    @Test
    void aDeletionBetweenTheReadAndTheCopyStays() throws IOException {
        slideExpiry(100);
        View view = store.parts().memtables.view();
        Record before = read(key);

        accept(key, new Record().setTombstone(40, 1));
        store.parts().writes.complete(view, key, before);

        assertThat(read(key).isTombstone()).isTrue();
    }

    @Test
    void whatWasReadBeforeAFlushIsNotCopied() throws IOException {
        slideExpiry(100);
        View view = store.parts().memtables.view();
        Record before = read(key);

        accept(key, new Record().setValue(40, 1, 0, value(7), 0, 7));
        store.flush();
        accept(key, new Record().setExpiry(50, 1, NEVER));
        store.parts().writes.complete(view, key, before);

        assertThat(read(key).value()).isEqualTo(value(7));
    }
}
