package io.ringtail.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.command.service.Indexing;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the status says of indexes and indexers. */
final class IndexSummaryTest {
    /** A thousand indexes with long names, each larger than the one before. */
    private static NodeReport.Search report(double shareOfFirst, long lagMillis) {
        List<Indexing.Index> indexes = IntStream.range(0, 1000)
                .mapToObj(i -> new Indexing.Index(0, i + "x".repeat(1000), i, 0, i, i == 0 ? shareOfFirst : 1))
                .toList();
        return IndexSummary.ofNode(new Indexing.Figures(indexes, lagMillis, null, 0, 0, 0));
    }

    @Test
    void aThousandIndexesMakeASmallStatusThatBeginsWithTheUnbuilt() {
        Status.Indexes all = IndexSummary.ofCluster(List.of(report(1, 0), report(0.999, 0)));

        assertThat(all.count()).isEqualTo(1000);
        assertThat(all.bytes()).isEqualTo(999_000);
        assertThat(all.listed().getFirst().builtPercent()).isEqualTo(99);
        assertThat(all.listed().get(1))
                .extracting(Status.Index::documents, Status.Index::bytes)
                .containsExactly(999L, 1998L);
        assertThat(Status.JSON.toJson(all)).hasSizeLessThan(3000);
    }

    @Test
    void withoutAnIndexNothingIsReported() {
        assertThat(IndexSummary.ofNode(Indexing.Figures.NONE)).isNull();
        assertThat(IndexSummary.ofCluster(List.of())).isNull();
    }

    @Test
    void anIndexerThatIsFarBehindIsAFinding() {
        assertThat(findings(500)).isEmpty();
        assertThat(findings(3000)).containsExactly("The indexer is behind: host:1 (3 s)");
    }

    private static List<String> findings(long lagMillis) {
        Findings findings = new Findings(Findings.Changes.ALL);
        findings.ofNode(
                new Status.Node(Map.of("address", "host:1"), List.of(), 0, List.of(), null, null),
                new NodeReport(
                        1,
                        List.of(),
                        Map.of(),
                        List.of(),
                        List.of(),
                        0,
                        List.of(),
                        Map.of(),
                        0,
                        1,
                        0,
                        0,
                        null,
                        null,
                        null,
                        null,
                        report(1, lagMillis),
                        null),
                0);
        return findings.all().stream().map(Status.Finding::text).toList();
    }
}
