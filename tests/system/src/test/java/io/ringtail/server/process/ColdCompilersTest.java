package io.ringtail.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.server.local.FreePorts;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The priorities of the compilers of a node that has just joined, and will soon lead. */
final class ColdCompilersTest {
    /** Among the fields of {@code /proc/PID/stat} that follow the thread's name. */
    private static final int NICE_FIELD = 16;

    @Test
    void onlyTheOptimizingCompilerGivesWay(@TempDir Path directory) throws IOException {
        String nodePort = Integer.toString(FreePorts.one());
        try (ServerProcess first = ServerProcess.start(
                        directory.resolve("first"),
                        "--memory-limit",
                        "64mb",
                        "--partitions",
                        "16",
                        "--node-port",
                        nodePort);
                WireClient client = new WireClient("127.0.0.1", first.port())) {
            assertThat(client.text("SET", "key", "value")).isEqualTo("OK");
            try (ServerProcess newcomer = ServerProcess.startAsShipped(
                    directory.resolve("newcomer"),
                    "--memory-limit",
                    "64mb",
                    "--partitions",
                    "16",
                    "--join",
                    "127.0.0.1:" + nodePort)) {
                Path process = Path.of("/proc", Long.toString(newcomer.pid()));
                // A thread may end while the threads are listed.
                ConditionFactory patiently =
                        await().atMost(Patience.LIMIT).ignoreExceptionsInstanceOf(IOException.class);
                patiently.untilAsserted(
                        () -> assertThat(niceValues(process, "C2 Compiler")).anyMatch(nice -> nice >= 10));

                List<Integer> ofQuickCompiler =
                        patiently.until(() -> niceValues(process, "C1 Compiler"), values -> !values.isEmpty());
                assertThat(ofQuickCompiler).contains(nice(Files.readString(process.resolve("stat"))));
            }
        }
    }

    private static List<Integer> niceValues(Path process, String threadName) throws IOException {
        List<Integer> values = new ArrayList<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path thread : threads) {
                String stat = Files.readString(thread.resolve("stat"));
                if (stat.contains("(" + threadName)) {
                    values.add(nice(stat));
                }
            }
        }
        return values;
    }

    private static int nice(String stat) {
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
    }
}
