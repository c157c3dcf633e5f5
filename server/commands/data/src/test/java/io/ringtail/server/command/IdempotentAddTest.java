package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.server.collection.MessageDigests;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code XADD} with {@code IDMP} and {@code IDMPAUTO}, and the commands on what a stream remembers of them. */
class IdempotentAddTest {
    @AutoClose
    private final CommandTester tester = new CommandTester();

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the test sets the clock
    private void pass(long millis) {
        Objects.requireNonNull(tester.data).nowMillis += millis;
    }

    private static String id(int sequence) {
        return "\"1700000000000-" + sequence + "\"";
    }

    /** Seconds and size of the window, producers and messages that are remembered, additions, and repetitions. */
    private String figures(String key) {
        return Pattern.compile("(?:idmp|ids)-\\w+\" :(\\d+)")
                .matcher(tester.run("XINFO STREAM " + key))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" "));
    }

    @Test
    void aRepetitionIsAnsweredWithTheFirstIdAndNeitherAddsNorTrims() {
        tester.expect("XADD s IDMP p a * f 1", id(0), "XADD s IDMP q a * f 1", id(1));
        tester.expect("XADD s MAXLEN 0 IDMP p a * f other", id(0), "XLEN s", ":2");
        tester.expect("XTRIM s MAXLEN 0", ":2", "XADD s IDMP p a * f 1", id(0), "XLEN s", ":0");
        assertThat(figures("s")).isEqualTo("100 100 2 2 2 2");
    }

    @Test
    void theAutomaticNameDependsOnThePairsAndNotOnTheirOrder() {
        tester.expect("XADD s IDMPAUTO p * a 1 b 2", id(0), "XADD s IDMPAUTO p * b 2 a 1", id(0));
        tester.expect("XADD s IDMPAUTO p * a 2 b 1", id(1), "XADD s IDMPAUTO p * a 1 b 2 b 2", id(2));
        tester.expect("XADD s IDMPAUTO p * ab c", id(3), "XADD s IDMPAUTO p * a bc", id(4));
    }

    @Test
    void theAutomaticNameIsTheOneThatIsStored() {
        List<byte[]> fields = Stream.of("b", "2", "a", "1")
                .map(word -> word.getBytes(ISO_8859_1))
                .toList();
        assertThat(HexFormat.of().formatHex(MessageDigests.of(fields))).isEqualTo("6fa2d87f48fc7ddfb9c9c24286fcecde");
    }

    @Test
    void aMessageIsForgottenAtTheEndOfTheWindow() {
        tester.expect("XADD s IDMP p a * f 1", id(0));
        pass(99_999);
        tester.expect("XADD s IDMP p a * f 1", id(0));
        pass(1);
        assertThat(figures("s")).isEqualTo("100 100 0 0 1 1");
        tester.expect("XADD s IDMP p a * f 1", "\"1700000100000-0\"");
        assertThat(figures("s")).isEqualTo("100 100 1 1 2 1");
    }

    @Test
    void eachProducerKeepsItsNewestMessages() {
        tester.expect("XADD s IDMP p lost * f 1", id(0), "XCFGSET s IDMP-MAXSIZE 2", "OK");
        assertThat(figures("s")).isEqualTo("100 2 0 0 1 0");
        tester.expect("XADD s IDMP q a * f 1", id(1), "XADD s IDMP p a * f 1", id(2), "XADD s IDMP p b * f 1", id(3));
        tester.expect("XADD s IDMP p c * f 1", id(4), "XCFGSET s IDMP-MAXSIZE 2 IDMP-DURATION 100", "OK");
        tester.expect("XADD s IDMP q a * f 1", id(1), "XADD s IDMP p b * f 1", id(3), "XADD s IDMP p a * f 1", id(5));
    }

    @Test
    void producersThatNeverComeBackTakeNoRoom() {
        for (int i = 0; i < 300; i++) {
            tester.run("XADD s IDMP producer" + i + " a MAXLEN 1 * f 1");
            pass(50_000);
        }
        assertThat(Long.parseLong(tester.run("MEMORY USAGE s").substring(1))).isLessThan(4000);
    }

    /** A read cannot go to the background. */
    @Test
    void manyProducersAreCountedAndDumped() {
        int count = BulkWrites.LONG_COUNT + 1;
        for (int i = 0; i < count; i++) {
            tester.run("XADD s IDMP " + i + " a * f 1");
        }
        assertThat(figures("s")).startsWith("100 100 " + count + " ");
        assertThat(tester.run("DUMP s")).doesNotStartWith("-");
    }

    @Test
    void aStreamKeepsTheSettingsOfItsFirstMessage() {
        tester.call.typeSettings(new TypeSettings(3000, 100, false, 7, 8, true));
        tester.expect("XADD s IDMP p a * f 1", id(0), "XADD plain * f 1", id(0));
        tester.call.typeSettings(new TypeSettings(3000, 100, false, 9, 10, true));
        assertThat(figures("s")).startsWith("7 8 ");
        assertThat(figures("plain")).startsWith("9 10 ");
    }

    @Test
    void anEntryCanBeNamedAfterwards() {
        tester.expect("XADD s * f 1", id(0), "XADD s * f 2", id(1), "XIDMPRECORD s p a 1700000000000-0", "OK");
        tester.expect("XIDMPRECORD s p a 1700000000000-0", "OK", "XADD s IDMP p a * f 3", id(0));
        assertThat(tester.run("XIDMPRECORD s p a 1700000000000-1")).startsWith("-ERR IID already exists");
    }

    @Test
    void copiesRememberTheMessages() {
        tester.expect("XADD s 1 f 0", "\"1-0\"", "XCFGSET s IDMP-DURATION 5 IDMP-MAXSIZE 6", "OK");
        tester.expect("XADD s IDMP p a * f 1", id(0), "XADD s IDMPAUTO q * f 1", id(1), "COPY s copy", ":1");
        String quoted = tester.run("DUMP s");
        String dumped = quoted.substring(1, quoted.length() - 1);
        assertThat(tester.run(List.of("RESTORE", "restored", "0", dumped))).isEqualTo("OK");
        tester.expect("RENAME s renamed", "OK");
        for (String key : List.of("copy", "restored", "renamed")) {
            tester.expect("XADD " + key + " IDMP p a * f 1", id(0), "XADD " + key + " IDMPAUTO q * f 1", id(1));
            assertThat(figures(key)).isEqualTo("5 6 2 2 2 2");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        XADD s IDMP p a 2 f 1 | syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs
        XADD s IDMP p a IDMPAUTO p * f 1 | syntax error, IDMP/IDMPAUTO specified multiple times
        XADD s IDMP p "" * f 1 | syntax error, IDMP requires a non-empty idempotent ID
        XADD s IDMPAUTO "" * f 1 | syntax error, IDMPAUTO requires a non-empty producer ID
        XCFGSET none IDMP-DURATION 1 | no such key
        XCFGSET s | At least one parameter must be specified
        XCFGSET s IDMP-DURATION 86401 | IDMP-DURATION must be between 1 and 86400 seconds
        XCFGSET s IDMP-MAXSIZE 0 | IDMP-MAXSIZE must be between 1 and 10000 entries
        XCFGSET s IDMP-MAXSIZE 1 IDMP-MAXSIZE 1 | IDMP-MAXSIZE specified multiple times
        XIDMPRECORD s p a 2 | No such message in stream
        """)
    void mistakesAreAnsweredAsRedisAnswersThem(String command, String error) {
        tester.expect("XADD s 1 f 0", "\"1-0\"", command, "-ERR " + error);
    }
}
