package io.ringtail.search.aggregate;

import io.ringtail.search.query.ParsedQuery;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An aggregation that is ready to run. Every node derives the same plan from the same words. Immutable.
 *
 * <p>The pipeline is a list of stages, each of which ends in a GROUPBY or in a window of sorted rows. Each node runs
 * the first stage on its matches, and sends the state of that stage: its groups, or its best rows. The client's node
 * merges the states, and runs the other stages. One node alone takes the same path. With a KNN query the first stage is
 * only the window of the nearest rows, because no step may see a row that a nearer row of another node displaces.
 *
 * @param cursor null unless the request says WITHCURSOR
 */
public record AggregatePlan(
        ParsedQuery query,
        RowLoader loader,
        List<PipelineStage> stages,
        RowLayout layout,
        @Nullable CursorOptions cursor) {

    /**
     * Whether a cursor can read the rows in batches. Groups, neighbors and a second order need all rows at once. So
     * does an order beside scores, because any write changes all scores.
     */
    boolean streams() {
        return cursor != null
                && IntStream.range(0, stages.size())
                        .allMatch(i -> !stages.get(i).setsTotal()
                                && stages.get(i).collector() instanceof TopRows.Window window
                                && (window.keys().isEmpty() || (i == 0 && !loader.needsScores())));
    }
}
