package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HyperLogLogAddTest {
    private Store store;
    private Execution execution;
    private CommandTester tester;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = Store.open(StoreOptions.of(directory).withoutThreads(), StoreListener.NONE);
        execution = Execution.alone(new LocalCoordinator(store, () -> 1_000_000), false);
        tester = new CommandTester(execution);
    }

    @AfterEach
    void close() throws IOException {
        execution.close();
        store.close();
    }

    /** The numbers are those of Redis 8.8. The checksum is over every tenth state, sparse and then dense. */
    @ParameterizedTest
    @CsvSource({"1, 2500, 2369, 593896517", "7, 400, 400, 2054288756", "300, 12, 12, 412847200"})
    void repliesAndBytesAreThoseOfRedis(int elements, int commands, int expectedChanges, long expectedChecksum) {
        CRC32 checksum = new CRC32();
        int changes = 0;
        for (int i = 0; i < commands; i++) {
            changes += tester.run(pfadd(i * elements, elements)).endsWith("1") ? 1 : 0;
            if (i % 10 == 1) {
                checksum.update(value());
            }
        }
        assertThat(changes).isEqualTo(expectedChanges);
        assertThat(checksum.getValue()).isEqualTo(expectedChecksum);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 3000, 100_000})
    void aMergeHasTheBytesOfAddingAllElements(int count) {
        tester.run(pfadd(0, 60_000 + count));
        byte[] added = value();
        tester.run("DEL k");
        tester.run(pfadd(60_000, count));
        tester.run("RENAME k other");
        tester.run(pfadd(0, 60_000));

        tester.run("PFMERGE k other");

        assertThat(value()).isEqualTo(added);
    }

    /** A count of several keys goes by the histogram of the registers. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5, 31, 32, 40, 51, 63})
    void aDenseValueCountsAsItsRegistersDo(int value) {
        tester.run("PFADD k");
        tester.run("PFDEBUG TODENSE k");
        int four = value | value << 6 | value << 12 | value << 18;
        String registers =
                String.format(Locale.ROOT, "\\x%02x\\x%02x\\x%02x", four & 0xFF, four >> 8 & 0xFF, four >> 16);
        for (int filled : new int[] {1, 1000, 4096}) {
            tester.run("SETRANGE k " + (16 + 3 * (4096 - filled)) + " \"" + registers.repeat(filled) + "\"");
            assertThat(tester.run("PFCOUNT k"))
                    .isEqualTo(tester.run("PFCOUNT k k"))
                    .doesNotContain("WRONGTYPE");
            tester.run(pfadd(filled, 3000));
            assertThat(tester.run("PFCOUNT k")).isEqualTo(tester.run("PFCOUNT k k"));
        }
    }

    @Test
    void cachedCountBecomesStaleOnlyWhenRegisterChanges() {
        tester.run(pfadd(0, 3000));
        tester.run("SETRANGE k 15 \"\\x01\"");
        tester.run(pfadd(0, 1));
        assertThat(value()[15]).isEqualTo((byte) 1);
        tester.run(pfadd(3000, 5));
        assertThat(value()[15]).isEqualTo((byte) 0x81);
    }

    @Test
    void changesFarApartAreLoggedInFewBytes() throws IOException {
        tester.run(pfadd(0, 3000));
        long before = loggedBytes();
        tester.run(pfadd(3000, 10));
        assertThat(loggedBytes() - before).isBetween(1L, 10 * 80L);
    }

    @Test
    void growingSparseValueDoesNotFillTheMemtable() {
        long before = store.statistics().memtableBytes();
        for (int i = 0; i < 1500; i++) {
            tester.run(pfadd(i, 1));
        }
        assertThat(store.statistics().memtableBytes() - before).isLessThan(30_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 3000})
    void knownElementLeavesNoGarbage(int known) {
        tester.run(pfadd(0, known));
        Command command = tester.commands.get("pfadd");
        Request request = Request.of(ascii("PFADD"), ascii("k"), ascii("e7"));
        Call call = tester.call.begin(command, request, new ReplyWriter(), 0);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 10_000; i++) {
            execution.enter(Stripes.ALL);
            command.handler().run(call);
            execution.commit();
            execution.exit();
            call.reply().rollback(0);
        }
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(80_000);
    }

    private long loggedBytes() throws IOException {
        long ignored = store.append();
        return store.statistics().logBytesWritten();
    }

    private byte[] value() {
        Record record = new Record();
        execution.enter(Stripes.ALL);
        assertThat(tester.call.data().read(new Key().set(0, ascii("k")), record))
                .isTrue();
        execution.exit();
        return record.value();
    }

    private static List<String> pfadd(int first, int count) {
        List<String> words = new ArrayList<>(List.of("PFADD", "k"));
        for (int i = first; i < first + count; i++) {
            words.add("e" + i);
        }
        return words;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
