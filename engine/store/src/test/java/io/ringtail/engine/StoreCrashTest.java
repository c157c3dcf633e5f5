package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * The power is cut at one change of the disk after another, with memtables so small that flushes and compactions are in
 * the middle of it.
 */
class StoreCrashTest {
    private static final Path DIRECTORY = Path.of("/store");
    private static final int KEYS = 50;
    /** So long a value is changed in its place. */
    private static final int HEAD_BYTES = 5000;
    /** So long a value is copied before it is changed. */
    private static final int LARGE_HEAD_BYTES = 70_000;

    private static final int COPIED_WITHIN_MAX = 10_000;

    private final Key key = new Key();
    private final Record record = new Record();
    private int headBytes = HEAD_BYTES;

    @Test
    void whatWasDurableSurvivesAndTurnsSurviveWholeOrNotAtAll() throws IOException {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        for (int round = 0; round < 60; round++) {
            headBytes = round % 4 == 3 ? LARGE_HEAD_BYTES : HEAD_BYTES;
            SimulatedFileSystem files = new SimulatedFileSystem();
            files.cutPowerAtChange(20 + random.nextInt(400));
            long[] outcome = runUntilThePowerIsCut(files, random);
            long acknowledged = outcome[0];
            long attempted = outcome[1];
            files.powerCut(random, round % 2 == 0 ? SimulatedFileSystem.Loss.TAIL : SimulatedFileSystem.Loss.ANY_SECTORS);
            files.heal();
            long survived = readRound(files, seed, round);
            assertThat(survived)
                    .as("seed %d round %d: the last turn that survived, of %d acknowledged", seed, round, acknowledged)
                    .isBetween(acknowledged, attempted);
        }
    }

    /**
     * Each turn writes its number to two keys and to a counter, and appends it to a value that is long enough to be
     * changed in parts; returns the last turn known durable and the last one tried.
     */
    private long[] runUntilThePowerIsCut(SimulatedFileSystem files, Random random) {
        long acknowledged = 0;
        long turn = 0;
        Store store = null;
        try {
            store = Store.open(options(files), StoreListener.NONE);
            StoreSession session = store.session();
            for (turn = 1; turn < 2000; turn++) {
                session.copyAhead(key.set(0, "all".getBytes(StandardCharsets.UTF_8)), (int) (headBytes + turn * 8));
                store.writeLock().lock();
                try {
                    write(store, session, "counter", turn, turn * 4);
                    write(store, session, "left" + turn % KEYS, turn, turn * 4 + 1);
                    write(store, session, "right" + turn % KEYS, turn, turn * 4 + 2);
                    append(store, session, turn, turn * 4 + 3);
                } finally {
                    store.writeLock().unlock();
                }
                store.append();
                if (store.refusal() != null) {
                    break;
                }
                store.awaitDurable();
                acknowledged = turn;
                if (random.nextInt(40) == 0) {
                    store.flush();
                }
            }
        } catch (IOException expected) {
            // The power is cut.
        } finally {
            closeAfterPowerCut(store);
        }
        return new long[] {acknowledged, turn};
    }

    private static void closeAfterPowerCut(Store store) {
        try {
            if (store != null) {
                store.close();
            }
        } catch (IOException expected) {
            // Nothing can be made durable any more.
        }
    }

    private void write(Store store, StoreSession session, String name, long turn, long hlc) {
        byte[] value = ByteBuffer.allocate(200).putLong(turn).array();
        key.set(0, name.getBytes(StandardCharsets.UTF_8));
        session.merge(key, record.setValue(hlc, store.actor(), 0, value, 0, value.length));
    }

    private void append(Store store, StoreSession session, long turn, long hlc) throws IOException {
        byte[] line = ByteBuffer.allocate(8).putLong(turn).array();
        key.set(0, "all".getBytes(StandardCharsets.UTF_8));
        if (turn == 1) {
            byte[] value = Arrays.copyOf(line, headBytes);
            session.merge(key, record.setValue(hlc, store.actor(), 0, value, 0, value.length));
            return;
        }
        assertThat(session.get(key, record, ValuePart.NONE, true)).isEqualTo(Lookup.FOUND);
        ValuePatch patch = new ValuePatch()
                .base(record.hlc(), record.actor())
                .version(hlc, store.actor(), 0)
                .bytes(record.wholeValueSize(), line, 0, line.length);
        if (headBytes < LARGE_HEAD_BYTES || !session.patch(key, patch, true, COPIED_WITHIN_MAX)) {
            // What came before in the turn may have filled the memtable with the copy.
            assertThat(session.patch(key, patch, true)).isTrue();
        }
    }

    /** The value that turns append to has the numbers of all through the last, and no other. */
    private void assertAppended(StoreSession session, long last, String where) throws IOException {
        key.set(0, "all".getBytes(StandardCharsets.UTF_8));
        assertThat(session.get(key, record, true)).as(where).isEqualTo(last == 0 ? Lookup.MISSING : Lookup.FOUND);
        if (last > 0) {
            ByteBuffer value = ByteBuffer.wrap(record.value());
            assertThat(value.remaining()).as(where).isEqualTo((int) (headBytes + (last - 1) * 8));
            assertThat(value.getLong(0)).as(where).isEqualTo(1);
            for (int turn = 2; turn <= last; turn++) {
                assertThat(value.getLong(headBytes + (turn - 2) * 8)).as(where).isEqualTo(turn);
            }
        }
    }

    private long readRound(SimulatedFileSystem files, long seed, int round) throws IOException {
        try (Store store = Store.open(options(files), StoreListener.NONE);
                StoreSession session = store.session()) {
            long last = read(session, "counter");
            assertAppended(session, last, "seed " + seed + " round " + round);
            for (long turn = Math.max(1, last - KEYS + 1); turn <= last; turn++) {
                assertThat(read(session, "left" + turn % KEYS)).as("seed %d round %d", seed, round).isEqualTo(turn);
                assertThat(read(session, "right" + turn % KEYS)).as("seed %d round %d", seed, round).isEqualTo(turn);
            }
            return last;
        }
    }

    private long read(StoreSession session, String name) throws IOException {
        key.set(0, name.getBytes(StandardCharsets.UTF_8));
        return session.get(key, record, true) == Lookup.FOUND ? ByteBuffer.wrap(record.value()).getLong() : 0;
    }

    private static StoreOptions options(SimulatedFileSystem files) {
        return StoreOptions.of(DIRECTORY)
                .withFileSystem(files)
                .withSyncPolicy(SyncPolicy.ALWAYS)
                .withSizes(64 << 10, 1 << 20, 64 << 10, 64 << 10);
    }
}
