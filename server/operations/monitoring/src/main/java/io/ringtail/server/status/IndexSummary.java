package io.ringtail.server.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.server.command.service.Indexing;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sums up the search indexes for the {@link Status}. Each node reports only its first few, so that a thousand indexes
 * make no large status. The figures of an index therefore lack the nodes at which it is not among the first. Pure.
 */
final class IndexSummary {
    private static final int NAME_BYTES_MAX = 128;

    private static final Comparator<Status.Index> UNBUILT_THEN_LARGEST = Comparator.comparing(
                    (Status.Index index) -> index.builtPercent() == 100)
            .thenComparing(Status.Index::bytes, Comparator.reverseOrder())
            .thenComparing(Status.Index::name);

    private IndexSummary() {}

    /** Null if there is no index. */
    static NodeReport.@Nullable Search ofNode(Indexing.Figures figures) {
        if (figures.indexes().isEmpty()) {
            return null;
        }
        List<Status.Index> listed = first(figures.indexes().stream()
                .map(index -> new Status.Index(
                        index.database(),
                        Shown.beginning(index.name().getBytes(UTF_8), NAME_BYTES_MAX),
                        index.documents(),
                        index.failures(),
                        index.diskBytes(),
                        index.builtPercent())));
        return new NodeReport.Search(
                new Status.Indexes(figures.indexes().size(), figures.diskBytes(), listed),
                figures.lagMillis(),
                figures.failure());
    }

    /** Null if no node has reported an index. */
    static Status.@Nullable Indexes ofCluster(List<NodeReport.Search> reports) {
        int count = 0;
        long bytes = 0;
        Map<String, Status.Index> joined = new HashMap<>();
        for (NodeReport.Search report : reports) {
            count = Math.max(count, report.indexes().count());
            bytes += report.indexes().bytes();
            for (Status.Index index : report.indexes().listed()) {
                joined.merge(index.database() + " " + index.name(), index, IndexSummary::join);
            }
        }
        return count == 0 ? null : new Status.Indexes(count, bytes, first(joined.values().stream()));
    }

    private static Status.Index join(Status.Index one, Status.Index other) {
        return new Status.Index(
                one.database(),
                one.name(),
                Math.max(one.documents(), other.documents()),
                Math.max(one.failures(), other.failures()),
                one.bytes() + other.bytes(),
                Math.min(one.builtPercent(), other.builtPercent()));
    }

    private static List<Status.Index> first(Stream<Status.Index> indexes) {
        return indexes.sorted(UNBUILT_THEN_LARGEST).limit(Status.LISTED).toList();
    }
}
