package io.ringtail.server.psync;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.changes.KeyState;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.loop.ThreadHost;
import io.ringtail.server.migration.ExportTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The turns and rests of large keys. The test answers the reads, and moves the clock. */
class LargeKeysTest {

    private static final int STEP_BYTES = 4096;
    private static final String JSON = "ReJSON-RL";
    private static final List<Reply> DUMPED = List.of(new Reply.Int(-1), new Reply.Bulk(new byte[20]));

    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final RestoreWriter commands = new RestoreWriter(sent);
    private final Queue<CompletableFuture<List<Reply>>> dumps = new ArrayDeque<>();
    private final Queue<Reply> ranges = new ArrayDeque<>();
    private String value = "v".repeat(3 * STEP_BYTES);
    private Runnable afterPage = () -> {};
    private int wholeReadCount;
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
        FollowerSetup setup = new FollowerSetup(clock, directory, new NoSettings(), 256, 1, STEP_BYTES);
        ExportTarget target = ExportTarget.parse("redis-8.8");
        OwnAnswers answers = new OwnAnswers((_, requests) -> answer(requests), clock, clock);
        file = new ShadowFile(directory);
        ShadowCache shadows = new ShadowCache(file, setup, target, _ -> true);
        FollowerRun.Tools tools = new FollowerRun.Tools(setup, target, answers, new LeftOut("", true), shadows);
        large = new LargeKeys(tools, commands, Set.of());
    }

    @AfterEach
    void close() throws IOException {
        file.close();
    }

    private CompletableFuture<List<Reply>> answer(List<Request> requests) {
        CompletableFuture<List<Reply>> replies = new CompletableFuture<>();
        if (requests.getLast().is(0, "DUMP")) {
            dumps.add(replies);
        } else {
            replies.complete(requests.stream().map(this::replyTo).toList());
        }
        return replies;
    }

    private Reply replyTo(Request request) {
        return switch (word(request, 0)) {
            case "PEXPIRETIME" -> new Reply.Int(-1);
            case "STRLEN" -> new Reply.Int(value.length());
            case "RT.STATE" -> new Reply.Array(List.of(new Reply.Int(value.hashCode())));
            case "GET" -> {
                wholeReadCount++;
                yield new Reply.Bulk(value.getBytes(ISO_8859_1));
            }
            case "GETRANGE" -> {
                int end = Math.min(value.length(), Integer.parseInt(word(request, 3)) + 1);
                String page = value.substring(Integer.parseInt(word(request, 2)), end);
                afterPage.run();
                yield new Reply.Bulk(page.getBytes(ISO_8859_1));
            }
            default -> ranges.remove();
        };
    }

    private static String word(Request request, int index) {
        return new String(request.array(), request.offset(index), request.size(index), ISO_8859_1);
    }

    /** The words that have been sent since the last call. A run of one letter is that letter and a count. */
    private String takeSent() {
        String words = sent.toString(ISO_8859_1)
                .replaceAll("[*$]\\d+\r\n", "")
                .replaceAll("ringtail-staging-\\S+", "staging")
                .replace("\r\n", " ");
        sent.reset();
        return Pattern.compile("v++|w++")
                .matcher(words.strip())
                .replaceAll(run -> run.group().substring(0, 1) + run.group().length());
    }

    private void delete(String name) {
        assertThat(large.take(new KeyState(key(name), null, 0, 0, List.of(), 0), 0))
                .isFalse();
    }

    private void sendString(OtherKeys others) throws IOException {
        change("a", "string");
        takeSteps();
        large.sendWholeKeys(others);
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
        large.sendWholeKeys(() -> {
            nowMillis += readMillis;
            dumps.remove().complete(DUMPED);
            nowMillis += stallMillis;
        });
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
        large.sendWholeKeys(() -> {
            assertThat(dumps).hasSize(1);
            assertThat(isCovered()).isFalse();
            dumps.remove().complete(DUMPED);
        });
        assertThat(takeSent()).containsOnlyOnce("RESTORE a").containsOnlyOnce("RESTORE b");
        assertThat(isCovered()).isTrue();
    }

    @Test
    void aLateDumpDoesNotBringBackADeletedKey() throws IOException {
        change("a", JSON);
        takeSteps();
        large.sendWholeKeys(() -> {
            delete("a");
            dumps.remove().complete(DUMPED);
        });
        assertThat(takeSent()).doesNotContain("RESTORE");
    }

    @Test
    void otherKeysPassBetweenTheStepsOfAStringThatIsNeverShownInPart() throws IOException {
        List<String> steps = new ArrayList<>();
        sendString(() -> {
            steps.add(takeSent());
            assertThat(isCovered()).isFalse();
        });
        assertThat(steps)
                .containsExactly(
                        "SELECT 0 MULTI SETRANGE staging 8192 v4096 PEXPIRE staging 3600000 EXEC",
                        "MULTI SETRANGE staging 4096 v4096 PEXPIRE staging 3600000 EXEC");
        assertThat(takeSent()).isEqualTo("MULTI SETRANGE staging 0 v4096 UNLINK a RENAME staging a PERSIST a EXEC");
        assertThat(isCovered()).isTrue();
        assertThat(wholeReadCount).isZero();
    }

    @Test
    void aStringDoesNotBuildOnTheStagingKeyOfAnEarlierOne() throws IOException {
        sendString(() -> {});
        value = "w".repeat(value.length());
        sendString(() -> {});
        assertThat(sent.toString(ISO_8859_1)
                        .lines()
                        .filter(word -> word.startsWith("ringtail-staging-"))
                        .distinct())
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, STEP_BYTES - 1, STEP_BYTES})
    void aStringThatShrinksAfterSomePagesKeepsNothingOfThem(int size) throws IOException {
        Queue<String> values = new ArrayDeque<>(List.of(value, value, "w".repeat(size)));
        afterPage = () -> value = values.remove();
        sendString(() -> {});
        assertThat(takeSent()).startsWith("SELECT 0 MULTI SETRANGE staging 0 w" + size + " UNLINK a");
    }

    @Test
    void aFewChangedBlocksAreOneTransaction() throws IOException {
        sendString(() -> {});
        sent.reset();
        value = "w" + value.substring(1) + "ww";
        sendString(() -> {});
        assertThat(takeSent()).isEqualTo("MULTI SETRANGE a 12288 w2 SETRANGE a 0 w1v1023 PERSIST a EXEC");
    }

    @Test
    void aStringThatChangesBetweenItsPagesIsReadAtOnce() throws IOException {
        afterPage = () -> value = (value.startsWith("v") ? "w" : "v").repeat(value.length());
        sendString(() -> {});
        assertThat(takeSent()).contains("v4096").doesNotContain("w4096");
        assertThat(wholeReadCount).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeletedStringIsNotCoveredUntilItsStagingKeyIsGone(boolean isFlushed) throws IOException {
        sendString(() -> {
            if (isFlushed) {
                large.clear(0);
            } else {
                delete("a");
            }
            commands.select(5);
            assertThat(isCovered()).isFalse();
        });
        assertThat(takeSent()).endsWith("EXEC SELECT 5 SELECT 0 UNLINK staging").doesNotContain("RENAME");
        assertThat(isCovered()).isTrue();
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
