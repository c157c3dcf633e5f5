package io.ringtail.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Of a large value in a table, a part is read without the rest. */
class LargeBlockTest {
    private static final Path DIRECTORY = Path.of("/store");
    private static final Path PATH = SstableFiles.path(DIRECTORY, 7);

    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private final Key key = new Key().set(0, "large".getBytes());
    private final Record record = new Record();

    private Sstable write(byte[] value, long expireAtMillis) throws IOException {
        files.createDirectories(DIRECTORY);
        SstableOptions options = SstableOptions.DEFAULT.withCompression(Compression.ZSTD);
        try (SstableWriter writer = new SstableWriter(files, PATH, 1, 7, options)) {
            writer.add(key, record.setValue(5, 1, expireAtMillis, value, 0, value.length));
            writer.finish();
        }
        return Sstable.open(new SstableContext(files, new BlockCache(8 << 20), Runnable::run, (path, failure) -> {}), PATH, 7);
    }

    private Record read(Sstable table, ValuePart part) throws IOException {
        Record found = new Record();
        assertThat(table.get(key, key.filterHash(), found, part, true)).isEqualTo(Lookup.FOUND);
        return found;
    }

    @Test
    void partsAreThoseOfTheWholeValue() throws IOException {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        for (int round = 0; round < 6; round++) {
            int least = round % 2 == 0 ? 1 << 20 : 24_000;
            byte[] value = new byte[least + random.nextInt(least)];
            if (round % 3 > 0) {
                random.nextBytes(value); // else it is compressed
            }
            if (round > 3) {
                key.set(0, new byte[Key.MAX_USER_KEY_SIZE]);
            }
            Sstable table = write(value, round % 2 * 1000);
            for (int i = 0; i < 200; i++) {
                int from = random.nextInt(value.length);
                int through = random.nextInt(4) == 0 ? random.nextInt(value.length) : from + random.nextInt(1000);
                ValuePart part = i % 10 == 0 ? ValuePart.NONE : new ValuePart().bytes(from, through);
                Record found = read(table, part);
                int at = found.valueOffset() - found.partStart();
                int start = part.start(value.length);
                int end = part.end(value.length);
                assertThat(start == end || Arrays.equals(found.valueArray(), at + start, at + end, value, start, end))
                        .as("seed %d round %d %d … %d", seed, round, from, through)
                        .isTrue();
                assertThat(found.wholeValueSize()).isEqualTo(value.length);
                assertThat(found.expireAtMillis()).isEqualTo(round % 2 * 1000);
                assertThat(found.hlc()).isEqualTo(5);
            }
            Key other = new Key().set(0, "other".getBytes());
            assertThat(table.get(other, key.filterHash(), new Record(), ValuePart.NONE, true)).isEqualTo(Lookup.MISSING);
            table.markObsolete();
            table.release();
        }
    }

    @Test
    void noMoreIsReadThanAPartNeeds() throws IOException {
        byte[] value = new byte[3 << 20];
        new Random(1).nextBytes(value);
        Sstable table = write(value, 0);
        assertThat(read(table, new ValuePart().bytes(0, 0)).valueSize()).isLessThanOrEqualTo(LargeBlock.CHUNK_BYTES);
        assertThat(read(table, ValuePart.NONE).valueSize()).isZero();
        assertThat(read(table, new ValuePart().bytes(1 << 20, 1 << 20)).valueSize()).isLessThanOrEqualTo(LargeBlock.CHUNK_BYTES);
        assertThat(read(table, ValuePart.WARM).wholeValueSize()).isEqualTo(value.length);
        table.release();
    }

    @Test
    void aRecordOfVersionsHoldsNoValueThoughItHadToBeRead() throws IOException {
        byte[] value = new byte[3 << 20];
        for (boolean isCompressed : new boolean[] {true, false}) {
            if (!isCompressed) {
                new Random(1).nextBytes(value);
            }
            Sstable table = write(value, 1000);
            Record first = read(table, ValuePart.NONE);
            assertThat(first.valueArray().length).as("compressed: %s", isCompressed).isLessThan(1000);
            assertThat(first.wholeValueSize()).isEqualTo(value.length);
            assertThat(first.isPart()).isTrue();
            assertThat(first.expireAtMillis()).isEqualTo(1000);
            table.markObsolete();
            table.release();
        }
    }

    @Test
    void bytesThatHaveChangedSinceAreNotServed() throws IOException {
        byte[] value = new byte[3 << 20];
        new Random(1).nextBytes(value);
        Sstable table = write(value, 0);
        byte[] file = files.content(PATH);
        int rawOffset = SstableFormat.BLOCKS_OFFSET + SstableFormat.BLOCK_HEADER_SIZE;
        Record whole = read(table, ValuePart.ALL);
        int size = whole.valueOffset() + whole.valueSize();
        byte[] summary = LargeBlock.summary(whole.valueArray(), size);
        table.release();
        assertThat(summary).isNotNull();
        file[rawOffset + (1 << 20)] ^= 1;
        files.overwrite(PATH, file);
        try (var region = files.map(PATH)) {
            int chunk = (1 << 20) / LargeBlock.CHUNK_BYTES * LargeBlock.CHUNK_BYTES;
            assertThat(LargeBlock.read(summary, size, region, rawOffset, 0, chunk, record)).isTrue();
            assertThat(LargeBlock.read(summary, size, region, rawOffset, 0, chunk + LargeBlock.CHUNK_BYTES, record)).isFalse();
        }
        Sstable damaged = Sstable.open(
                new SstableContext(files, new BlockCache(8 << 20), Runnable::run, (path, failure) -> {}), PATH, 7);
        assertThatThrownBy(() -> damaged.get(key, key.filterHash(), record, ValuePart.NONE, true)).isInstanceOf(CorruptionException.class);
        damaged.release();
    }
}
