package io.ringtail.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Large values are stored as they are, and read past the block cache. */
class RawValuesTest {
    private final Key key = new Key().set(0, new byte[] {'k'});
    private final BlockCache cache = new BlockCache(1 << 20);

    @Test
    void onlyZstdCompressesLargeValues() throws IOException {
        assertThat(storedBytes(LargeBlock.MIN_BYTES - 1, Compression.LZ4)).isLessThan(1000);
        assertThat(storedBytes(LargeBlock.MIN_BYTES, Compression.LZ4)).isGreaterThan(LargeBlock.MIN_BYTES);
        assertThat(storedBytes(LargeBlock.MIN_BYTES, Compression.ZSTD)).isLessThan(1000);
    }

    @Test
    void blocksAroundTheSizeOfWideOffsetsAreReadBackAndNotCached() throws IOException {
        for (int size = Block.WIDE_FROM - 50; size < Block.WIDE_FROM - 20; size++) {
            assertThat(storedBytes(size, Compression.LZ4)).isGreaterThan(size);
        }
        assertThat(cache.hits()).isZero();
    }

    /** Writes one value and reads it back a few times. */
    private long storedBytes(int size, Compression compression) throws IOException {
        SimulatedFileSystem files = new SimulatedFileSystem();
        Path path = SstableFiles.path(Path.of("/tables"), 7);
        files.createDirectories(Path.of("/tables"));
        byte[] value = new byte[size];
        Arrays.fill(value, (byte) 7);
        try (SstableWriter writer =
                new SstableWriter(files, path, 1, 7, SstableOptions.DEFAULT.withCompression(compression))) {
            writer.add(key, new Record().setValue(5, 1, 0, value, 0, size));
            writer.finish();
        }
        Sstable table = Sstable.open(new SstableContext(files, cache, Runnable::run, (_, _) -> {}), path, 7);
        Record found = new Record();
        for (int i = 0; i < 3; i++) {
            assertThat(table.get(key, key.filterHash(), found, true)).isEqualTo(Lookup.FOUND);
            assertThat(found.value()).isEqualTo(value);
        }
        table.release();
        return table.properties().storedBytes();
    }
}
