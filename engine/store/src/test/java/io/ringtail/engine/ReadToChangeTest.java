package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadToChangeTest {
    private final Key key = new Key().set(0, new byte[] {1});

    private static Record withField(Record header, long hlc, long actor) {
        ElementChanges changes = new ElementChanges().begin(CollectionType.HASH);
        changes.put(new byte[] {(byte) hlc}, 0, 1, new byte[1], 0, 1, 0, false);
        return header.changeElements(hlc, actor, changes, new Context().of(header), header.isEmpty(), 0);
    }

    private void accept(Store store, StoreSession session, Record header) throws IOException {
        store.writeLock().lock();
        try {
            assertThat(session.accept(key, header, true)).isEqualTo(Acceptance.ACCEPTED);
        } finally {
            store.writeLock().unlock();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tablesAreSparedOnlyIfTheMemtableHasAllThatTheyHave(boolean isMadeOfTheOlder) throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withoutThreads()
                .withSizes(64 << 10, 1 << 20, 1 << 20, 16 << 10);
        try (Store store = Store.open(options, StoreListener.NONE);
                StoreSession session = store.session()) {
            Record first = withField(new Record(), 1, 1);
            accept(store, session, first);
            store.flush();
            accept(store, session, withField(isMadeOfTheOlder ? first : new Record(), 2, 2));

            Record read = new Record();
            assertThat(session.get(key, read, true)).isEqualTo(Lookup.FOUND);
            assertThat(read.hasAll()).isFalse();
            assertThat(session.getAndMark(key, read, ValuePart.ALL)).isEqualTo(Lookup.FOUND);

            assertThat(session.get(key, read, true)).isEqualTo(Lookup.FOUND);
            assertThat(read.hasAll()).isEqualTo(isMadeOfTheOlder);
            assertThat(read.causal().elementCount()).isEqualTo(2);
        }
    }
}
