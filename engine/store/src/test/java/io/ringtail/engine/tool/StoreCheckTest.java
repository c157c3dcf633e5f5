package io.ringtail.engine.tool;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Spill;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks a store that has a table, a log, a spill that is committed and one that is not. */
class StoreCheckTest {
    private static final Path STORE = Path.of("/store");
    private static final byte[] BYTES = "bytes".getBytes(US_ASCII);

    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private final StringBuilder out = new StringBuilder();

    @BeforeEach
    void fill() throws IOException {
        StoreOptions options = StoreOptions.of(STORE).withoutThreads().withFileSystem(files);
        Key key = new Key().set(0, BYTES);
        try (Store store = Store.open(options, StoreListener.NONE)) {
            write(store, key, () -> {});
            store.flush();
            Spill spill = store.spills().create();
            spill.add(MemberKeys.set(new Key(), key, CollectionType.HASH.id(), BYTES, 0, BYTES.length), value());
            spill.endCommand();
            spill.sync();
            write(store, key, () -> store.spills().commit(spill));
        }
        files.create(STORE.resolve("spill/99")).close();
    }

    private static Record value() {
        return new Record().setValue(1, 1, 0, BYTES, 0, BYTES.length);
    }

    private static void write(Store store, Key key, Runnable first) throws IOException {
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            first.run();
            session.merge(key, value());
        } finally {
            store.writeLock().unlock();
        }
        long ignored = store.append();
    }

    private List<String> check() throws IOException {
        return new OfflineStore(files, STORE).check(out);
    }

    private Path first(String folder) throws IOException {
        return files.list(STORE.resolve(folder)).stream()
                .filter(file -> !file.endsWith("LOCK"))
                .findFirst()
                .orElseThrow();
    }

    private void flipLastByte(Path file) throws IOException {
        byte[] content = files.content(file).clone();
        content[content.length - 1] ^= 1;
        files.overwrite(file, content);
    }

    @Test
    void spillThatNoCommandHasCommittedIsNoDamage() throws IOException {
        assertThat(check()).isEmpty();
        assertThat(out).contains("1 spills", "spill/99 is left over");
    }

    @Test
    void committedSpillMustBeThereAndWhole() throws IOException {
        Path spill = first("spill");
        flipLastByte(spill);
        assertThat(check()).singleElement().asString().contains(spill.toString(), "checksum");
        files.delete(spill);
        assertThat(check()).containsExactly(spill + ": no such file or directory");
    }

    @Test
    void missingTableAndMissingLogAreBothNamed() throws IOException {
        files.delete(STORE.resolve("spill/99"));
        Path table = first("tables");
        files.delete(table);
        for (Path segment : files.list(STORE.resolve("log"))) {
            files.delete(segment);
        }
        assertThat(check()).hasSize(2).startsWith(table + ": no such file or directory");
        assertThat(check().getLast()).contains("the commit log is missing");
    }

    @Test
    void damagedManifestHidesNoOtherDamage() throws IOException {
        files.delete(STORE.resolve("spill/99"));
        flipLastByte(first(""));
        flipLastByte(first("tables"));
        assertThat(check()).hasSize(2);
    }
}
