package io.ringtail.cluster.hint;

import static io.ringtail.cluster.hint.HintFixture.key;
import static io.ringtail.cluster.hint.HintFixture.readAll;
import static io.ringtail.cluster.hint.HintFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose hints are damaged starts, says so, and delivers all others. */
class DamagedHintsTest {
    private static final int HINTS = 400;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private final List<String> told = new CopyOnWriteArrayList<>();
    private final StoreListener listener = new StoreListener() {
        @Override
        public void damageFound(CorruptionException damage) {
            told.add("damaged " + damage.file().getFileName());
        }

        @Override
        public void tableSetAside(CorruptionException damage, Path newName) {
            told.add("aside " + newName.getFileName());
        }

        @Override
        public void logSetAside(CorruptionException damage, long savedEntries, long lostBytes, List<Path> newNames) {
            told.add("log " + damage.file().getFileName() + (lostBytes > 0 ? " lost some" : "") + (savedEntries > 0 ? " saved some" : ""));
            told.addAll(newNames.stream().map(name -> "aside " + name.getFileName()).toList());
        }

        @Override
        public void storeSetAside(CorruptionException damage, Path newName) {
            told.add("store aside");
        }
    };

    private HintStore open() throws IOException {
        StoreOptions node = StoreOptions.of(directory).withSizes(1 << 20, 0, 1 << 20, 1 << 20);
        return HintStore.open(node, HintOptions.DEFAULT, listener);
    }

    /** Two members' hints, in a table of their own each. */
    @BeforeEach
    void keepHints() throws IOException {
        try (HintStore store = open()) {
            for (long target = 1; target <= 2; target++) {
                for (int i = 0; i < HINTS; i++) {
                    assertThat(store.add(target, key("key" + i), value(i + 1, "v".repeat(100)))).isTrue();
                }
                store.store().flush();
            }
        }
        assertThat(tables()).hasSize(2);
    }

