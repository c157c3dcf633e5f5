package io.ringtail.bench.mixes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReportTest {
    private final List<Contestant> contestants =
            List.of(contestant("Ringtail", false), contestant("A", true), contestant("B", true));
    private final Report report = new Report(contestants, false);

    @Test
    void ratiosHaveGeometricMeans() {
        addRates("one", 400, 100, 200);
        addRates("two", 100, 100, 800);

        assertThat(report.rates()).isEqualTo("""
            | mix | pipeline | Ringtail, ops/s | A, ops/s | ratio | B, ops/s | ratio | ratio to the fastest peer |
            |---|---|---|---|---|---|---|---|
            | `one` | 1 | 400 | 100 | 4.00 | 200 | 2.00 | 2.00 |
            | `two` | 1 | 100 | 100 | 1.00 | 800 | 0.13 | 0.13 |
            | lowest | all |  |  | 1.00 |  | 0.13 | 0.13 |
            | geometric mean | all |  |  | 2.00 |  | 0.50 | 0.50 |
            """);
    }

    @Test
    void aFailureOfRingtailLeavesNoMean() {
        addRates("one", 400, 100, 200);
        addRates("two", Double.NaN, 100, 800);

        assertThat(report.rates()).endsWith("| geometric mean | all |  |  | - |  | - | - |\n");
    }

    @Test
    void aFailureOfAPeerIsLeftOutOfItsMean() {
        addRates("one", 400, 100, 200);
        addRates("two", 100, 100, Double.NaN);

        assertThat(report.rates()).endsWith("| geometric mean | all |  |  | 2.00 |  | 2.00 | 1.41 |\n");
    }

    @Test
    void theBusiestProcessSetsTheEstimateForACoreEach() {
        Report ofClusters = new Report(contestants.subList(0, 2), true);
        Report.Row row = new Report.Row("one", 1);
        ofClusters.add(row, contestants.get(0), Map.of(Figure.RATE, 100.0, Figure.BUSIEST_CPU, 4000.0));
        ofClusters.add(row, contestants.get(1), Map.of(Figure.RATE, 200.0, Figure.BUSIEST_CPU, 5000.0));

        assertThat(ofClusters.rates()).contains("| `one` | 1 | 100 | 200 | 0.50 | 250 | 1.25 |");
    }

    private void addRates(String mix, double... rates) {
        for (int i = 0; i < rates.length; i++) {
            report.add(new Report.Row(mix, 1), contestants.get(i), Map.of(Figure.RATE, rates[i]));
        }
    }

    private static Contestant contestant(String name, boolean isPeer) {
        return new Contestant(name, isPeer, _ -> {
            throw new IOException("a report starts nothing");
        });
    }
}
