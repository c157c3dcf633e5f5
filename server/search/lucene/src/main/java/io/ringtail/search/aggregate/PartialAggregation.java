package io.ringtail.search.aggregate;

import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.match.Hit;
import io.ringtail.search.match.HitColumns;
import io.ringtail.search.match.HitLoader;
import io.ringtail.search.match.Matches;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of an aggregation that one node runs. Confined to the thread that runs the request. */
public final class PartialAggregation {
    /** Bounds the time of a batch whose FILTER keeps few rows. */
    private static final int BATCH_MATCHES_MAX = 1 << 16;

    /** Each batch runs the query. So a batch that stays empty goes on over one in so many of all matches. */
    private static final int BATCH_SHARE = 8;

    private static final int PAGE_MATCHES = 4096;

    private final RowLoader loader;
    private final PipelineStage stage;
    private final RowBudget budget;
    private final MergeableState<List<AggregateRow>> state;

    /** The columns that decide whether a row is kept. Empty if no SORTBY ends the stage, or an APPLY computes them. */
    private final BitSet sortColumns = new BitSet();

    private long matches;

    /** @param batchStart null if a cursor gets all its rows at once */
    public PartialAggregation(AggregatePlan plan, byte @Nullable [] batchStart, Allowance allowance) {
        loader = plan.loader();
        stage = plan.stages().getFirst();
        budget = new RowBudget(allowance);
        state = stage.begin(plan.streams() ? batchStart : null, budget);
        if (stage.collector() instanceof TopRows.Window window) {
            window.keys().forEach(key -> sortColumns.set(key.column()));
        }
        if (stage.steps().stream().anyMatch(step -> step.column() >= 0 && sortColumns.get(step.column()))) {
            sortColumns.clear();
        }
    }

    /** Runs the first stage on the matches. It reads a key only if the index lacks a value that is needed. */
    public void addAll(Matches all) throws IOException {
        HitColumns columns = all.columns();
        HitLoader keys = new HitLoader(all, loader.selection());
        Matches.HitConsumer feed = hit -> {
            if (!maybeSkip(hit.writtenHlc())
                    && !maybeAddIndexed(hit, all.distances(hit), columns)
                    && keys.load(hit) instanceof HitLoader.Loaded row) {
                add(loader.load(hit, row.distances(), row.content()));
            }
        };
        if (state instanceof RowBatch batch && batch.startId() instanceof byte[] startId) {
            fill(batch, startId, all, feed);
        } else {
            all.forEach(feed);
        }
    }

    private void fill(RowBatch batch, byte[] startId, Matches all, Matches.HitConsumer feed) throws IOException {
        byte[] lastId = startId;
        for (int offered = PAGE_MATCHES; !batch.hasEnd(); offered += PAGE_MATCHES) {
            Matches.Page page = all.behind(lastId, PAGE_MATCHES);
            List<Hit> hits = page.hits();
            for (int i = 0; i < hits.size() && !batch.hasEnd(); i++) {
                feed.accept(hits.get(i));
            }
            all.release(page);
            matches = page.total();
            if (hits.size() < PAGE_MATCHES) {
                return;
            }
            lastId = hits.getLast().id();
            if (offered >= Math.min(BATCH_MATCHES_MAX, matches / BATCH_SHARE)) {
                batch.endAt(new AggregateRow(0, lastId, new Datum[0]));
            }
        }
    }

    /** Returns false, and does nothing, if the key is needed. */
    private boolean maybeAddIndexed(Hit hit, double[] distances, HitColumns columns) throws IOException {
        AggregateRow keys =
                sortColumns.isEmpty() ? null : loader.loadIndexed(hit, distances, columns, sortColumns::get);
        if (keys != null && state.drops(keys)) {
            matches++;
            return true;
        }
        AggregateRow row = loader.loadIndexed(hit, distances, columns, _ -> true);
        if (row != null) {
            add(row);
        }
        return row != null;
    }

    /**
     * Counts a match that cannot be in the result, and returns true. Otherwise it does nothing, and the caller reads
     * the match and adds it. So a LIMIT without a SORTBY reads few documents. To stop at the first rows instead would
     * give pages that overlap, and a wrong count.
     */
    boolean maybeSkip(long writtenHlc) {
        if (!(state instanceof TopRows top && top.excludes(writtenHlc))) {
            return false;
        }
        matches++;
        budget.spend(Long.BYTES);
        return true;
    }

    void add(AggregateRow row) {
        matches++;
        stage.feed(row, state, budget.allowance);
    }

    /** The last call. It returns the count of matches and the state of the stage. Only these bytes stay counted. */
    public byte[] finish() {
        AnswerWriter out = new AnswerWriter(budget.allowance);
        out.varint(matches);
        state.write(out);
        byte[] bytes = out.finish();
        budget.release();
        return bytes;
    }
}
