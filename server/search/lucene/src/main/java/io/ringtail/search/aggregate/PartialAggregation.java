package io.ringtail.search.aggregate;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.WorkMeter;
import java.util.List;

/**
 * The part of an aggregation that one node runs. The caller offers each match once, in any order, and then takes the
 * bytes. Confined to the thread that runs the request.
 */
public final class PartialAggregation {
    private final RowLoader loader;
    private final PipelineStage stage;
    private final Allowance allowance;
    private final WorkMeter meter;
    private final RowBudget budget;
    private final MergeableState<List<AggregateRow>> state;
    private long matches;

    PartialAggregation(RowLoader loader, PipelineStage stage, Allowance allowance) {
        this.loader = loader;
        this.stage = stage;
        this.allowance = allowance;
        meter = new WorkMeter(allowance);
        budget = new RowBudget(allowance, meter);
        state = stage.collector().apply(budget);
    }

    /**
     * Counts a match that cannot be in the result, and returns true. Otherwise it does nothing, and the caller reads
     * the match and adds it. So a LIMIT without a SORTBY reads few documents. To stop at the first rows instead would
     * give pages that overlap, and a wrong count.
     */
    public boolean maybeSkip(long writtenHlc) {
        if (!(state instanceof TopRows top && top.excludes(writtenHlc))) {
            return false;
        }
        matches++;
        meter.spend(Long.BYTES);
        return true;
    }

    /**
     * @param id as {@link DocumentId} makes it; nobody changes the array afterwards
     * @param writtenHlc orders the rows where no step does
     * @param values what the plan's selection names
     * @param distances one for each of {@link AggregateSource#distanceNames}, or NaN where the match has none
     */
    public void add(byte[] id, long writtenHlc, List<Content.Value> values, double score, double[] distances) {
        matches++;
        stage.feed(new AggregateRow(writtenHlc, id, loader.load(id, values, score, distances)), state, meter);
    }

    /** The last call. It returns the count of matches and the state of the stage. Only these bytes stay counted. */
    public byte[] finish() {
        PartialWriter out = new PartialWriter(budget);
        out.count(matches);
        state.write(out);
        allowance.take(out.size());
        byte[] bytes = out.toBytes();
        budget.release();
        return bytes;
    }
}
