package io.ringtail.search.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.search.vector.VectorOptions.Algorithm;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.apache.lucene.document.IntPoint;
import org.apache.lucene.index.DirectoryReader;
import org.junit.jupiter.api.Test;

class SegmentLayoutTest {
    /** The heap for about 5,000 vectors at the M of these tests. */
    private static final long SMALL_MERGE_BYTES = 880_000;

    private static final long LARGE_MERGE_BYTES = 32 << 20;

    private final Random random = TrialIndex.seededRandom();
    private int nextId;

    @Test
    void noSegmentOutgrowsTheHeapOfAMerge() throws IOException {
        try (TrialIndex index = indexWith(SMALL_MERGE_BYTES)) {
            write(index, 16_000);
            rest(index);

            assertThat(sizes(index)).hasSize(4).allMatch(size -> size <= 5000);
        }
    }

    @Test
    void restMergesWhatWritingLeftApart() throws IOException {
        try (TrialIndex index = indexWith(LARGE_MERGE_BYTES)) {
            write(index, 10_000);
            write(index, 2100);
            assertThat(sizes(index)).containsExactly(10_000, 2100);
            rest(index);
            assertThat(sizes(index)).containsExactly(12_100);

            write(index, 5);
            rest(index);
            assertThat(sizes(index)).as("few writes rewrite no large graph").containsExactly(12_100, 5);

            write(index, 200);
            assertThat(index.field.countOutsideGraphs(index.reader())).isEqualTo(205);
            rest(index);
            assertThat(index.field.countOutsideGraphs(index.reader())).isZero();

            index.writer.commit();
            try (DirectoryReader committed = DirectoryReader.open(index.writer.getDirectory())) {
                assertThat(index.field.countOutsideGraphs(committed)).isZero();
            }
        }
    }

    @Test
    void graphIsRewrittenWhenMuchOfItIsDeleted() throws IOException {
        try (TrialIndex index = indexWith(LARGE_MERGE_BYTES)) {
            write(index, 4000);
            index.writer.deleteDocuments(IntPoint.newRangeQuery("id", 0, 999));
            rest(index);
            assertThat(sizes(index)).containsExactly(4000);

            index.writer.deleteDocuments(IntPoint.newRangeQuery("id", 0, 1799));
            rest(index);
            assertThat(sizes(index)).containsExactly(2200);

            write(index, 100);
            index.writer.deleteDocuments(IntPoint.newRangeQuery("id", 0, 1899));
            rest(index);
            assertThat(sizes(index)).as("a merge repairs the graph").containsExactly(2200);
        }
    }

    @Test
    void refreshAfterEachWriteLeavesFewSegments() throws IOException {
        try (TrialIndex index = indexWith(LARGE_MERGE_BYTES)) {
            for (int i = 0; i < 25; i++) {
                write(index, 1);
            }

            assertThat(sizes(index)).hasSizeLessThan(10);
        }
    }

    /** The lowest options that are allowed build graphs fastest, and Lucene cannot take them as they are. */
    private static TrialIndex indexWith(long mergeBytes) throws IOException {
        return new TrialIndex(TrialIndex.options(Algorithm.HNSW, 2, DistanceMetric.L2, 1, 1), mergeBytes);
    }

    private void write(TrialIndex index, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            index.put(nextId++, index.randomVector(random));
        }
        index.refresh();
    }

    private static void rest(TrialIndex index) throws IOException {
        index.refresh();
        SegmentLayout.rest(index.writer);
        index.refresh();
    }

    /** Deleted documents count. */
    private static List<Integer> sizes(TrialIndex index) {
        return index.reader().leaves().stream()
                .map(segment -> segment.reader().maxDoc())
                .toList();
    }
}
