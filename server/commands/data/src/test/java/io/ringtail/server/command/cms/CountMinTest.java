package io.ringtail.server.command.cms;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.command.CommandTester;
import io.ringtail.server.command.Zipf;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CountMinTest {
    @AutoClose
    private final CommandTester tester = new CommandTester();

    private void succeed(String... lines) {
        for (String line : lines) {
            assertThat(tester.run(line)).as("%.60s", line).doesNotStartWith("-");
        }
    }

    @Test
    void countsAddUp() {
        succeed("CMS.INITBYDIM s 500 4");
        assertThat(tester.run("CMS.QUERY s ash")).isEqualTo("[:0]");
        assertThat(tester.run("CMS.INCRBY s ash 2 elm 0 ash 5 oak 6000000000")).isEqualTo("[:2 :0 :7 :6000000000]");
        assertThat(tester.run("CMS.QUERY s oak elm ash")).isEqualTo("[:6000000000 :0 :7]");
        assertThat(tester.run("CMS.INFO s")).isEqualTo("[width :500 depth :4 count :6000000007]");
        tester.protocolVersion = 3;
        assertThat(tester.run("CMS.INFO s")).isEqualTo("{width :500 depth :4 count :6000000007}");
    }

    @ParameterizedTest
    @CsvSource({"0.01, 0.01, 200, 7", "0.003, 0.25, 667, 2", "0.5, 0.99, 4, 1"})
    void dimensionsFollowFromTheError(String error, String probability, int width, int depth) {
        succeed("CMS.INITBYPROB s " + error + " " + probability);
        assertThat(tester.run("CMS.INFO s")).isEqualTo("[width :" + width + " depth :" + depth + " count :0]");
    }

    @Test
    void aRefusedCommandChangesNothing() {
        succeed("CMS.INITBYDIM s 50 3", "CMS.INCRBY s a 3", "CMS.INITBYDIM other 51 3", "SET text 1");
        String cases = """
            CMS.INITBYDIM s 50 3 | CMS: key already exists
            CMS.INITBYPROB text 0.1 0.1 | CMS: key already exists
            CMS.INITBYDIM new 0 3 | CMS: invalid width
            CMS.INITBYDIM new 3 x | CMS: invalid depth
            CMS.INITBYDIM new 1 257 | ERR the sketch is too large
            CMS.INITBYDIM new 4611686018427387904 4 | ERR the sketch is too large
            CMS.INITBYPROB new 1e-300 0.1 | ERR the sketch is too large
            CMS.INITBYPROB new 1 0.1 | CMS: invalid overestimation value
            CMS.INITBYPROB new 0.1 0 | CMS: invalid prob value
            CMS.INCRBY new a 1 | CMS: key does not exist
            CMS.INCRBY text a 1 | WRONGTYPE
            CMS.INCRBY s a 1 b | ERR wrong number of arguments
            CMS.INCRBY s a 1 b one | CMS: Cannot parse number
            CMS.INCRBY s a 1 b -1 | CMS: Number cannot be negative
            CMS.INCRBY s a 1 b 9223372036854775804 | CMS: INCRBY overflow
            CMS.QUERY new a | CMS: key does not exist
            CMS.MERGE new 1 s | CMS: key does not exist
            CMS.MERGE s 2 s new | CMS: key does not exist
            CMS.MERGE s 1 other | CMS: width/depth is not equal
            CMS.MERGE s 0 s | CMS: Number of keys must be positive
            CMS.MERGE s 9223372036854775807 s | CMS: wrong number of keys
            CMS.MERGE s 1 s WEIGHTS 1 2 | CMS: wrong number of keys/weights
            CMS.MERGE s 1 s WEIGHTS x | CMS: invalid weight value
            CMS.MERGE s 1 s WEIGHTS -1 | CMS: MERGE overflow
            CMS.MERGE s 1 s WEIGHTS 6148914691236517206 | CMS: MERGE overflow
            """;
        cases.lines()
                .map(line -> line.split(" \\| ", -1))
                .forEach(each -> assertThat(tester.run(each[0])).as(each[0]).startsWith("-" + each[1]));
        tester.expect("CMS.QUERY s a b", "[:3 :0]", "EXISTS new", ":0");
    }

    /** The greatest width takes thousands of slices, of which few have a counter. */
    @ParameterizedTest
    @CsvSource({"100", "20000", "268435456"})
    void aMergeReplacesTheCountersAndKeepsTheExpiry(int width) {
        for (String key : new String[] {"a", "b", "sum"}) {
            succeed("CMS.INITBYDIM " + key + " " + width + " 4");
        }
        succeed("CMS.INCRBY a x 1 y 2", "CMS.INCRBY b y 10 z 20", "CMS.INCRBY sum old 9", "EXPIRE sum 100");
        succeed("CMS.MERGE sum 2 a b WEIGHTS 3 1");
        tester.expect("CMS.QUERY sum x y z old", "[:3 :16 :20 :0]", "TTL sum", ":100");
        succeed("CMS.MERGE sum 2 b sum WEIGHTS -1 1");
        tester.expect("CMS.QUERY sum x y z", "[:3 :6 :0]", "CMS.QUERY b y z", "[:10 :20]");
        assertThat(tester.run("CMS.INFO sum")).endsWith("count :9]");
    }

    @ParameterizedTest
    @CsvSource({"0.01, 0.01", "0.002, 0.1", "0.001, 0.5"})
    void measuredErrorsAreWithinWhatWasAsked(double error, double probability) {
        int total = 200_000;
        long[] counts = new long[3000];
        Zipf items = new Zipf(counts.length, 41);
        for (int i = 0; i < total; i++) {
            counts[items.next()]++;
        }
        succeed("CMS.INITBYPROB s " + error + " " + probability);
        StringBuilder increments = new StringBuilder("CMS.INCRBY s");
        StringBuilder query = new StringBuilder("CMS.QUERY s");
        for (int item = 0; item < counts.length; item++) {
            increments.append(" item").append(item).append(' ').append(counts[item]);
            query.append(" item").append(item);
        }
        succeed(increments.toString());
        String[] estimates =
                tester.run(query.toString()).replaceAll("[^\\d ]", "").split(" ", -1);
        int beyond = 0;
        for (int item = 0; item < counts.length; item++) {
            long excess = Long.parseLong(estimates[item]) - counts[item];
            assertThat(excess).isNotNegative();
            beyond += excess > error * total ? 1 : 0;
        }
        assertThat((double) beyond / counts.length).isLessThan(probability);
    }
}
