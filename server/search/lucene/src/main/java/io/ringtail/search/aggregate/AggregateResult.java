package io.ringtail.search.aggregate;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.RowsReply;
import io.ringtail.search.error.Allowance;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rows of an aggregation, which are written at once or in the pages of a cursor. Rows are dropped as they
 * are written. Confined to one thread at a time.
 */
public final class AggregateResult {
    /** Not the whole plan: an open cursor must not keep the parsed query, which no budget counts. */
    private final List<PipelineStage> stages;

    private final RowLayout layout;
    private final CursorOptions cursor;
    private final ArrayDeque<AggregateRow> rows = new ArrayDeque<>();

    /**
     * The groups of the last GROUPBY, or else the matches of the query. As in Redis, FILTER and LIMIT do not lower it.
     */
    private long total;

    /** Of the next {@link RowBatch}; null if there is none. */
    private byte @Nullable [] start;

    /** For each stage, how many rows of the batches have reached its window. */
    private long[] counts;

    private int pageSize;
    private long bytes;
    private boolean isFirstPage = true;
    private boolean hasMore = true;

    /** @param mayBeBatches whether the nodes were asked for a first batch */
    public AggregateResult(AggregatePlan plan, List<byte[]> parts, boolean mayBeBatches, Allowance allowance) {
        stages = plan.stages();
        layout = plan.layout();
        cursor = Objects.requireNonNullElse(plan.cursor(), CursorOptions.DEFAULT);
        pageSize = cursor.count();
        start = mayBeBatches && plan.streams() ? new byte[0] : null;
        counts = new long[stages.size()];
        add(parts, allowance);
    }

    public long idleMillisMax() {
        return cursor.idleMillisMax();
    }

    /** The start of a batch that the next page needs, or null if the page can be written. */
    public byte @Nullable [] lacking(int count) {
        return rows.size() >= (count > 0 ? count : pageSize) ? null : start;
    }

    /**
     * Merges the parts, and runs the other stages. The rows stay counted in the allowance. A failure changes nothing.
     *
     * @param parts from {@link PartialAggregation} at nodes that have no match in common
     */
    public void add(List<byte[]> parts, Allowance allowance) {
        RowBudget budget = new RowBudget(allowance);
        MergeableState<List<AggregateRow>> merged = stages.getFirst().begin(start, budget);
        long counted = merge(parts, merged, allowance);
        List<AggregateRow> passed = merged.finish();
        byte[] next = merged instanceof RowBatch batch ? batch.nextStart() : null;
        long[] reached = counts.clone();
        for (int i = 0; i < counts.length; i++) {
            PipelineStage stage = stages.get(i);
            if (i > 0) {
                allowance.checkTime();
                RowBudget ofInput = budget;
                budget = new RowBudget(allowance);
                var collector = start == null ? stage.collector() : TopRows.Window.ALL;
                passed = stage.run(passed, collector.apply(budget), budget.allowance);
                ofInput.release();
            }
            if (start != null && stage.collector() instanceof TopRows.Window window) {
                // A window spans the batches.
                long from = window.offset() - counts[i];
                long to = window.count() == Integer.MAX_VALUE ? Long.MAX_VALUE : from + window.count();
                reached[i] += passed.size();
                next = passed.size() >= to ? null : next;
                passed = passed.subList(Math.clamp(from, 0, passed.size()), Math.clamp(to, 0, passed.size()));
            }
            counted = stage.setsTotal() ? passed.size() : counted;
        }
        total = counted;
        counts = reached;
        start = next;
        rows.addAll(passed);
        bytes += passed.stream().mapToLong(AggregateRow::heapBytes).sum();
    }

    /** Returns the count of matches. */
    private static long merge(List<byte[]> parts, MergeableState<?> state, Allowance allowance) {
        long matches = 0;
        for (byte[] part : parts) {
            AnswerReader in = new AnswerReader(part, allowance);
            matches += in.varint();
            in.require(matches >= 0);
            state.merge(in);
            in.requireEnd();
        }
        return matches;
    }

    public void writeAll(ReplyWriter reply) {
        write(reply, total, rows.size());
    }

    /**
     * Writes one page, without the id of the cursor. The first page tells the total, and each later one counts its own
     * rows. If the writer refuses the reply, no row is lost.
     *
     * @param count of rows; 0 for the count that was named last
     */
    public void writeNext(ReplyWriter reply, int count) {
        pageSize = count > 0 ? count : pageSize;
        int written = Math.min(pageSize, rows.size());
        write(reply, isFirstPage ? total : written, written);
        isFirstPage = false;
        for (int i = 0; i < written; i++) {
            bytes -= rows.remove().heapBytes();
        }
        hasMore = written == pageSize;
    }

    /** As in Redis, only a page that is not full ends a cursor. Clients rely on that, so the last page may be empty. */
    public boolean hasMore() {
        return hasMore;
    }

    /** Of heap, for the rows that are left. */
    public long bytes() {
        return bytes;
    }

    private void write(ReplyWriter reply, long shownTotal, int count) {
        RowsReply<AggregateRow> frame = new RowsReply<>();
        frame.addPart("extra_attributes", row -> layout.write(row, reply));
        frame.write(reply, shownTotal, rows.stream().limit(count).toList());
    }
}
