package io.ringtail.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.lucene.document.DoubleField;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.util.IOUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalIndexTest {
    private static final long NEVER = Long.MAX_VALUE;
    private static final IndexDefinition DEFINITION = definition("SCHEMA n NUMERIC");

    @TempDir
    Path root;

    private static IndexDefinition definition(String line) {
        return IndexDefinition.parse(
                "idx", Stream.of(line.split(" ")).map(LocalIndexTest::bytes).toList());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] id(int slot) {
        return DocumentId.of((long) slot << 50, bytes("key"), 0, 3);
    }

    private static Content content(String number, long expiryMillis) {
        return new Content(List.of(new Content.Value(bytes("n"), bytes(number))), 1, expiryMillis);
    }

    private static List<Integer> slots(List<byte[]> ids) {
        return ids.stream().map(DocumentId::slot).toList();
    }

    private IndexHome home(Executor merges) {
        return IndexHome.at(root.resolve("search"), 1 << 20, 1 << 20, merges);
    }

    private IndexHome committedHome() throws IOException {
        IndexHome home = home(Runnable::run);
        try (LocalIndex index = home.open("a", DEFINITION)) {
            index.update(id(1), content("1", 500), 0);
            // The second one is the same write, and is not counted again.
            index.update(id(2), content("x", NEVER), 0);
            index.update(id(2), content("x", NEVER), 0);
            index.commit(Map.of("position", "7"));
            index.update(id(3), content("3", NEVER), 0);
            index.refresh();
        }
        return home;
    }

    private Path dataFile() throws IOException {
        try (Stream<Path> files = Files.list(root.resolve("search/a"))) {
            return files.filter(file -> file.toString().endsWith(".cfs"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void onlyWhatWasCommittedOutlivesTheIndex() throws IOException {
        IndexHome home = committedHome();
        try (LocalIndex index = home.open("a", DEFINITION)) {
            assertThat(index.discarded()).isNull();
            assertThat(index.committed()).isEqualTo(Map.of("position", "7"));
            assertThat(slots(index.idsAfter(null, 10))).containsExactly(1);
            assertThat(index.nextExpiryMillis()).isEqualTo(500);
            assertThat(index.statistics().failures()).isEqualTo(1);
        }
        assertThat(home.names()).containsExactly("a");
        home.delete("a");
        assertThat(home.names()).isEmpty();
    }

    @Test
    void filesOfAnotherDefinitionAreDiscarded() throws IOException {
        try (LocalIndex index = committedHome().open("a", definition("SCHEMA n TAG"))) {
            assertThat(index.discarded()).contains("another definition");
            assertThat(index.committed()).isEmpty();
            assertThat(index.hasOtherWrite(id(1), -1)).isFalse();
        }
    }

    @Test
    void damageIsFoundWhileSearchingAndWhenOpening() throws IOException {
        IndexHome home = committedHome();
        try (LocalIndex index = home.open("a", DEFINITION)) {
            LocalIndex.Reading<Object> confused = _ -> {
                throw new IndexOutOfBoundsException();
            };
            byte[] damaged = Files.readAllBytes(dataFile());
            Arrays.fill(damaged, 100, damaged.length - 100, (byte) -1);
            Files.write(dataFile(), damaged, StandardOpenOption.WRITE);
            assertThatThrownBy(() -> index.read(confused))
                    .isInstanceOf(IOException.class)
                    .matches(IndexDamage::isDamage);
        }
        try (LocalIndex index = home.open("a", DEFINITION)) {
            assertThat(index.discarded()).isNotNull();
            assertThat(index.statistics().documents()).isZero();
        }
        assertThat(IndexDamage.isDamage(new IOException("No space left on device")))
                .isFalse();
    }

    @Test
    void aMergeThatFailsStopsTheIndexer() throws IOException {
        Queue<Runnable> merges = new ArrayDeque<>();
        committedHome();
        Path committed = dataFile();
        try (LocalIndex index = home(merges::add).open("a", DEFINITION)) {
            for (int slot = 10; merges.isEmpty(); slot++) {
                index.update(id(slot), content("1", NEVER), 0);
                index.refresh();
            }
            index.commit(Map.of());
            try (Stream<Path> files = Files.list(committed.getParent())) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".cfs")).toList()) {
                    byte[] damaged = Files.readAllBytes(file);
                    Arrays.fill(damaged, 100, damaged.length - 100, (byte) -1);
                    Files.write(file, damaged, StandardOpenOption.WRITE);
                }
            }

            merges.remove().run();

            assertThatThrownBy(index::refresh).isInstanceOf(IOException.class).matches(IndexDamage::isDamage);
        }
    }

    @Test
    void theLatestChangeOfAKeyCountsBeforeARefresh() throws IOException {
        try (LocalIndex index = IndexHome.inMemory().open("a", DEFINITION)) {
            index.update(id(1), content("1", NEVER), 0);
            index.update(id(1), null, 0);
            assertThat(index.hasOtherWrite(id(1), -1)).isFalse();
            index.update(id(1), content("2", NEVER), 0);
            index.update(id(1), content("3", NEVER), 0);
            index.refresh();
            assertThat(index.statistics().documents()).isOne();
        }
    }

    @Test
    void anExpiryThatIsPutOffCostsNothingUntilItComes() throws IOException {
        try (LocalIndex index = IndexHome.inMemory().open("a", DEFINITION)) {
            index.update(id(1), content("1", 100), 0);
            index.update(id(2), content("2", 300), 0);
            index.commit(Map.of());
            index.refresh();
            index.update(id(1), content("1", 200), 50);
            assertThat(index.hasUncommitted()).isFalse();
            index.update(id(3), content("3", 90), 50);
            assertThat(index.nextExpiryMillis()).isEqualTo(90);
            assertThat(slots(index.expired(100, 10))).containsExactlyInAnyOrder(1, 3);
            index.update(id(1), content("1", 200), 100);
            index.update(id(3), null, 100);
            assertThat(index.expired(100, 10)).isEmpty();
            assertThat(index.nextExpiryMillis()).isEqualTo(200);
            index.refresh();
            assertThat(slots(index.expired(300, 1))).hasSize(1);
            assertThat(slots(index.expired(300, 10))).containsExactlyInAnyOrder(1, 2);
        }
    }

    @Test
    void documentsOfOtherSlotsAreDeletedRefreshedOrNot() throws IOException {
        try (LocalIndex index = IndexHome.inMemory().open("a", DEFINITION)) {
            for (int slot : new int[] {0, 63, 64, 65, 16_383}) {
                index.update(id(slot), content("1", NEVER), 0);
            }
            index.refresh();
            index.update(id(7), content("1", NEVER), 0);
            BitSet retained = new BitSet();
            retained.set(63, 65);
            index.retainSlots(retained);
            assertThat(index.hasOtherWrite(id(7), -1)).isFalse();
            index.refresh();
            assertThat(slots(index.idsAfter(null, 10))).containsExactly(63, 64);
            assertThat(slots(index.idsAfter(id(63), 10))).containsExactly(64);
        }
    }

    @Test
    void aFewChangesAreShownWithoutANewSegment() throws IOException {
        try (LocalIndex index = IndexHome.inMemory().open("a", DEFINITION)) {
            for (int slot = 0; slot < 1000; slot++) {
                index.update(id(slot), content("1", NEVER), 0);
            }
            index.show();
            assertThat(index.showsRecent()).as("so many changes are refreshed").isFalse();

            Query ones = DoubleField.newExactQuery("f0", 1);
            int seenByEarlierSearch = index.read(earlier -> {
                for (String number : List.of("2", "3")) {
                    index.update(id(1), content(number, NEVER), 0);
                    index.update(id(2), null, 0);
                    index.show();
                }
                return new IndexSearcher(earlier.reader()).count(ones);
            });
            assertThat(seenByEarlierSearch).isEqualTo(1000);
            assertThat(index.statistics().documents()).isEqualTo(999);
            assertThat(index.statistics().segments()).isEqualTo(1);

            int seenThroughRefresh = index.read(shown -> {
                index.retainSlots(new BitSet());
                index.refresh();
                return new IndexSearcher(shown.reader()).count(ones);
            });
            assertThat(seenThroughRefresh).isEqualTo(998);
            assertThat(index.showsRecent()).isFalse();
        }
    }

    @Test
    void theBuffersOfAllIndexesShareOneBudget() throws IOException {
        IndexHome home = home(Runnable::run);
        List<LocalIndex> indexes = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            indexes.add(home.open("i" + i, DEFINITION));
            indexes.getLast().update(id(1), content("1", NEVER), 0);
        }
        assertThat(indexes)
                .filteredOn(index -> index.statistics().documents() == 1)
                .hasSizeBetween(6, 11);
        IOUtils.close(indexes);
    }

    @Test
    void closingDoesNotWaitForAMergeThatHasNotBegun() throws IOException {
        Queue<Runnable> merges = new ArrayDeque<>();
        LocalIndex index = home(merges::add).open("a", DEFINITION);
        for (int slot = 0; merges.isEmpty(); slot++) {
            index.update(id(slot), content("1", NEVER), 0);
            index.refresh();
        }
        long documents = index.statistics().documents();
        int counted = index.read(snapshot -> {
            index.close();
            return new IndexSearcher(snapshot.reader()).count(DoubleField.newExactQuery("f0", 1));
        });
        assertThat(counted).isEqualTo(documents);
        merges.forEach(Runnable::run);
        assertThatThrownBy(() -> index.read(_ -> 0)).hasMessage("idx: no such index");
    }

    @Test
    void anIndexThatHasRestedTakesWritesAgain() throws IOException {
        try (LocalIndex index = home(Runnable::run).open("a", DEFINITION)) {
            for (int slot = 1; slot <= 2; slot++) {
                index.update(id(slot), content("1", NEVER), 0);
                index.rest();
                index.commit(Map.of());
                IndexSnapshot ofWriter = index.read(snapshot -> snapshot);
                for (int i = 0; i < 30; i++) {
                    index.rest();
                }
                assertThat(ofWriter.reader().getRefCount()).isZero();
                assertThat(index.idsAfter(null, 10)).hasSize(slot);
            }
        }
    }

    @Test
    void aHomeWithoutIndexesNeedsNoLucene() throws Exception {
        ClassLoader withoutLucene = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                assertThat(name).doesNotContain("lucene", "tartarus");
                if (!name.startsWith("io.ringtail.search")) {
                    return super.loadClass(name, resolve);
                }
                try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                    byte[] code = in.readAllBytes();
                    return defineClass(name, code, 0, code.length);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        Class<?> type = Class.forName(WithoutIndexes.class.getName(), true, withoutLucene);
        assertThat(type.getMethod("run", Path.class).invoke(null, root)).isEqualTo(true);
    }

    public static final class WithoutIndexes {
        public static boolean run(Path root) throws IOException {
            IndexHome home = IndexHome.at(root, 1, 1, Runnable::run);
            home.delete("a");
            IndexDefinition.parse(
                    "idx",
                    Stream.of(("FILTER @a>1 LANGUAGE german SCHEMA t TEXT"
                                            + " v VECTOR HNSW 6 TYPE INT8 DIM 1 DISTANCE_METRIC IP")
                                    .split(" "))
                            .map(word -> word.getBytes(StandardCharsets.UTF_8))
                            .toList());
            return home.names().isEmpty() && IndexHome.inMemory().names().isEmpty() && IndexHome.isLuceneAvailable();
        }
    }
}
