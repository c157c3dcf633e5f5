package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.engine.io.MemoryAdvice;
import io.ringtail.engine.io.Region;
import io.ringtail.engine.io.Regions;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What has been written out is in place in memory before anybody reads it, so that no event loop stops for a page. */
final class MappedTablesTest {
    private static final int KEYS = 3000;
    private static final int VALUE_BYTES = 1000;

    @TempDir
    Path directory;

    /** Whether this system can do it at all: Linux from 5.14 on. */
    private boolean isPossible() throws IOException {
        Path file = Files.write(directory.resolve("page"), new byte[4096]);
        try (FileChannel channel = FileChannel.open(file);
                Region region = Regions.map(channel, 4096)) {
            return MemoryAdvice.mapNow(region.address(), 4096);
        }
    }

    @Test
    void allPagesOfTablesAreMappedWhenTheyAreNewAndAfterARestart() throws IOException {
        assumeTrue(isPossible());
        StoreOptions options = StoreOptions.of(directory.resolve("store"));
        long size;
        try (Store store = Store.open(options, StoreListener.NONE)) {
            write(store);
            store.flush();
            Mapped tables = tables();
            size = tables.kilobytes;
            assertThat(size).as("kB of tables").isGreaterThan(KEYS * VALUE_BYTES / 1024);
            assertThat(tables.inPlace).as("kB of tables in place").isEqualTo(size);
        }
        assertThat(tables().kilobytes).isZero();
        try (Store store = Store.open(options.withoutThreads(), StoreListener.NONE)) {
            assertThat(store.runMaintenance()).isTrue();
            assertThat(tables()).isEqualTo(new Mapped(size, size));
        }
    }

    /** Of a file that is another's Linux always says that all of it is in memory. */
    @Test
    void whatTheSystemDoesNotTellTruthfullyIsReadByThoseWhoMayWait() throws IOException {
        FileSystem local = new LocalFileSystem();
        FileSystem untold = (FileSystem) Proxy.newProxyInstance(
                FileSystem.class.getClassLoader(), new Class<?>[] {FileSystem.class}, (proxy, method, arguments) -> {
                    try {
                        return method.getName().equals("tellsResidency") ? false : method.invoke(local, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        StoreOptions options = StoreOptions.of(directory.resolve("store")).withFileSystem(untold);
        try (Store store = Store.open(options, StoreListener.NONE);
                StoreSession session = store.session()) {
            write(store);
            store.flush();
            Key key = new Key().set(0, "key 7".getBytes(StandardCharsets.UTF_8));
            assertThat(session.get(key, new Record(), false)).isEqualTo(Lookup.COLD);
            assertThat(session.get(key, new Record(), true)).isEqualTo(Lookup.FOUND);
        }
    }

    private static void write(Store store) throws IOException {
        Random random = new Random(1);
        byte[] value = new byte[VALUE_BYTES];
        try (StoreSession session = store.session()) {
            for (int i = 0; i < KEYS; i++) {
                random.nextBytes(value);
                store.writeLock().lock();
                try {
                    Key key = new Key().set(0, ("key " + i).getBytes(StandardCharsets.UTF_8));
                    session.merge(key, new Record().setValue(i + 1, store.actor(), 0, value, 0, VALUE_BYTES));
                } finally {
                    store.writeLock().unlock();
                }
            }
        }
    }

    private record Mapped(long kilobytes, long inPlace) {}

    /** The store's tables as the system tells of this process' memory. */
    private Mapped tables() throws IOException {
        long mapped = 0;
        long inPlace = 0;
        boolean isTable = false;
        for (String line : Files.readAllLines(Path.of("/proc/self/smaps"))) {
            String[] words = line.split(" +", -1);
            if (line.matches("[0-9a-f]+-[0-9a-f]+ .*")) {
                isTable = line.contains(directory.toString()) && line.endsWith(".sst");
            } else if (isTable && words[0].equals("Size:")) {
                mapped += Long.parseLong(words[1]);
            } else if (isTable && words[0].equals("Rss:")) {
                inPlace += Long.parseLong(words[1]);
            }
        }
        return new Mapped(mapped, inPlace);
    }
}
