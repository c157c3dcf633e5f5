package io.ringtail.server.psync;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.changes.KeyState;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.loop.ThreadHost;
import io.ringtail.server.migration.ExportTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The turns and rests of large keys. The test answers the reads, and moves the clock. */
class LargeKeysTest {

    private static final String JSON = "ReJSON-RL";
    private static final List<Reply> DUMPED = List.of(new Reply.Int(-1), new Reply.Bulk(new byte[20]));

    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final Queue<CompletableFuture<List<Reply>>> dumps = new ArrayDeque<>();
    private final Queue<Reply> ranges = new ArrayDeque<>();
    private long nowMillis;
    private ShadowFile file;
    private LargeKeys large;

    private final class Clock implements ThreadHost, OwnAnswers.Waiter {
        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(nowMillis);
        }

        @Override
        public CompletableFuture<?> start(String name, Runnable work) {
            throw new UnsupportedOperationException(name);
        }

        @Override
        public boolean await(CompletableFuture<?> result, long nanos) {
            return result.isDone();
        }

        @Override
        public <T> T await(CompletableFuture<T> result) {
            assertThat(result).as("a read that holds up the follower's thread").isDone();
            return result.join();
        }
    }

    private static final class NoSettings implements SmallFile {
        @Override
        public byte[] read() {
            return new byte[0];
        }

        @Override
        public void write(byte[] bytes) {}
    }

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        Clock clock = new Clock();
        FollowerSetup setup = new FollowerSetup(clock, directory, new NoSettings(), 256, 1);
        ExportTarget target = ExportTarget.parse("redis-8.8");
        OwnAnswers answers =
                new OwnAnswers((_, requests) -> answer(requests.getLast().is(0, "DUMP")), clock, clock);
        file = new ShadowFile(directory);
        ShadowCache shadows = new ShadowCache(file, setup, target, _ -> true);
        FollowerRun.Tools tools = new FollowerRun.Tools(setup, target, answers, new LeftOut("", true), shadows);
        large = new LargeKeys(tools, new RestoreWriter(sent), Set.of());
    }

    @AfterEach
    void close() throws IOException {
        file.close();
    }

    private CompletableFuture<List<Reply>> answer(boolean isDump) {
        CompletableFuture<List<Reply>> replies = new CompletableFuture<>();
        if (isDump) {
            dumps.add(replies);
        } else {
            replies.complete(List.of(ranges.remove()));
        }
        return replies;
    }

    private static Key key(String name) {
        return new Key().set(0, name.getBytes(ISO_8859_1));
    }

    private void change(String name, String type) {
        assertThat(large.take(new KeyState(key(name), type, 0, 0, List.of(), 0), 0))
                .isTrue();
    }

    private void takeSteps() throws IOException {
        for (int i = 0; i < 10; i++) {
            var _ = large.work(0, false);
        }
    }

    private boolean isCovered() {
        return large.coveredNanos(1) == 1;
    }

    /** Sends a document, and changes it again. */
    private void beginRest(int readMillis, int stallMillis) throws IOException {
        change("a", JSON);
        takeSteps();
        nowMillis += readMillis;
        dumps.remove().complete(DUMPED);
        nowMillis += stallMillis;
        takeSteps();
        change("a", JSON);
    }

    @ParameterizedTest
    @CsvSource({"100, 0, 400", "100, 6000, 400", "2000, 0, 5000"})
    void aBusyKeyRestsForItsReadingAndNotForAStall(int readMillis, int stallMillis, int restMillis) throws IOException {
        beginRest(readMillis, stallMillis);
        nowMillis += restMillis - 1;
        change("a", JSON);
        assertThat(large.work(0, false)).isFalse();
        assertThat(isCovered()).isFalse();
        nowMillis++;
        assertThat(large.work(0, false)).isTrue();
    }

    @Test
    void aRestEndsWhenTheWritersStop() throws IOException {
        beginRest(2_000, 0);
        nowMillis += 1_001;
        assertThat(large.work(0, false)).isTrue();
    }

    @Test
    void aSwitchOverEndsARest() throws IOException {
        beginRest(2_000, 0);
        assertThat(large.work(0, true)).isTrue();
    }

    @Test
    void wholeKeysAreReadOneByOneWhileTheThreadGoesOn() throws IOException {
        change("a", JSON);
        change("b", JSON);
        takeSteps();
        for (String name : List.of("a", "b")) {
            assertThat(dumps).hasSize(1);
            assertThat(isCovered()).isFalse();
            dumps.remove().complete(DUMPED);
            takeSteps();
            assertThat(sent.toString(ISO_8859_1)).containsOnlyOnce("RESTORE\r\n$1\r\n" + name);
        }
        assertThat(isCovered()).isTrue();
    }

    @Test
    void aLateDumpDoesNotBringBackADeletedKey() throws IOException {
        change("a", JSON);
        change("b", JSON);
        takeSteps();
        assertThat(large.take(new KeyState(key("a"), null, 0, 0, List.of(), 0), 0))
                .isFalse();
        dumps.remove().complete(DUMPED);
        takeSteps();
        assertThat(sent.size()).isZero();
    }

    /** Prepares the reply for one range of a stream. */
    private void range(long version, Reply elements) {
        Reply type = new Reply.SimpleString("stream");
        Reply ending = new Reply.SimpleString("MORE");
        Reply cut = new Reply.Bulk(new byte[0]);
        ranges.add(new Reply.Array(List.of(type, new Reply.Int(0), new Reply.Int(version), ending, cut, elements)));
    }

    /** All values are numbers of zero, and all names are empty. */
    private static void addElement(EntryBytes out, byte[] key, int valueSize) {
        out.addInt(key.length).add(key).addInt(valueSize).add(new byte[valueSize]);
    }

    @Test
    void aPassEndsAlthoughAnEntryIsAddedAndDeliveredDuringIt() throws IOException {
        EntryBytes groups = new EntryBytes();
        addElement(groups, new byte[] {StreamEdits.GROUP}, 24);
        addElement(groups, Arrays.copyOf(new byte[] {2}, 5), 0);
        range(1, new Reply.Bulk(groups.copy()));
        range(1, new Reply.Nil());
        byte[] pending =
                new EntryBytes().addByte(3).addInt(0).addLong(7).addLong(0).copy();
        addElement(groups, pending, 16);
        range(2, new Reply.Bulk(groups.copy()));

        change("x", "stream");
        while (!ranges.isEmpty()) {
            assertThat(large.work(0, false)).isTrue();
        }

        assertThat(isCovered()).isTrue();
        assertThat(sent.toString(ISO_8859_1)).contains("CREATECONSUMER").doesNotContain("XCLAIM");
    }
}
