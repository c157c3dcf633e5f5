package io.ringtail.server.command.tdigest;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.server.collection.ModuleTree;
import io.ringtail.server.collection.WriterShares;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CommandTester;
import java.util.Arrays;
import java.util.Random;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DigestTest {
    private static final long SEED = 41;

    @AutoClose
    private final CommandTester tester = new CommandTester();

    private void succeed(String... lines) {
        for (String line : lines) {
            assertThat(tester.run(line)).as("%.60s", line).isEqualTo("OK");
        }
    }

    /** Compares with numbers, without the quotes of their replies. */
    private void expect(String line, String numbers) {
        assertThat(tester.run(line).replaceAll("[\\[\\]\":]", "")).as(line).isEqualTo(numbers);
    }

    private double number(String line) {
        return Double.parseDouble(tester.run(line).replaceAll("[\\[\\]\":]", ""));
    }

    @Test
    void answersAboutFewObservationsAreExact() {
        succeed("TDIGEST.CREATE t", "TDIGEST.ADD t 7 -2 7 30", "TDIGEST.ADD t 7 7 1.5 12");
        expect("TDIGEST.MIN t", "-2");
        expect("TDIGEST.MAX t", "30");
        expect("TDIGEST.QUANTILE t 1 0 0.125 0.5 0.8", "30 -2 1.5 7 12");
        expect("TDIGEST.CDF t -inf -2 0 7 20 31", "0 0.0625 0.125 0.5 0.875 1");
        expect("TDIGEST.RANK t -3 -2 5 7 30 31", "-1 0 2 4 7 8");
        expect("TDIGEST.REVRANK t -3 -2 5 7 30 31", "8 7 6 4 0 -1");
        expect("TDIGEST.BYRANK t 0 1 2 6 7 8", "-2 1.5 7 12 30 inf");
        expect("TDIGEST.BYREVRANK t 0 1 7 8", "30 12 -2 -inf");
        expect("TDIGEST.TRIMMED_MEAN t 0 1", "8.6875");
        expect("TDIGEST.TRIMMED_MEAN t 0.7 0.8", "9.5");
        tester.protocolVersion = 3;
        tester.expect("TDIGEST.MIN t", ",-2", "TDIGEST.BYRANK t 1 8", "[,1.5 ,inf]");
        tester.expect(
                "TDIGEST.INFO t",
                "{Compression :100 Capacity :610 Merged nodes :0 Unmerged nodes :8 Merged weight :0"
                        + " Unmerged weight :8 Observations :8 Total compressions :0 Memory usage :128}");
    }

    @Test
    void aDigestThatWasResetIsEmptyAndKeepsItsExpiry() {
        succeed("TDIGEST.CREATE t COMPRESSION 5", "TDIGEST.ADD t" + " 1".repeat(40), "TDIGEST.ADD t 2");
        expect("EXPIRE t 100", "1");
        succeed("TDIGEST.RESET t");
        for (String query : "MIN t,MAX t,QUANTILE t 1,CDF t 1,BYRANK t 0,TRIMMED_MEAN t 0 1".split(",", -1)) {
            expect("TDIGEST." + query, "nan");
        }
        expect("TDIGEST.REVRANK t 1", "-2");
        expect("TTL t", "100");
        succeed("TDIGEST.ADD t 4");
        expect("TDIGEST.QUANTILE t 0 0.5 1", "4 4 4");
        assertThat(tester.run("TDIGEST.INFO t")).contains("Compression :5 ", "Total compressions :0");
    }

    @Test
    void theGreatestDoublesDoNotOverflow() {
        succeed("TDIGEST.CREATE t COMPRESSION 1", "TDIGEST.ADD t" + " 1.7e308 -1.7e308".repeat(500));
        assertThat(number("TDIGEST.QUANTILE t 0.5")).isFinite();
        assertThat(number("TDIGEST.CDF t 1e308")).isBetween(0.5, 1.0);
        assertThat(number("TDIGEST.TRIMMED_MEAN t 0 1")).isBetween(-1e300, 1e300);
    }

    @Test
    void aMergeAddsToItsDestinationUnlessItOverrides() {
        succeed("TDIGEST.CREATE a COMPRESSION 50", "TDIGEST.CREATE b COMPRESSION 300");
        succeed("TDIGEST.ADD a 1 2 3", "TDIGEST.ADD b 10 20", "TDIGEST.MERGE new 2 a b");
        expect("TDIGEST.BYRANK new 0 3 4 5", "1 10 20 inf");
        assertThat(tester.run("TDIGEST.INFO new")).contains("Compression :300 ");
        expect("EXPIRE a 100", "1");
        succeed("TDIGEST.MERGE a 1 b");
        assertThat(tester.run("TDIGEST.INFO a")).contains("Compression :50 ", "Merged nodes :3 Unmerged nodes :2 ");
        expect("TTL a", "100");
        succeed("TDIGEST.MERGE a 1 b override compression 70");
        assertThat(tester.run("TDIGEST.INFO a")).contains("Compression :70 ", "Observations :2 ");
        expect("TTL a", "-1");
    }

    @Test
    void theWeightOfADigestIsBounded() {
        succeed("TDIGEST.CREATE t", "TDIGEST.ADD t 1 2");
        for (int doublings = 0; doublings < 52; doublings++) {
            succeed("TDIGEST.MERGE t 1 t");
        }
        tester.expect("TDIGEST.MERGE t 1 t", "-ERR T-Digest: overflow detected");
        expect("TDIGEST.QUANTILE t 0.3 0.7", "1 2");
    }

    @Test
    void aFurtherWriterTakesOverTheObservationsOfAnother() {
        tester.commands.put("plant", new CommandTable().add("plant", 2, call -> {
                    OpenDigest digest = DigestType.TYPE.tree(call);
                    call.open(digest, 1, OpenTree.Purpose.REPLACE);
                    ModuleTree.Restoration writers = digest.restore(new long[] {1, 100, 0});
                    for (int writer = 1; writer <= WriterShares.COUNT_MAX; writer++) {
                        writers.add(
                                new EntryBytes().addInt(writer).addInt(0).copy(),
                                new EntryBytes()
                                        .addLong(Double.doubleToLongBits(writer))
                                        .addLong(1)
                                        .copy());
                    }
                    assertThat(writers.finish()).isTrue();
                    digest.commit();
                    call.reply().ok();
                }));
        succeed("PLANT t", "TDIGEST.ADD t 0", "TDIGEST.ADD t 17");
        assertThat(tester.run("TDIGEST.INFO t")).contains("Merged nodes :15 Unmerged nodes :3 ");
        expect("TDIGEST.TRIMMED_MEAN t 0 1", "8.5");
    }

    @Test
    void aRefusedCommandChangesNothing() {
        succeed("TDIGEST.CREATE t", "SET text 1");
        String cases = """
            CREATE t | key already exists
            CREATE text | WRONGTYPE
            CREATE new COMPRESSION | wrong number of arguments
            CREATE new SIZE 5 | wrong keyword
            CREATE new COMPRESSION x | error parsing compression
            CREATE new COMPRESSION 0 | needs to be a positive integer
            CREATE new COMPRESSION 10001 | the sketch is too large
            ADD new 1 | key does not exist
            ADD t 1 nan | error parsing val
            ADD t 1 inf | finite number
            RESET new | key does not exist
            MERGE new 2 t missing | key does not exist
            MERGE new 1 missing COMPRESSION 5 | key does not exist
            MERGE text 1 t OVERRIDE | WRONGTYPE
            MERGE new 2 t | wrong number of arguments
            MERGE new 0 t | numkeys needs to be
            MERGE new 1 t COMPRESSION | wrong keyword
            QUANTILE t 0.5 1.1 | quantile should be in [0,1]
            CDF t x | error parsing
            BYRANK t -1 | rank needs to be non negative
            TRIMMED_MEAN t 0.5 0.5 | should be lower
            """;
        cases.lines()
                .map(line -> line.split(" \\| ", -1))
                .forEach(each -> assertThat(tester.run("TDIGEST." + each[0]))
                        .as(each[0])
                        .startsWith("-")
                        .contains(each[1]));
        expect("TDIGEST.MIN t", "nan");
        expect("EXISTS new", "0");
    }

    /** The bound is the one that docs/sketches.md gives. */
    @ParameterizedTest
    @CsvSource({"uniform, 100, 1", "skewed, 100, 1", "ascending, 100, 1", "two peaks, 100, 4", "skewed, 500, 4"})
    void measuredErrorsOfRanksAreWithinTheBoundOfTheCompression(String shape, int compression, int partCount) {
        Random random = new Random(SEED);
        int[] drawn = {0};
        DoubleSupplier source = switch (shape) {
            case "uniform" -> random::nextDouble;
            case "skewed" -> () -> Math.exp(2 * random.nextGaussian());
            case "ascending" -> () -> drawn[0]++;
            default -> () -> random.nextGaussian() + (random.nextBoolean() ? 100 : 0);
        };
        // A centroid that spans a gap has a mean at which nothing was observed.
        int factor = shape.equals("two peaks") ? 6 : 2;
        double[] values = new double[20_000];
        Arrays.setAll(values, _ -> (float) source.getAsDouble());
        StringBuilder merge = new StringBuilder("TDIGEST.MERGE t " + partCount);
        for (int part = 0; part < partCount; part++) {
            succeed("TDIGEST.CREATE part" + part + " COMPRESSION " + compression);
            merge.append(" part").append(part);
        }
        for (int from = 0; from < values.length; from += 125) {
            StringBuilder add = new StringBuilder("TDIGEST.ADD part" + from % partCount);
            Arrays.stream(values, from, from + 125)
                    .forEach(value -> add.append(' ').append(value));
            succeed(add.toString());
        }
        succeed(merge.toString());

        Arrays.sort(values);
        assertThat(number("TDIGEST.QUANTILE t 0")).isEqualTo(values[0]);
        assertThat(number("TDIGEST.BYREVRANK t 0")).isEqualTo(values[values.length - 1]);
        for (double quantile : new double[] {0.0001, 0.001, 0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.99, 0.999, 0.9999}) {
            int rank = (int) (quantile * values.length);
            double bound = 1 + values.length * factor * Math.sqrt(quantile * (1 - quantile)) / compression;
            int found = Arrays.binarySearch(values, number("TDIGEST.QUANTILE t " + quantile));
            assertThat((double) (found < 0 ? ~found : found))
                    .as("quantile %s of seed %d", quantile, SEED)
                    .isBetween(rank - bound, rank + bound);
            assertThat(number("TDIGEST.RANK t " + values[rank])).isBetween(rank - bound, rank + bound);
        }
        assertThat(tester.run("TDIGEST.INFO t")).contains("Observations :20000 ");
        assertThat(number("MEMORY USAGE part0")).isLessThan(200.0 * compression);
    }
}
