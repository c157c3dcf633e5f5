package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.commitlog.ArchivedLog;
import io.ringtail.engine.commitlog.CommitLogDump;
import io.ringtail.engine.commitlog.CommitLogRepair;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Headers that the log has as differences survive whatever whole records survive. */
class HeaderDifferencesTest {
    private static final Path DIRECTORY = Path.of("/store");
    private static final Path LOG = DIRECTORY.resolve("log");
    private static final int KEYS = 12;

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final List<String> failures = new ArrayList<>();
    private SimulatedFileSystem files = new SimulatedFileSystem();
    private long hlc = System.currentTimeMillis() << 16;

    private Store open(int memtableBytes) throws IOException {
        StoreOptions options = StoreOptions.of(DIRECTORY)
                .withFileSystem(files)
                .withoutThreads()
                .withSizes(memtableBytes, 1 << 10, 1 << 20, 16 << 10);
        return Store.open(options, new StoreListener() {
            @Override
            public void backgroundFailure(String what, IOException cause) {
                if (what.startsWith("replay")) {
                    failures.add(cause.getMessage());
                }
            }
        });
    }

    private static Key key(int number) {
        return new Key().set(0, new byte[] {(byte) ('a' + number)});
    }

    private static Record read(Store store, int number) throws IOException {
        try (StoreSession session = store.session()) {
            Record found = new Record();
            return session.get(key(number), found, true) == Lookup.FOUND ? found.detach() : found.clear();
        }
    }

    private static String hex(Record record) {
        byte[] bytes = new byte[record.size()];
        record.encode(bytes, 0);
        return HexFormat.of().formatHex(bytes);
    }

