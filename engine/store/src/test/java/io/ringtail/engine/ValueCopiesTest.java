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
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Large values that have to be copied before they are changed: nobody waits for the copy, and no change is lost
 * whatever comes in between.
 */
class ValueCopiesTest {
    private static final int SIZE = 3 << 20;
    private static final int COPIED_WITHIN_MAX = 1 << 20;

    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private final Key key = new Key().set(0, "large".getBytes(StandardCharsets.UTF_8));
    private byte[] expected = new byte[SIZE];
    private long hlc = 1000;
    private Store store;
    private StoreSession session;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/store")).withFileSystem(files).withSyncPolicy(SyncPolicy.ALWAYS).withSizes(1 << 20, 8 << 20, 1 << 20, 64 << 20).withoutThreads(),
                StoreListener.NONE);
        session = store.session();
    }

    @AfterEach
    void close() throws IOException {
        session.close();
        store.close();
    }

    private void put(int seed) throws IOException {
        expected = new byte[SIZE];
        new Random(seed).nextBytes(expected);
        store.writeLock().lock();
        session.merge(key, new Record().setValue(++hlc, 1, 0, expected, 0, SIZE));
        store.writeLock().unlock();
        store.append();
    }

    private void writeOut() throws IOException {
        store.writeLock().lock();
        store.parts().memtables.rotateFor(key, 0);
        store.writeLock().unlock();
        while (store.runMaintenance()) {
            continue;
        }
        assertThat(store.parts().memtables.view().full).isEmpty();
    }

    /**
     * Appends a few bytes, if that can be done without copying the value; returns how many bytes the log got, or -1.
     */
    private int append(String bytes) throws IOException {
        byte[] added = bytes.getBytes(StandardCharsets.UTF_8);
        store.writeLock().lock();
        try {
            Record held = new Record();
            assertThat(session.get(key, held, ValuePart.NONE, true)).isEqualTo(Lookup.FOUND);
            ValuePatch patch = new ValuePatch()
                    .base(held.hlc(), held.actor())
                    .version(++hlc, 1, 0)
                    .bytes(held.wholeValueSize(), added, 0, added.length);
            int before = store.pendingBytes();
            if (!session.patch(key, patch, true, COPIED_WITHIN_MAX)) {
                return -1;
            }
            int size = expected.length;
            expected = Arrays.copyOf(expected, size + added.length);
            System.arraycopy(added, 0, expected, size, added.length);
            return store.pendingBytes() - before;
        } finally {
            store.writeLock().unlock();
            store.append();
        }
    }

    private void assertHeld() throws IOException {
        Record held = new Record();
        assertThat(session.get(key, held, true)).isEqualTo(Lookup.FOUND);
        assertThat(Arrays.equals(held.value(), expected)).as("%d bytes, expected %d", held.valueSize(), expected.length).isTrue();
    }

    @Test
    void aValueInATableIsCopiedWithTheLockFreeAndThenChangedAtTheCostOfTheChange() throws IOException {
        put(1);
        writeOut();
        assertThat(append("one")).as("without a copy").isNegative();
        boolean[] wasLocked = {true};
        store.parts().writes.valueCopies().whileCopying = () -> wasLocked[0] = store.writeLock().isHeldByCurrentThread();
        session.copyAhead(key, SIZE + 3);
        assertThat(wasLocked[0]).isFalse();
        assertHeld();
        for (String added : new String[] {"one", "two", "three"}) {
            assertThat(append(added)).isBetween(1, 200);
            assertHeld();
        }
        store.abandon();
        open();
        assertHeld();
        writeOut();
        assertHeld();
    }

    @Test
    void aValueWithoutRoomIsCopiedLikewise() throws IOException {
        put(2);
        assertThat(append("x".repeat(100))).isNegative();
        session.copyAhead(key, SIZE + 100);
        assertThat(append("x".repeat(100))).isBetween(100, 300);
        assertHeld();
    }

    @Test
    void whatTakesTheValuesPlaceMeanwhileIsNotLost() throws IOException {
        put(3);
        writeOut();
        store.parts().writes.valueCopies().whileCopying = () -> {
            store.parts().writes.valueCopies().whileCopying = () -> {};
            try {
                assertThat(append("two")).as("while it is copied").isNegative();
                put(4);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        };
        session.copyAhead(key, SIZE + 3);
        // The copy is of one or the other; what is held is the later one.
        assertHeld();
        if (append("one") < 0) {
            session.copyAhead(key, SIZE + 3);
            assertThat(append("one")).isPositive();
        }
        assertHeld();
    }

    @Test
    void aCopyOfWhatHasGoneIsNotUsed() throws IOException {
        put(5);
        writeOut();
        session.copyAhead(key, SIZE + 3);
        put(6);
        assertThat(append("one")).isNegative();
        session.copyAhead(key, SIZE + 3);
        assertThat(append("one")).isPositive();
        assertHeld();
    }

    @Test
    void aValueOfMostlyZerosCostsNoMoreThanWhatIsPutBehindThem() throws IOException {
        session.zerosAhead(key, SIZE + 3);
        byte[] added = "far".getBytes(StandardCharsets.UTF_8);
        store.writeLock().lock();
        session.merge(key, new Record().setValue(++hlc, 1, 0, added, 0, 0));
        ValuePatch patch = new ValuePatch().base(hlc, 1).version(++hlc, 1, 0).bytes(SIZE, added, 0, 3);
        assertThat(session.patch(key, patch, true, COPIED_WITHIN_MAX)).isTrue();
        assertThat(store.pendingBytes()).isLessThan(300);
        store.writeLock().unlock();
        store.append();
        expected = Arrays.copyOf(new byte[0], SIZE + 3);
        System.arraycopy(added, 0, expected, SIZE, 3);
        assertHeld();
        store.abandon();
        open();
        assertHeld();
    }

    @Test
    void whoWantsTheSameCopyWaitsForIt() throws Exception {
        put(7);
        writeOut();
        Thread[] other = new Thread[1];
        int[] copies = {0};
        store.parts().writes.valueCopies().whileCopying = () -> {
            copies[0]++;
            Thread waiting = Thread.ofPlatform().start(() -> {
                try (StoreSession another = store.session()) {
                    another.copyAhead(new Key().set(0, "large".getBytes(StandardCharsets.UTF_8)), SIZE + 3);
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            other[0] = waiting;
            while (waiting.isAlive() && waiting.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
        };
        session.copyAhead(key, SIZE + 3);
        other[0].join();
        assertThat(copies[0]).isEqualTo(1);
        assertThat(append("one")).isPositive();
        assertHeld();
    }

    /** Writes the copy that was made for another key; false when there is none that can be used. */
    private boolean writeCopy(Key to) throws IOException {
        store.writeLock().lock();
        try {
            Record read = new Record();
            assertThat(session.get(key, read, ValuePart.NONE, true)).isEqualTo(Lookup.FOUND);
            Record header = new Record().setValue(++hlc, 1, 0, new byte[0], 0, 0);
            return session.hasCopied(key, read, to) && session.mergeCopied(to, header);
        } finally {
            store.writeLock().unlock();
            session.forgetCopied();
            store.append();
        }
    }

    private void assertHeld(Key at) throws IOException {
        Record held = new Record();
        assertThat(session.get(at, held, true)).isEqualTo(Lookup.FOUND);
        assertThat(Arrays.equals(held.value(), expected)).as("%d bytes", held.valueSize()).isTrue();
    }

    @Test
    void aValueIsCopiedToAnotherKeyWithTheLockFreeAndIsThereAfterAPowerCut() throws IOException {
        Key to = new Key().set(0, "copy".getBytes(StandardCharsets.UTF_8));
        Key small = new Key().set(0, "small".getBytes(StandardCharsets.UTF_8));
        put(8);
        writeOut();
        boolean[] wasLocked = {true};
        store.parts().writes.valueCopies().whileCopying = () -> wasLocked[0] = store.writeLock().isHeldByCurrentThread();
        session.copyAhead(key, to);
        assertThat(wasLocked[0]).isFalse();
        assertThat(session.get(to, new Record(), true)).as("before it is written").isEqualTo(Lookup.MISSING);
        // What others have written is in the same frame of the log.
        store.writeLock().lock();
        session.merge(small, new Record().setValue(++hlc, 1, 0, new byte[] {7}, 0, 1));
        store.writeLock().unlock();
        assertThat(writeCopy(to)).isTrue();
        assertHeld(to);
        session.copyAhead(key, to);
        assertThat(writeCopy(to)).as("over another").isTrue();
        store.abandon();
        open();
        assertHeld(to);
        assertHeld(key);
        assertThat(session.get(small, new Record(), true)).isEqualTo(Lookup.FOUND);
        writeOut();
        assertHeld(to);
    }

    @Test
    void aCopyForAnotherKeyIsNotUsedOnceItsSourceOrTheMemtableIsAnother() throws IOException {
        Key to = new Key().set(0, "copy".getBytes(StandardCharsets.UTF_8));
        put(9);
        session.copyAhead(key, to);
        put(10);
        assertThat(writeCopy(to)).isFalse();
        session.copyAhead(key, to);
        writeOut();
        assertThat(writeCopy(to)).isFalse();
        session.copyAhead(key, to);
        assertThat(writeCopy(to)).isTrue();
        assertHeld(to);
    }
}
