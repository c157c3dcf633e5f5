package io.ringtail.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SstableSyncTest {
    private static final int VALUE_BYTES = 64 << 10;
    private static final int VALUES_A_SYNC = SstableWriter.SYNC_BYTES / VALUE_BYTES;

    @Test
    void aLargeTableReachesTheDiskAsItIsWrittenAndNotAllAtOnce() throws IOException {
        SimulatedFileSystem files = new SimulatedFileSystem();
        files.createDirectories(Path.of("/data"));
        SstableOptions options = new SstableOptions(Compression.NONE, 1, 4096, 10);
        try (SstableWriter writer = new SstableWriter(files, Path.of("/data/table"), 1, 1, options)) {
            Record record = new Record().setValue(1, 1, 0, new byte[VALUE_BYTES], 0, VALUE_BYTES);
            for (int i = 0; i < 3 * VALUES_A_SYNC + VALUES_A_SYNC / 2; i++) {
                writer.add(keyAt(i), record);
            }
            assertThat(files.calls(SimulatedFileSystem.Operation.SYNC)).isEqualTo(3);
            SstableProperties ignored = writer.finish();
            assertThat(files.calls(SimulatedFileSystem.Operation.SYNC)).isEqualTo(4);
        }
    }

    /** Keys lie in the order of their tokens. */
    private static Key keyAt(int place) {
        Key key = new Key().set(0, ("key" + place).getBytes(StandardCharsets.US_ASCII));
        byte[] encoded = key.bytes().clone();
        encoded[0] = (byte) (place >>> 8);
        encoded[1] = (byte) place;
        return new Key().setEncoded(encoded, 0, key.size());
    }
}
