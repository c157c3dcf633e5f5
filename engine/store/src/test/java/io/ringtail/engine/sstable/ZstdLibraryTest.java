package io.ringtail.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Native code where the temporary directory is of no use. In processes of their own: one that has loaded the library
 * has it.
 */
final class ZstdLibraryTest {
    private static final String OPENED = "The store is open.";

    @TempDir
    Path directory;

    private record Run(int exitCode, String output) {}

    /** Opens a store that compresses with zstd, in a process whose temporary directory is not there. */
    private Run open(Path store, String... options) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
                "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + directory.resolve("missing"),
                "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(options));
        command.addAll(List.of(Opening.class.getName(), store.toString()));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        return new Run(process.waitFor(), Files.readString(output));
    }

    @Test
    void itIsUnpackedIntoTheStoreWhenTheTemporaryDirectoryWillNotDo() throws Exception {
        Path store = directory.resolve("store");
        Run run = open(store);
        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(store.resolve("tables/native")).doesNotExist();
    }

    @Test
    void aStoreThatCannotCompressSaysSoWhenItIsOpened() throws Exception {
        // There is native code for no such machine.
        Run run = open(directory.resolve("store"), "-Dos.arch=none");
        assertThat(run.exitCode()).isNotZero();
        assertThat(run.output())
                .contains("the native code of zstd can be unpacked and run neither in")
                .doesNotContain(OPENED);
    }

    /** A store's process. */
    static final class Opening {
        private Opening() {}

        public static void main(String[] arguments) throws IOException {
            StoreOptions options = StoreOptions.of(Path.of(arguments[0])).withCompression(Compression.ZSTD);
            try (Store store = Store.open(options, StoreListener.NONE)) {
                System.out.println(OPENED);
                byte[] raw = new byte[1000];
                byte[] stored = new byte[Compression.ZSTD.bound(raw.length)];
                int size = Compression.ZSTD.compress(raw, raw.length, stored, 0, 1);
                if (!Compression.decompress(Compression.ZSTD.id(), stored, 0, size, new byte[1000], 1000)) {
                    throw new AssertionError("not decompressed");
                }
                store.flush();
            }
        }
    }
}
