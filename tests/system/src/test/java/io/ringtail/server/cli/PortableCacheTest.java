package io.ringtail.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The AOT cache of a package must hold no machine code. The JVM would run that code on a processor that lacks its
 * instructions. {@code ./ringtail package test} emulates such a processor, but only where QEMU is installed.
 */
class PortableCacheTest {
    private static final Path BASH = Path.of("/bin/bash");
    private static final String PRINT_FLAGS = ". ../../packaging/jvm.sh && printf '%s\\n' \"${shared_flags[@]}\"";

    @Test
    void machineCodeIsKeptOutOfTheCache() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(BASH));
        Process process = new ProcessBuilder(BASH.toString(), "-c", PRINT_FLAGS)
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String flags = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(flags).isZero();
        assertThat(flags.lines()).contains("-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching");
    }
}
