package io.ringtail.search.aggregate;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.expression.WorkMeter;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

    /** The columns that decide whether a row is kept. Empty if no SORTBY ends the stage, or an APPLY computes them. */
    private final BitSet sortColumns = new BitSet();

    private long matches;

    /** @param batchStart null unless the part is a batch of a cursor */
    PartialAggregation(RowLoader loader, PipelineStage stage, byte @Nullable [] batchStart, Allowance allowance) {
        this.loader = loader;
        this.stage = stage;
        this.allowance = allowance;
        meter = new WorkMeter(allowance);
        budget = new RowBudget(allowance, meter);
        state = batchStart == null
                ? stage.collector().apply(budget)
                : new RowBatch((TopRows.Window) stage.collector(), batchStart, budget);
        if (stage.collector() instanceof TopRows.Window window) {
            window.keys().forEach(key -> sortColumns.set(key.column()));
        }
        if (stage.steps().stream().anyMatch(step -> step.column() >= 0 && sortColumns.get(step.column()))) {
            sortColumns.clear();
        }
    }

    /** Null unless the part is a batch without SORTBY. That takes the matches behind this id, by their ids. */
    public byte @Nullable [] startId() {
        return state instanceof RowBatch batch
                        && stage.collector() instanceof TopRows.Window window
                        && window.keys().isEmpty()
                ? batch.startId()
                : null;
    }

    /** Whether such a batch takes no later ids. */
    public boolean isFull() {
        return ((RowBatch) state).hasEnd();
    }

    /**
     * Ends such a batch.
     *
     * @param lastId of the matches that the caller had; null if no match lies behind them
     */
    public void endBatch(long allMatches, byte @Nullable [] lastId) {
        matches = allMatches;
        if (lastId != null) {
            ((RowBatch) state).endAt(new AggregateRow(0, lastId, new Datum[0]));
        }
    }

    /** Like {@link #add}, without reading the key. Returns false, and does nothing, if the key is needed. */
    public boolean maybeAddIndexed(
            byte[] id, long writtenHlc, IndexedValues indexed, double score, double[] distances) {
        Datum[] keys =
                sortColumns.isEmpty() ? null : loader.loadIndexed(sortColumns::get, id, indexed, score, distances);
        if (keys == null || !state.drops(new AggregateRow(writtenHlc, id, keys))) {
            Datum[] values = loader.loadIndexed(_ -> true, id, indexed, score, distances);
            if (values == null) {
                return false;
            }
            stage.feed(new AggregateRow(writtenHlc, id, values), state, meter);
        }
        matches++;
        return true;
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
