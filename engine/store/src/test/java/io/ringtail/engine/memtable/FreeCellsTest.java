package io.ringtail.engine.memtable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys that come and go in a memtable. */
final class FreeCellsTest {
    private static final int KEY_COUNT = 2000;

    /** A node, its name and a tombstone. */
    private static final int DELETED_BYTES_MAX = 100;

    private long hlc;

    private static Key key(int number) {
        return new Key().set(0, ("key" + number).getBytes(UTF_8));
    }

    private static byte[] filled(int size, int with) {
        byte[] value = new byte[size];
        Arrays.fill(value, (byte) with);
        return value;
    }

    private void set(Memtable memtable, Key key, byte[] value) {
        assertThat(memtable.writer().merge(key, new Record().setValue(++hlc, 1, 0, value, 0, value.length)))
                .isTrue();
    }

    private void delete(Memtable memtable, Key key) {
        assertThat(memtable.writer().merge(key, new Record().setTombstone(++hlc, 1)))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 4070, 4075, 5000, 70_000})
    void aDeletedValueLeavesItsMemoryToTheNext(int size) {
        try (Memtable memtable = new Memtable(16 << 20)) {
            long emptyBytes = memtable.usedBytes();
            for (int i = 0; i < KEY_COUNT; i++) {
                set(memtable, key(i), filled(size, i));
                delete(memtable, key(i));
            }

            long usedBytes = memtable.usedBytes() - emptyBytes;
            assertThat(usedBytes).isLessThan(2L * size + KEY_COUNT * DELETED_BYTES_MAX);
            assertThat(memtable.deadBytes()).isBetween(usedBytes / 2, usedBytes);
        }
    }

    @ParameterizedTest
    @CsvSource({"1000, 200", "1000, 600", "5000, 1000", "70000, 20000"})
    void valuesThatShrinkBeforeTheyGoLeaveNoMoreDeadBytesThanAreUsed(int size, int shrunk) {
        try (Memtable memtable = new Memtable(16 << 20)) {
            long emptyBytes = memtable.usedBytes();
            for (int i = 0; i < KEY_COUNT; i++) {
                set(memtable, key(0), filled(size, i));
                set(memtable, key(0), filled(shrunk, i));
                delete(memtable, key(0));
            }

            assertThat(memtable.deadBytes()).isBetween((long) size, memtable.usedBytes() - emptyBytes + 64);
        }
    }

    @Test
    void aShrunkenValueThatIsPatchedToItsOldSizeLeavesNothingDead() {
        try (Memtable memtable = new Memtable(16 << 20)) {
            set(memtable, key(0), filled(30_000, 0));
            for (int i = 0; i < 3; i++) {
                set(memtable, key(0), filled(5000, i));
                assertThat(memtable.deadBytes()).isGreaterThan(24_000);
                ValuePatch patch =
                        new ValuePatch().base(hlc, 1).version(++hlc, 1, 0).bytes(29_980, filled(20, i), 0, 20);
                assertThat(memtable.writer().patch(key(0), patch)).isTrue();
                assertThat(memtable.deadBytes()).isZero();
            }
        }
    }

    @Test
    void aValueThatOutgrowsItsCellLeavesItToTheNext() {
        try (Memtable memtable = new Memtable(16 << 20)) {
            long emptyBytes = memtable.usedBytes();
            Record read = new Record();
            for (int i = 0; i < KEY_COUNT; i++) {
                set(memtable, key(i), filled(5000, i));
                ValuePatch patch =
                        new ValuePatch().base(hlc, 1).version(++hlc, 1, 0).bytes(5000, filled(20, i), 0, 20);
                assertThat(memtable.writer().patch(key(i), patch)).isTrue();
                assertThat(memtable.get(key(i), read)).isTrue();
                assertThat(read.value()).isEqualTo(filled(5020, i));
                delete(memtable, key(i));
            }

            assertThat(memtable.usedBytes() - emptyBytes).isLessThan(20_000 + KEY_COUNT * DELETED_BYTES_MAX);
        }
    }

    @Test
    void aKeyThatIsSetAndDeletedAgainAndAgainTakesNoMoreMemory() {
        try (Memtable memtable = new Memtable(1 << 20)) {
            set(memtable, key(0), filled(1000, 0));
            delete(memtable, key(0));
            long usedBytes = memtable.usedBytes();
            for (int i = 0; i < KEY_COUNT; i++) {
                set(memtable, key(0), filled(1000, i));
                delete(memtable, key(0));
            }

            assertThat(memtable.usedBytes()).isEqualTo(usedBytes);
        }
    }

    /** The keys take turns in one cell. Each has a value of its own, all of whose bytes are its number. */
    @ParameterizedTest
    @ValueSource(ints = {300, 5000})
    @Timeout(120)
    void aReaderNeverGetsTheValueOfTheCellsNextKey(int size) {
        Key[] keys = IntStream.range(0, 3).mapToObj(FreeCellsTest::key).toArray(Key[]::new);
        byte[][] values = IntStream.range(0, 3).mapToObj(i -> filled(size, i)).toArray(byte[][]::new);
        WriteLock lock = new WriteLock();
        try (Memtable memtable = new Memtable(1 << 20, lock)) {
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < 600_000; i++) {
                    int number = i % keys.length;
                    lock.runLocked(() -> {
                        set(memtable, keys[number], values[number]);
                        delete(memtable, keys[number]);
                    });
                }
            });
            int wrongCount = 0;
            Record read = new Record();
            try {
                for (Key first = key(0); !writing.isDone(); ) {
                    boolean hasValue = memtable.get(first, read) && !read.isTombstone();
                    wrongCount += hasValue && !Arrays.equals(read.value(), values[0]) ? 1 : 0;
                }
            } finally {
                writing.join();
            }
            assertThat(wrongCount).isZero();
        }
    }
}
