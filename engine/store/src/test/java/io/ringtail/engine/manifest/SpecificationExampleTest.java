package io.ringtail.engine.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The worked example of {@code docs/formats/manifest.md} is what the code writes. */
class SpecificationExampleTest {
    private static final Pattern HEX_LINE = Pattern.compile("(?m)^ {4}[0-9a-f]{4}  ((?:[0-9a-f]{2} {0,2})+)");

    @Test
    void theExampleIsWhatTheCodeWrites() throws IOException {
        ManifestState state = ManifestState.empty(0x1234_5678_9ABCL)
                .withTables(List.of(), List.of(1L))
                .withLogPosition(1, 220)
                .withClearFloor(0, 0x0200)
                .withAttribute(1, 0xABCD_EF01_2345L);
        String text = Files.readString(Path.of("../../docs/formats/manifest.md"));
        String example = HEX_LINE.matcher(text).results().map(line -> line.group(1).replace(" ", "")).collect(Collectors.joining());
        assertThat(example).isEqualTo(HexFormat.of().formatHex(ManifestFile.encode(state, 4).array()));
    }
}
