package io.ringtail.server.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    private static final int COUNT = FreePorts.BLOCK_SIZE + 10;

    /** The other process. */
    public static void main(String[] args) {
        Arrays.stream(FreePorts.several(COUNT)).forEach(System.out::println);
    }

    @Test
    void twoProcessesShareNoPortThoughNobodyListensOnAny() throws IOException, InterruptedException {
        List<Integer> own = Arrays.stream(FreePorts.several(COUNT)).boxed().toList();
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        FreePortsTest.class.getName())
                .start();
        List<Integer> others =
                other.inputReader(UTF_8).lines().map(Integer::valueOf).toList();
        assertThat(other.waitFor()).isZero();

        assertThat(Stream.concat(own.stream(), others.stream())
                        .flatMap(port -> Stream.of(port, port + 5_000, port + 10_000)))
                .hasSize(6 * COUNT)
                .doesNotHaveDuplicates()
                .allMatch(port -> port < 32_768, "below the ports that Linux gives to clients");
    }

    @Test
    void aRowNeverCrossesTheEndOfABlock() {
        for (int row = 0; row < 3; row++) {
            int first = FreePorts.inARow(30);
            assertThat(first % FreePorts.BLOCK_SIZE).isBetween(1, FreePorts.BLOCK_SIZE - 30);
        }
    }
}
