package io.ringtail.server.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** How a local cluster finds its processes on a system without {@code /proc}. */
class ProcessEntryTest {
    @Test
    void aLineOfPsIsUnderstood() throws IOException {
        long start = Instant.parse("2026-01-05T09:03:07Z").getEpochSecond();
        assertThat(ProcessEntry.parse("T+   Mon Jan  5 09:03:07 2026    \n")).isEqualTo(new ProcessEntry('T', start));
    }

    @Test
    void aComplaintOfPsIsNotTakenForADeadProcess() {
        assertThatIOException()
                .isThrownBy(() -> ProcessEntry.parse("ps: illegal option -- p\n"))
                .withMessageContaining("illegal option");
    }

    @Test
    void psTellsOfAProcessUntilItsEnd() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/bin/ps")), "ps is not installed");
        Process other = new ProcessBuilder("sleep", "60").start();
        try {
            assertThat(ProcessEntry.fromPs(other.pid())).isNotNull();
        } finally {
            other.destroyForcibly().waitFor();
        }
        assertThat(ProcessEntry.fromPs(other.pid())).isNull();
    }
}
