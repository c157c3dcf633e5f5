package io.ringtail.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Values around and above the size from which they are read and changed in parts. */
class MemtableLargeValuesTest {
    private static final int KEYS = 12;

    private final Key key = new Key();

    private Key key(int number) {
        return key.set(0, ("key" + number).getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void mergesPatchesAndPartsAreThoseOfWholeRecords() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        Map<Integer, Record> model = new HashMap<>();
        try (Memtable memtable = new Memtable(256 << 20)) {
            for (int step = 0; step < 6_000; step++) {
                int number = random.nextInt(KEYS);
                Record held = model.computeIfAbsent(number, k -> new Record());
                String where = "seed " + seed + " step " + step;
                if (random.nextInt(3) == 0) {
                    change(memtable, number, held, random, step, where);
                } else {
                    Record incoming = randomRecord(random, step);
                    boolean merged = random.nextBoolean()
                            ? memtable.writer().merge(key(number), incoming)
                            : memtable.writer().accept(key(number), incoming) != Memtable.Outcome.NO_ROOM;
                    assertThat(merged).as(where).isTrue();
                    held.merge(incoming).detach();
                }
                assertSame(memtable, number, held, random, where);
            }
        }
    }

    @Test
    void aCursorThatRestsHasLetGoOfItsLargeValue() {
        byte[] value = new byte[2 << 20];
        try (Memtable memtable = new Memtable(16 << 20)) {
            assertThat(memtable.writer().merge(key(1), new Record().setValue(1, 1, 0, value, 0, value.length)))
                    .isTrue();
            try (RecordCursor cursor = memtable.cursor(0, -1)) {
                assertThat(cursor.next()).isTrue();
                Record read = cursor.record();
                assertThat(read.valueSize()).isEqualTo(value.length);
                cursor.rest();
                // A record keeps the array that a value was read into.
                assertThat(cursor.record()).isNotSameAs(read);
                assertThat(cursor.record().valueSize()).isEqualTo(value.length);
            }
        }
    }

    private void change(Memtable memtable, int number, Record held, Random random, int step, String where) {
        boolean isLarge = held.hasValue() && held.valueSize() > 5000;
        boolean isOther = random.nextInt(4) == 0;
        byte[] bytes = randomBytes(random, random.nextInt(300));
        int start = random.nextBoolean() ? held.valueSize() : random.nextInt(held.valueSize() + 200);
        ValuePatch patch = new ValuePatch()
                .base(held.hlc() + (isOther ? 1 : 0), held.actor())
                .version(2L * step + 1, 9, random.nextBoolean() ? 0 : 77)
                .bytes(start, bytes, 0, bytes.length);
        boolean patched = memtable.writer().patch(key(number), patch);
        if (isLarge && !isOther) {
            assertThat(patched).as(where).isTrue();
        }
        if (patched) {
            assertThat(patch.isOf(held)).as(where).isTrue();
            held.copyOf(patch.applyTo(new Record().copyOf(held), new Record()));
        }
    }

    private void assertSame(Memtable memtable, int number, Record held, Random random, String where) {
        Record found = new Record();
        assertThat(memtable.get(key(number), found)).as(where).isEqualTo(!held.isEmpty());
        if (held.isEmpty()) {
            return;
        }
        assertThat(encoded(found)).as(where).isEqualTo(encoded(held));
        int from = random.nextInt(held.valueSize() + 100);
        int through = from + random.nextInt(2000);
        ValuePart part = new ValuePart().bytes(from, through);
        assertThat(memtable.get(key(number), found, part)).as(where).isTrue();
        assertThat(found.wholeValueSize()).as(where).isEqualTo(held.valueSize());
        assertThat(found.expireAtMillis()).as(where).isEqualTo(held.expireAtMillis());
        int start = part.start(held.valueSize());
        int end = part.end(held.valueSize());
        int at = found.valueOffset() - found.partStart();
        assertThat(Arrays.copyOfRange(found.valueArray(), at + start, at + end))
                .as(where)
                .isEqualTo(Arrays.copyOfRange(held.value(), start, end));
        assertThat(memtable.get(key(number), found, ValuePart.NONE)).as(where).isTrue();
        assertThat(found.valueSize()).as("%s: what was read of %d bytes", where, held.valueSize()).isLessThan(100);
        assertThat(found.wholeValueSize()).as(where).isEqualTo(held.valueSize());
        assertThat(found.hlc()).as(where).isEqualTo(held.hlc());
    }

    private static Record randomRecord(Random random, int step) {
        // Versions are unsigned: one below zero would be later than all others.
        long hlc = 2L * Math.max(1, step - random.nextInt(4));
        return switch (random.nextInt(6)) {
            case 0 -> new Record().setTombstone(hlc, 1);
            case 1, 2 -> new Record().setExpiry(hlc, 1, random.nextInt(100));
            default -> {
                // A function of the version, as real values are.
                Random ofVersion = new Random(hlc);
                byte[] value = randomBytes(ofVersion, ofVersion.nextInt(ofVersion.nextInt(3) == 0 ? 4200 : 20_000));
                yield new Record().setValue(hlc, 1, hlc % 8 == 0 ? hlc + 1 : 0, value, 0, value.length);
            }
        };
    }

    private static byte[] randomBytes(Random random, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] encoded(Record record) {
        byte[] bytes = new byte[record.size()];
        record.encode(bytes, 0);
        return bytes;
    }

    @Test
    void appendsFindRoomThatWasLeftForThem() {
        try (Memtable memtable = new Memtable(64 << 20)) {
            byte[] value = new byte[1 << 20];
            memtable.writer().mergeGrowing(key(1), new Record().setValue(1, 1, 0, value, 0, value.length));
            long before = memtable.usedBytes();
            ValuePatch patch = new ValuePatch();
            int size = value.length;
            for (int i = 1; i < 5000; i++) {
                patch.base(i, 1).version(i + 1, 1, 0).bytes(size, value, 0, 100);
                assertThat(memtable.writer().patch(key(1), patch)).isTrue();
                size += 100;
            }
            assertThat(memtable.usedBytes()).as("nothing was copied").isEqualTo(before);
        }
    }

    @Test
    void readersOfALargeValueGetItWholeWhileItKeepsChanging() throws InterruptedException {
        WriteLock writers = new WriteLock();
        try (Memtable memtable = new Memtable(64 << 20, writers)) {
            byte[] value = new byte[4 << 20];
            memtable.writer().merge(key(1), new Record().setValue(1, 1, 0, value, 0, value.length));
            AtomicBoolean stop = new AtomicBoolean();
            AtomicReference<String> wrong = new AtomicReference<>();
            Thread writer = new Thread(() -> {
                Key hot = new Key().set(0, "key1".getBytes(StandardCharsets.UTF_8));
                ValuePatch patch = new ValuePatch();
                for (int i = 1; !stop.get(); i++) {
                    // Its first and its last byte are always the same.
                    byte[] whole = {(byte) i};
                    writers.lock();
                    try {
                        boolean first = memtable.writer()
                                .patch(hot, patch.base(2L * i - 1, 1).version(2L * i, 1, 0).bytes(0, whole, 0, 1));
                        boolean last = memtable.writer().patch(
                                hot, patch.base(2L * i, 1).version(2L * i + 1, 1, 0).bytes(value.length - 1, whole, 0, 1));
                        if (!first || !last) {
                            wrong.set("not patched");
                            return;
                        }
                    } finally {
                        writers.unlock();
                    }
                }
            });
            writer.start();
            Record found = new Record();
            for (int i = 0; i < 100; i++) {
                assertThat(memtable.get(key(1), found)).isTrue();
                byte[] array = found.valueArray();
                int from = found.valueOffset();
                // Between the two patches of a pair the last byte is that of the pair before.
                int behind = found.hlc() % 2 == 0 ? 1 : 0;
                assertThat(array[from + value.length - 1]).isEqualTo((byte) (array[from] - behind));
                assertThat(array[from]).isEqualTo((byte) (found.hlc() / 2));
            }
            stop.set(true);
            writer.join();
            assertThat(wrong.get()).isNull();
        }
    }
}