    private static List<String> state(Store store) throws IOException {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            all.add(hex(read(store, i)));
        }
        store.notes().all().values().forEach(note -> all.add(HexFormat.of().formatHex(note)));
        return all;
    }

    private Record withField(Record header, long actor, int field, int size) {
        byte[] value = new byte[size];
        random.nextBytes(value);
        ElementChanges changes = new ElementChanges().begin(CollectionType.HASH);
        changes.put(new byte[] {(byte) field}, 0, 1, value, 0, size, 0, false);
        return header.changeElements(++hlc, actor, changes, new Context().of(header), header.isEmpty(), 0);
    }

    private interface Change {
        void make(StoreSession session) throws IOException;
    }

    private static void write(Store store, Change change) throws IOException {
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            change.make(session);
        } finally {
            store.writeLock().unlock();
        }
    }

    private void setField(Store store, int number, int field) throws IOException {
        write(store, session -> session.replace(key(number), withField(read(store, number), 1, field, 24)));
    }

    private void fill(Store store, int number) throws IOException {
        for (int field = 0; field < 12; field++) {
            setField(store, number, field);
        }
        store.append();
    }

    /** Changes a header in one of the ways that reach the log. A stale header is concurrent with the one held. */
    private void changeAny(Store store, StoreSession session, int number, Map<Integer, Record> stale)
            throws IOException {
        Record header = read(store, number);
        int way = random.nextInt(20);
        if (way == 0) {
            stale.put(number, new Record().copyOf(header));
        } else if (way == 1 && stale.containsKey(number)) {
            session.merge(key(number), withField(stale.remove(number), ++hlc % 3 + 2, 13, 5));
        } else if (way == 2 && !header.isEmpty()) {
            session.replace(key(number), header.expire(++hlc, 1, Long.MAX_VALUE / 2 + hlc % 1000));
        } else {
            withField(header, 1, random.nextInt(12), way == 3 && number == 0 ? 1500 : 10 + random.nextInt(30));
            switch (way % 4) {
                case 3 -> acceptFromNote(store, session, number, header);
                case 0 -> session.replace(key(number), header);
                case 1 -> session.merge(key(number), header);
                default -> session.accept(key(number), header, true);
            }
        }
    }

    /** As a replica does. The note stays until the key's next one. */
    private static void acceptFromNote(Store store, StoreSession session, int number, Record header)
            throws IOException {
        Key key = key(number);
        ByteBuffer note = ByteBuffer.allocate(key.size() + header.size() + 4);
        note.put((byte) 0).put((byte) key.size()).put(key.bytes(), 0, key.size());
        if (header.size() >= 0x80) {
            note.put((byte) (header.size() | 0x80)).put((byte) (header.size() >> 7));
        } else {
            note.put((byte) header.size());
        }
        note.put(header.encoded(), 0, header.size());
        AbridgedNotes abridged = new AbridgedNotes(store, (_, _) -> false);
        abridged.markHeader(1);
        store.notes().put(number, note.array(), abridged.abridge(note.array()));
        store.notes().quote(number, 1, header);
        session.accept(key, header, true);
        store.notes().unquote();
    }

    @Test
    void aHeaderInANoteIsLoggedAsADifferenceAndBecomesTheNextBase() throws IOException {
        Store store = open(1 << 20);
        fill(store, 0);
        long before = store.parts().log.loggedBytes();
        for (int i = 0; i < 10; i++) {
            write(store, session -> acceptFromNote(store, session, 0, withField(read(store, 0), 1, 3, 24)));
        }
        store.append();
        assertThat(store.parts().log.loggedBytes() - before).isLessThan(10 * 140);
        List<String> expected = state(store);
        store.abandon();

        try (Store again = open(1 << 20)) {
            assertThat(state(again)).isEqualTo(expected);
        }
    }

    @Test
    void everyDurableTurnSurvivesPowerCutsAmidFlushesAndRewrites() throws IOException {
        for (int round = 0; round < 8; round++) {
            files = new SimulatedFileSystem();
            List<List<String>> possible = new ArrayList<>();
            for (int life = 0; life < 4; life++) {
                Store store = open(random.nextBoolean() ? 64 << 10 : 256 << 10);
                List<String> found = state(store);
                assertThat(life == 0 || possible.contains(found))
                        .as("seed %d round %d life %d", seed, round, life)
                        .isTrue();
                possible.clear();
                possible.add(found);
                files.cutPowerAtChange(20 + random.nextInt(700));
                runUntilThePowerIsCut(store, possible);
                files.powerCut(random, SimulatedFileSystem.Loss.ANY_SECTORS);
                files.heal();
            }
        }
        assertThat(failures).as("seed %d", seed).isEmpty();
    }

    private void runUntilThePowerIsCut(Store store, List<List<String>> possible) throws IOException {
        Map<Integer, Record> stale = new HashMap<>();
        int rotationOdds = random.nextBoolean() ? 30 : 1500;
        try {
            for (int turn = 0; turn < 400 && store.refusal() == null; turn++) {
                write(store, session -> {
                    int number = 0;
                    for (int changes = 1 + random.nextInt(10); changes > 0; changes--) {
                        number = random.nextBoolean() ? number : random.nextInt(KEYS);
                        changeAny(store, session, number, stale);
                        if (random.nextInt(rotationOdds) == 0) {
                            store.parts()
                                    .memtables
                                    .rotateIfActive(store.parts().memtables.view().active);
                        }
                    }
                });
                possible.add(state(store));
                if (random.nextInt(3) == 0) {
                    store.runMaintenance();
                }
                store.append();
                if (random.nextInt(4) == 0) {
                    store.awaitDurable();
                    possible.subList(0, possible.size() - 1).clear();
                }
            }
        } catch (IOException expected) {
            // The power is cut.
        } finally {
            store.abandon();
        }
    }

    @Test
    void differencesBehindARewriteNeedNothingBeforeIt() throws IOException {
        Store store = open(64 << 10);
        fill(store, 0);
        fill(store, 1);
        for (int i = 0; i < 3000; i++) {
            setField(store, i % 2, i % 12);
            store.runMaintenance();
            store.append();
        }
        assertThat(store.statistics().tableCount()).isZero();
        assertThat(store.statistics().logBytes()).isLessThan(store.parts().log.loggedBytes() - (64 << 10));
        List<String> expected = state(store);
        store.abandon();

        try (Store again = open(64 << 10)) {
            assertThat(state(again)).isEqualTo(expected);
        }
    }

    @Test
    void aChangedFieldIsLoggedWithoutTheOthers() throws IOException {
        try (Store store = open(1 << 20)) {
            fill(store, 0);
            long before = store.parts().log.loggedBytes();
            setField(store, 0, 3);
            store.append();
            assertThat(store.parts().log.loggedBytes() - before).isLessThan(110);
        }
    }

    @Test
    void manyChangesInARowAreLoggedAsOneHeader() throws IOException {
        try (Store store = open(1 << 20)) {
            fill(store, 0);
            long before = store.parts().log.loggedBytes();
            for (int i = 0; i < 100; i++) {
                setField(store, 0, 3);
            }
            store.append();
            assertThat(store.parts().log.loggedBytes() - before)
                    .isLessThan(read(store, 0).size() + 50);
        }
    }

    @Test
    void aReplayLeavesOutAllThatTheFlushedMemtableHadOfItsFirstFrame() throws IOException {
        Store store = open(1 << 20);
        fill(store, 0);
        write(store, session -> session.merge(key(1), new Record().setValue(++hlc, 1, 0, new byte[1], 0, 1)));
        setField(store, 0, 3);
        store.flush();
        List<String> expected = state(store);
        store.abandon();

        try (Store again = open(1 << 20)) {
            assertThat(state(again)).isEqualTo(expected);
            assertThat(again.statistics().memtableEntries()).isZero();
            assertThat(failures).isEmpty();
        }
    }

    @Test
    void memtablesThatShareALogPositionAreAllReplayed() throws IOException {
        Store store = open(1 << 20);
        for (int number = 0; number < 3; number++) {
            setField(store, number, 0);
            store.parts().memtables.rotateIfActive(store.parts().memtables.view().active);
        }
        store.append();
        store.awaitDurable();
        List<String> expected = state(store);
        store.abandon();

        try (Store again = open(1 << 20)) {
            assertThat(state(again)).isEqualTo(expected);
        }
    }

    @Test
    void anArchivedLogYieldsWholeHeadersUpToATime() throws IOException {
        String expected;
        long through;
        long end;
        try (Store store = open(1 << 20)) {
            fill(store, 0);
            setField(store, 0, 3);
            store.append();
            expected = hex(read(store, 0));
            through = hlc;
            setField(store, 0, 4);
            end = store.append();
        }
        List<String> replayed = new ArrayList<>();
        ArchivedLog.replay(files, ArchivedLog.segments(files, LOG), 0, end, through, new CommitLogReplay() {
            @Override
            public void record(Key key, Record record) {
                replayed.add(hex(record));
            }

            @Override
            public void clear(int database, long time) {}
        });
        assertThat(replayed.getLast()).isEqualTo(expected);
    }

    @Test
    void repairDumpAndStartTellOfADifferenceWhoseBaseWasLost() throws IOException {
        List<String> expected;
        int damagedOffset;
        try (Store store = open(1 << 20)) {
            fill(store, 0);
            fill(store, 1);
            expected = state(store);
            setField(store, 0, 3);
            damagedOffset = (int) store.append() - 5;
            setField(store, 0, 4);
            setField(store, 1, 4);
            expected.set(1, hex(read(store, 1)));
        }
        Path segment = ArchivedLog.segments(files, LOG).firstEntry().getValue();
        byte[] content = files.content(segment);
        content[damagedOffset] ^= 1;
        files.overwrite(segment, content);

        StringBuilder dump = new StringBuilder();
        CommitLogDump.dumpDirectory(files, LOG, true, dump);
        assertThat(dump.toString().lines().filter(line -> line.contains("not among")))
                .singleElement()
                .asString()
                .contains("key \"a\"");
        assertThat(CommitLogRepair.repair(files, LOG, false).damages())
                .filteredOn(line -> line.contains("lost their base"))
                .singleElement()
                .asString()
                .contains("key \"a\"");
        try (Store store = open(1 << 20)) {
            assertThat(state(store)).isEqualTo(expected);
            assertThat(failures).singleElement().asString().startsWith("1 changes");
        }
    }
}
