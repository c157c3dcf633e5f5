package io.ringtail.bench.mixes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.bench.mixes.SweepReport.Row;
import io.ringtail.bench.mixes.SweepTrial.Failed;
import io.ringtail.bench.mixes.SweepTrial.Timed;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SweepTest {
    @Test
    void aDataCommandWithoutAnOperationIsNamed() throws IOException {
        String without = Mix.text("sweep.txt").replaceAll("(?m)^.* (HSTRLEN|XINFO GROUPS) .*$", "");

        assertThatThrownBy(() -> Family.parse(without)).hasMessageEndingWith("[hstrlen, xinfo|groups]");
    }

    @Test
    void aRandomMixFollowsFromItsSeedAndCanBeSaved() throws IOException {
        List<Family> families = Family.all();
        Set<String> drawn = new HashSet<>();
        for (int seed = 0; seed < 100; seed++) {
            Mix mix = RandomMix.of(seed, families, 10);

            assertThat(mix.operations())
                    .hasSizeBetween(3, 5)
                    .extracting(Mix.Operation::writes)
                    .contains(true, false);
            assertThat(Mix.parse(mix.toText()).getFirst().toText())
                    .isEqualTo(RandomMix.of(seed, families, 10).toText());
            drawn.add(mix.operations().toString());
        }
        assertThat(drawn).hasSize(100);
    }

    @Test
    void anOperationDrawsItsKeyOnceAndKeepsItsTag() throws IOException {
        SweptKeys tagged = SweptKeys.of(Family.all().getFirst(), 5, SweptKeys.Variant.tagged, 7);

        assertThat(tagged.operation(new Family.Use(true, false, true, "COPY $key $spare; GET $key"), 1)
                        .template())
                .hasToString("COPY string-5-tagged:key:{{uniform:7}} string-5-tagged:spare:{{same}}; GET"
                        + " string-5-tagged:key:{{same}}");
    }

    @Test
    void theWorstRowComesFirstAndAFailureIsWorst() {
        SweepReport report = new SweepReport(List.of("Ringtail", "Redis", "Valkey"));
        report.add(new Row("alone", "data", List.of(new Timed(1, 1), new Failed("unknown"), new Failed("unknown"))));
        report.add(new Row("fast", "data", List.of(new Timed(8, 1), new Timed(4, 1), new Failed("unknown"))));
        report.add(new Row("slow", "data", List.of(new Timed(2, 1), new Timed(1, 1), new Timed(4, 1))));
        assertThat(report.toString())
                .containsSubsequence("slow", "0.50", "fast", "2.00", "alone", "2 of 3", "mean: 1.00");
        assertThat(report.failures()).isEmpty();

        report.add(new Row("broken", "data", List.of(new Failed("ERR"), new Timed(1, 1), new Timed(1, 1))));

        assertThat(report.toString()).containsSubsequence("broken", "slow", "mean: 0.00");
        assertThat(report.failures()).containsExactly("broken on data: ERR");
    }
}
