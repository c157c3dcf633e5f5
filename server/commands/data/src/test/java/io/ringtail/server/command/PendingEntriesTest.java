package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.server.command.dump.OlderPayloads;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Deletions that mind consumer groups, {@code XNACK}, and {@code XREADGROUP} with {@code CLAIM}. Each test begins with
 * the entries 1 to 6. The group g has read 1 to 4, and 1 and 3 are pending for the consumer c.
 */
class PendingEntriesTest {
    @AutoClose
    private final CommandTester tester = new CommandTester();

    @BeforeEach
    void fill() {
        for (int id = 1; id <= 6; id++) {
            run("XADD s " + id + " f v");
        }
        run("XGROUP CREATE s g 0", "XREADGROUP GROUP g c COUNT 4 STREAMS s >", "XACK s g 2 4");
    }

    private void run(String... lines) {
        for (String line : lines) {
            assertThat(tester.run(line)).as(line).doesNotStartWith("-");
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the test sets the clock
    private void pass(long millis) {
        Objects.requireNonNull(tester.data).nowMillis += millis;
    }

    private String ids(String line) {
        return Pattern.compile("\"(\\d)-0\"")
                .matcher(tester.run(line))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        XDELEX s IDS 3 1 2 9 | [:1 :1 :-1] | 3 4 5 6 | 1 3
        XDELEX s DELREF IDS 2 1 1 | [:1 :-1] | 2 3 4 5 6 | 3
        XDELEX s IDS 4 1 2 5 9 ACKED | [:2 :1 :2 :2] | 1 3 4 5 6 | 1 3
        XDELEX none IDS 2 1 wrong | [:-1 :-1] | 1 2 3 4 5 6 | 1 3
        XACKDEL s g IDS 3 1 2 5 | [:1 :-1 :-1] | 2 3 4 5 6 | 3
        XACKDEL s g ACKED IDS 1 3 | [:1] | 1 2 4 5 6 | 1
        XACKDEL s none IDS 1 3 | [:-1] | 1 2 3 4 5 6 | 1 3
        XTRIM s MAXLEN 3 KEEPREF | :3 | 4 5 6 | 1 3
        XTRIM s MINID 3 DELREF | :2 | 3 4 5 6 | 3
        XTRIM s MAXLEN ~ 3 DELREF | :3 | 4 5 6 | ''
        XTRIM s MAXLEN ~ 3 LIMIT 2 DELREF | :0 | 1 2 3 4 5 6 | 1 3
        XTRIM s ACKED MAXLEN 0 | :2 | 1 3 5 6 | 1 3
        XTRIM s ACKED MAXLEN 5 | :1 | 1 3 4 5 6 | 1 3
        XTRIM s ACKED MINID 4 | :1 | 1 3 4 5 6 | 1 3
        XADD s ACKED MAXLEN 1 7 f v | "7-0" | 1 3 5 6 7 | 1 3
        XADD s DELREF MAXLEN 5 7 f v | "7-0" | 3 4 5 6 7 | 3
        XDELEX s IDS 2 1 | -ERR The `numids` parameter must match the number of arguments | 1 2 3 4 5 6 | 1 3
        XDELEX s IDS 2 1 x | -ERR Invalid stream ID specified as stream command argument | 1 2 3 4 5 6 | 1 3
        XNACK s g FAIL IDS 3 1 2 9 | :1 | 1 2 3 4 5 6 | 1 3
        XNACK s g FAIL IDS 2 2 9 FORCE | :1 | 1 2 3 4 5 6 | 1 2 3
        """)
    void aCommandLeavesTheseEntriesAndThesePending(String command, String reply, String entries, String pending) {
        tester.expect(command, reply);
        assertThat(ids("XRANGE s - +")).isEqualTo(entries);
        assertThat(ids("XPENDING s g - + 9")).isEqualTo(pending);
    }

    @Test
    void allGroupsCount() {
        run("XGROUP CREATE s h 1", "XREADGROUP GROUP h c COUNT 2 STREAMS s >");
        tester.expect("XTRIM s MAXLEN 0 ACKED", ":0", "XACKDEL s g ACKED IDS 2 1 3", "[:1 :2]");
        tester.expect("XACKDEL s h DELREF IDS 1 2", "[:1]", "XDELEX s DELREF IDS 1 3", "[:1]");
        assertThat(ids("XPENDING s h - + 9")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"SILENT, 0", "FAIL, 1", "FATAL, 9223372036854775807", "FATAL RETRYCOUNT 5, 5"})
    void aReleasedEntryHasNoConsumerAndIsIdleAtOnce(String mode, long deliveries) {
        tester.expect("XNACK s g " + mode + " IDS 1 1", ":1");
        tester.expect("XPENDING s g IDLE 1000 - + 9", "[[\"1-0\" \"\" :-1 :" + deliveries + "]]");
        tester.expect("XPENDING s g", "[:2 \"1-0\" \"3-0\" [[\"c\" \"1\"]]]");
        assertThat(tester.run("XINFO STREAM s FULL")).contains("\"nacked-count\" :1 \"pending\" [[\"1-0\" \"\" :0 :");
        assertThat(ids("XCLAIM s g d 99999999999999 1 3")).isEqualTo("1");
        long counted = Math.max(deliveries, deliveries + 1);
        tester.expect("XPENDING s g - + 9 d", "[[\"1-0\" \"d\" :0 :" + counted + "]]");
    }

    @Test
    void claimGivesReleasedEntriesThenTheLongestIdleThenNewOnes() {
        pass(10);
        run("XCLAIM s g c 0 1", "XNACK s g FAIL IDS 2 4 2 FORCE");
        pass(20);
        tester.expect(
                "XREADGROUP GROUP g d CLAIM 20 COUNT 5 STREAMS s >",
                "[[\"s\" [[\"4-0\" [\"f\" \"v\"] :1700000000030 :0] [\"2-0\" [\"f\" \"v\"] :1700000000030 :0]"
                        + " [\"3-0\" [\"f\" \"v\"] :30 :1] [\"1-0\" [\"f\" \"v\"] :20 :2]"
                        + " [\"5-0\" [\"f\" \"v\"] :0 :0]]]]");
        assertThat(ids("XPENDING s g - + 9 d")).isEqualTo("1 2 3 4 5");
    }

    @Test
    void claimPassesEntriesThatAreDeletedOrNotIdleEnough() {
        run("XDEL s 1 5 6");
        pass(19);
        tester.expect("XREADGROUP GROUP g d CLAIM 20 STREAMS s >", "nil", "RT.XNEXTCLAIM s g 20", ":1");
        pass(1);
        assertThat(ids("XREADGROUP GROUP g d COUNT 1 CLAIM 20 STREAMS s >")).isEqualTo("3");
        tester.expect("XACK s g 3", ":1", "RT.XNEXTCLAIM s g 20", ":-1");
    }

    /** A read cannot go to the background. */
    @Test
    void theNextClaimIsFoundAmongManyPendingEntries() {
        for (int i = 0; i < BulkWrites.LONG_COUNT; i++) {
            run("XADD s * f v");
        }
        // One delivery of them all would need the background, which the tester has not.
        run("XREADGROUP GROUP g c COUNT 2000 STREAMS s >", "XREADGROUP GROUP g c STREAMS s >");
        tester.expect("RT.XNEXTCLAIM s g 20", ":20");
    }

    @Test
    void aGroupOfTheSameNameBeginsWithNothingToClaim() {
        run("XNACK s g FAIL IDS 1 1", "XGROUP DESTROY s g", "XGROUP CREATE s g $");
        tester.expect("XREADGROUP GROUP g d CLAIM 0 STREAMS s >", "nil");
    }

    @Test
    void aDumpKeepsTheOrderOfReleasesAndItsOlderFormKeepsTheEntries() {
        assertThat(OlderPayloads.needsRedis88(dump())).isFalse();
        run("XNACK s g FAIL IDS 2 3 2 FORCE");
        byte[] dumped = dump();
        restore("whole", dumped);
        restore("older", OlderPayloads.forRedis70(dumped));
        assertThat(tester.run("XINFO STREAM whole FULL")).isEqualTo(tester.run("XINFO STREAM s FULL"));
        assertThat(ids("XREADGROUP GROUP g d CLAIM 9 COUNT 3 STREAMS whole >")).isEqualTo("3 2 5");
        tester.expect("XPENDING older g", "[:3 \"1-0\" \"3-0\" [[\"\" \"2\"] [\"c\" \"1\"]]]");
    }

    private byte[] dump() {
        String quoted = tester.run("DUMP s");
        return quoted.substring(1, quoted.length() - 1).getBytes(ISO_8859_1);
    }

    private void restore(String key, byte[] payload) {
        assertThat(tester.run(List.of("RESTORE", key, "0", new String(payload, ISO_8859_1))))
                .isEqualTo("OK");
    }
}