    private List<Path> tables() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(HintStore.DIRECTORY).resolve("tables"))) {
            return files.sorted().toList();
        }
    }

    private static void overwrite(Path table, double place) throws IOException {
        try (FileChannel file = FileChannel.open(table, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[8]), (long) (file.size() * place));
        }
    }

    @Test
    void hintsBesideADamagedBlockAreDelivered() throws IOException {
        Path damaged = tables().getFirst();
        overwrite(damaged, 0.3);
        overwrite(damaged, 0.5);
        try (HintStore store = open()) {
            assertThat(told).containsExactly("damaged " + damaged.getFileName());
            List<String> first = readAll(store, 1, 10_000);
            assertThat(first).doesNotHaveDuplicates().hasSizeBetween(HINTS / 2, HINTS - 1);
            assertThat(store.pending(1).count()).isEqualTo(first.size());
            assertThat(readAll(store, 2, 10_000)).hasSize(HINTS);
            assertThat(store.isBrought(3)).as("nobody knows whose hints are lost").isFalse();
        }
    }

    @Test
    void aTableThatCannotBeOpenedIsSetAside() throws IOException {
        Path damaged = tables().getFirst();
        overwrite(damaged, 0.9999);
        try (HintStore store = open()) {
            assertThat(told).containsExactly("aside " + damaged.getFileName() + ".damaged");
            assertThat(readAll(store, 2, 10_000)).hasSize(HINTS);
            assertThat(store.isBrought(3)).isFalse();
        }
        assertThat(tables()).doesNotContain(damaged).contains(damaged.resolveSibling(damaged.getFileName() + ".damaged"));
        told.clear();
        try (HintStore store = open()) {
            assertThat(told).isEmpty();
            assertThat(readAll(store, 2, 10_000)).hasSize(HINTS);
        }
    }

    /** The last segment that has frames. */
    private Path segment() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(HintStore.DIRECTORY).resolve("log"))) {
            return files.filter(file -> file.toFile().length() > 100)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    /** More hints, for member 3, which are in the log alone; returns their segment. */
    private Path keepInLog() throws IOException {
        try (HintStore store = open()) {
            for (int i = 0; i < HINTS; i++) {
                assertThat(store.add(3, key("key" + i), value(i + 1, "v".repeat(100)))).isTrue();
                store.store().append();
            }
        }
        return segment();
    }

    private void assertOpensAgain(int hintsInLog) throws IOException {
        told.clear();
        try (HintStore store = open()) {
            assertThat(told).isEmpty();
            assertThat(readAll(store, 2, 10_000)).hasSize(HINTS);
            assertThat(readAll(store, 3, 10_000)).hasSize(hintsInLog);
        }
    }

    @Test
    void hintsOfADamagedLogAreDeliveredButForThoseOfTheDamagedPlace() throws IOException {
        Path damaged = keepInLog();
        overwrite(damaged, 0.5);
        int saved;
        try (HintStore store = open()) {
            assertThat(told).containsExactly(
                    "log " + damaged.getFileName() + " lost some saved some", "aside " + damaged.getFileName() + ".damaged");
            List<String> left = readAll(store, 3, 10_000);
            saved = left.size();
            assertThat(left).doesNotHaveDuplicates().hasSizeBetween(HINTS - 3, HINTS - 1);
            assertThat(readAll(store, 2, 10_000)).hasSize(HINTS);
            assertThat(store.isBrought(4)).as("nobody knows whose hints are lost").isFalse();
            assertThat(store.add(3, key("new"), value(9, "new"))).isTrue();
        }
        assertOpensAgain(saved + 1);
    }

    @Test
    void aLogOfWhichNothingCanBeReadIsSetAside() throws IOException {
        Path damaged = keepInLog();
        try (Stream<Path> files = Files.list(damaged.resolveSibling("."))) {
            for (Path segment : files.toList()) {
                try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                    file.write(ByteBuffer.wrap(new byte[64]), 0);
                }
            }
        }
        try (HintStore store = open()) {
            assertThat(told).contains("aside " + damaged.getFileName() + ".damaged").first().asString().endsWith(".rtl lost some");
            assertThat(readAll(store, 3, 10_000)).isEmpty();
            assertThat(store.add(3, key("new"), value(9, "new"))).isTrue();
        }
        assertOpensAgain(1);
    }

    @Test
    void aMissingLogIsDoneWithout() throws IOException {
        Path missing = keepInLog();
        Files.delete(missing);
        try (HintStore store = open()) {
            assertThat(told).hasSize(1);
            assertThat(readAll(store, 2, 10_000)).hasSize(HINTS);
            assertThat(store.add(3, key("new"), value(9, "new"))).isTrue();
        }
        assertOpensAgain(1);
    }

    @Test
    void hintsWithADamagedManifestAreSetAside() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(HintStore.DIRECTORY))) {
            for (Path manifest : files.filter(file -> file.getFileName().toString().startsWith("manifest-")).toList()) {
                overwrite(manifest, 0.5);
            }
        }
        try (HintStore store = open()) {
            assertThat(told).containsExactly("store aside");
            assertThat(store.add(3, key("new"), value(9, "new"))).isTrue();
            assertThat(readAll(store, 3, 10_000)).hasSize(1);
        }
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files.map(file -> file.getFileName().toString())).anyMatch(name -> name.startsWith("hints.damaged-"));
        }
    }

    private static void changeHeader(Path segment, int version, long storeId) throws IOException {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer header = ByteBuffer.allocate(FileHeader.SIZE);
            assertThat(file.read(header, 0)).isEqualTo(FileHeader.SIZE);
            FileHeader now = FileHeader.parse(header.array(), segment);
            file.write(ByteBuffer.wrap(FileHeader.encode(now.type(), version, storeId, now.fileId())), 0);
        }
    }

    @Test
    void hintsWithTheLogOfAnotherStoreAreSetAside() throws IOException {
        Path last = keepInLog();
        try (Stream<Path> files = Files.list(last.resolveSibling("."))) {
            for (Path segment : files.toList()) {
                changeHeader(segment, 1, 5);
            }
        }
        try (HintStore store = open()) {
            assertThat(told).last().isEqualTo("store aside");
            assertThat(store.add(3, key("new"), value(9, "new"))).isTrue();
            assertThat(readAll(store, 3, 10_000)).hasSize(1);
        }
    }

    @Test
    void hintsOfANewerVersionAreLeftAlone() throws IOException {
        Path newer = keepInLog();
        changeHeader(newer, 1000, 5);
        assertThatThrownBy(this::open).hasMessageContaining("format version 1000");
        assertThat(told).isEmpty();
        assertThat(newer).exists();
    }
}
