package io.ringtail.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The worked example of {@code docs/formats/sstable.md} is what the code writes. */
class SpecificationExampleTest {
    private static final Pattern HEX_LINE = Pattern.compile("(?m)^ {4}[0-9a-f]{4}  ((?:[0-9a-f]{2} {0,2})+)");

    @Test
    void theExampleIsWhatTheCodeWrites() throws IOException {
        SimulatedFileSystem disk = new SimulatedFileSystem();
        Path file = Path.of("/tables/000000000001.sst");
        disk.createDirectories(file.getParent());
        byte[] value = "bar".getBytes(StandardCharsets.US_ASCII);
        try (SstableWriter writer = new SstableWriter(disk, file, 0x1234_5678_9ABCL, 1, SstableOptions.DEFAULT)) {
            writer.add(
                    new Key().set(0, "foo".getBytes(StandardCharsets.US_ASCII)),
                    new Record().setValue(0x0100, 1, 0, value, 0, value.length));
            assertThat(writer.finish().entries()).isEqualTo(1);
        }
        String text = Files.readString(Path.of("../../docs/formats/sstable.md"));
        String example = HEX_LINE.matcher(text).results().map(line -> line.group(1).replace(" ", "")).collect(Collectors.joining());
        assertThat(example).isEqualTo(HexFormat.of().formatHex(disk.content(file)));
    }
}
