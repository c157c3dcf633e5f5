package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.changes.ChangeList;
import io.ringtail.engine.changes.ChangePage;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.changes.ChangedName;
import io.ringtail.engine.changes.WatchedPrefixes;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChangeListTest {
    private static final Path DIRECTORY = Path.of("/store");
    private static final long SEED = Long.getLong("ringtail.seed", System.nanoTime());

    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private final Random random = new Random(SEED);
    private long hlc;
    private long nanos;
    private Store store;
    private ChangePosition position = ChangePosition.NONE;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(DIRECTORY)
                        .withFileSystem(files)
                        .withSizes(64 << 10, 0, 64 << 10, 16 << 10)
                        .withSources(new StoreSources(() -> 1_000_000, () -> nanos, random::nextLong))
                        .withoutThreads(),
                StoreListener.NONE);
    }

    @AfterEach
    void close() throws IOException {
        store.abandon();
    }

    private static Key key(int database, String name) {
        return new Key().set(database, name.getBytes(StandardCharsets.UTF_8));
    }

    private static WatchedPrefixes prefixes(String... names) {
        return new WatchedPrefixes(
                7,
                Stream.of(names)
                        .map(name -> new WatchedPrefixes.Prefix(0, name.getBytes(StandardCharsets.UTF_8)))
                        .toList());
    }

    private void watch(String... names) throws IOException {
        store.changeList().watch(prefixes(names), store::isEmpty);
        position = store.changeList().read(ChangePosition.NONE, 0).next();
    }

    private void write(int database, String name) throws IOException {
        try (StoreSession session = store.session()) {
            byte[] value = new byte[200];
            Record record = new Record().setValue(++hlc, 1, 0, value, 0, value.length);
            store.writeLock().runLocked(() -> session.merge(key(database, name), record));
        }
        store.append();
    }

    /** Reads on to the end. A broken position is a name of its own. */
    private Set<String> names() throws IOException {
        Set<String> names = new HashSet<>();
        ChangePage page;
        do {
            page = store.changeList().read(position, 1);
            page.names().forEach(name -> names.add(new String(name.key().userKey(), StandardCharsets.UTF_8)));
            if (page.isBroken()) {
                names.add("broken");
            }
            position = page.next();
        } while (position.isBefore(page.end().position()));
        return names;
    }

    @Test
    void listsOnlyWatchedKeysAndTellsWhenItHasGrown() throws IOException {
        write(0, "a:early");
        assertThat(files.exists(DIRECTORY.resolve("changes"))).isFalse();
        watch("a:", "a:b", "c");
        ChangePage.End end = store.changeList().read(position, 0).end();
        assertThat(end.watchVersion()).isEqualTo(7);

        write(0, "a");
        write(0, "b:1");
        write(1, "a:1");
        assertThat(store.changeList().endsAt(end)).isTrue();

        write(0, "a:z");
        write(0, "c");
        assertThat(store.changeList().endsAt(end)).isFalse();
        assertThat(names()).containsExactlyInAnyOrder("a:z", "c");
        assertThat(store.changeList().endsAt(end)).isFalse();

        store.writeLock().runLocked(() -> store.clear(0, ++hlc));
        assertThat(store.changeList().read(position, 1).hasClearing()).isTrue();
    }

    @Test
    void noPowerCutLosesTheNameOfARecordThatSurvives() throws IOException {
        System.out.println("seed " + SEED);
        watch("k");
        int written = 0;
        for (int round = 0; round < 40; round++) {
            store.changeList().bytesMax(1 << 20);
            int first = written;
            for (int left = random.nextInt(600); left > 0; left--) {
                write(0, "k" + written++);
                if (random.nextInt(150) == 0) {
                    nanos += 2_000_000_000L;
                    boolean ignored = store.runMaintenance();
                }
            }
            files.powerCut(random);
            store.abandon();
            open();

            Set<String> names = names();
            assertThat(names).doesNotContain("broken");
            try (StoreSession session = store.session()) {
                for (int i = first; i < written; i++) {
                    if (session.get(key(0, "k" + i), new Record(), true) == Lookup.FOUND) {
                        assertThat(names.contains("k" + i))
                                .as("k%d in round %d", i, round)
                                .isTrue();
                    }
                }
            }
        }
    }

    @Test
    void aStartDoesNotListAgainWhatTheListHas() throws IOException {
        watch("k");
        write(0, "k1");
        assertThat(names()).containsExactly("k1");
        write(0, "k2");
        store.abandon();
        open();
        assertThat(names()).containsExactly("k2");
    }

    @Test
    void onlyAListThatIsAsOldAsItsStoreHasABeginning() throws IOException {
        watch("k");
        write(0, "k1");
        assertThat(store.changeList().beginning(8)).isEqualTo(ChangePosition.NONE);
        position = store.changeList().beginning(7);
        assertThat(names()).containsExactly("k1");

        store.changeList().breakPositions("a test");
        write(0, "k2");

        assertThat(store.changeList().beginning(7)).isEqualTo(ChangePosition.NONE);
    }

    @Test
    void expiredValuesAreKeptUntilTheListHasTheirExpiriesForGood() throws IOException {
        ChangeList list = store.changeList();
        list.expiriesListed(100);
        watch("k");
        list.expired(key(0, "k1"), 150);
        list.expiriesListed(200);
        assertThat(list.read(position, 1).names())
                .extracting(ChangedName::expiredMillis)
                .containsExactly(150L);
        assertThat(list.keepsExpiredAfterMillis()).isEqualTo(100);

        list.sync();
        assertThat(list.keepsExpiredAfterMillis()).isEqualTo(200);
        store.abandon();
        open();
        assertThat(store.changeList().listedExpiryMillis()).isEqualTo(200);
    }

    @Test
    void aFlushKeepsAValueWhoseExpiryIsNotListed() throws IOException {
        store.changeList().expiriesListed(100);
        watch("k");
        Record record = new Record().setValue(++hlc, 1, 150, new byte[1], 0, 1);
        try (StoreSession session = store.session()) {
            store.writeLock().runLocked(() -> session.merge(key(0, "k"), record));
        }
        store.append();

        store.flush();

        try (StoreSession session = store.session()) {
            Record kept = new Record();
            assertThat(session.get(key(0, "k"), kept, true)).isEqualTo(Lookup.FOUND);
            assertThat(kept.expireAtMillis()).isEqualTo(150);
        }
    }

    @Test
    void aPositionBreaksWhenItsSegmentIsTrimmed() throws IOException {
        store.changeList().bytesMax(4 << 10);
        watch("k");
        for (int i = 0; i < 500; i++) {
            write(0, "k" + i);
            store.changeList().maintain(false);
        }
        assertThat(names()).containsExactly("broken");
        assertThat(store.changeList().diskBytes()).isBetween(3L << 10, 4L << 10);
    }

    @Test
    void aListThatCannotBeWrittenBreaksItsPositionsAndGoesOn() throws IOException {
        watch("k");
        write(0, "k1");
        files.failCall(SimulatedFileSystem.Operation.WRITE, 1, new IOException("no room"));
        store.changeList().maintain(false);
        assertThat(names()).containsExactly("broken");
        write(0, "k2");
        assertThat(names()).containsExactly("k2");
    }

    @Test
    void damageBreaksAPosition() throws IOException {
        watch("k");
        write(0, "k1");
        store.changeList().maintain(false);
        Path file = files.list(DIRECTORY.resolve("changes")).getFirst();
        byte[] content = files.content(file);
        content[content.length - 1] ^= 1;
        files.overwrite(file, content);
        assertThat(names()).containsExactly("broken");
    }

    @Test
    void theFilesGoWithTheLastPrefix() throws IOException {
        watch("k");
        write(0, "k1");
        watch();
        assertThat(files.list(DIRECTORY.resolve("changes"))).isEmpty();
    }
}
