package io.ringtail.search.aggregate;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.error.Allowance;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rows of an aggregation, which are written at once or in the pages of a cursor. Rows are dropped as they
 * are written. Confined to one thread at a time.
 */
public final class AggregateResult {
    private final RowLayout layout;
    private final ArrayDeque<AggregateRow> rows;

    /**
     * The groups of the last GROUPBY, or else the matches of the query. As in Redis, FILTER and LIMIT do not lower it.
     */
    private final long total;

    /** Null if all rows are here from the start. */
    private final @Nullable RowStream stream;

    private int pageSize;
    private long bytes;
    private boolean isFirstPage = true;
    private boolean hasMore = true;

    AggregateResult(
            RowLayout layout, List<AggregateRow> rows, long total, CursorOptions cursor, @Nullable RowStream stream) {
        this.stream = stream;
        this.layout = layout;
        this.rows = new ArrayDeque<>(rows);
        this.total = total;
        pageSize = cursor.count();
        bytes = rows.stream().mapToLong(AggregateRow::heapBytes).sum();
    }

    /** The start of a batch that the next page needs, or null if the page can be written. */
    public byte @Nullable [] lacking(int count) {
        return stream == null || rows.size() >= (count > 0 ? count : pageSize) ? null : stream.start();
    }

    /** Takes the parts of that batch. */
    public void add(List<byte[]> parts, Allowance allowance) {
        for (AggregateRow row : Objects.requireNonNull(stream).advance(parts, allowance)) {
            rows.add(row);
            bytes += row.heapBytes();
        }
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
        Iterator<AggregateRow> page = rows.iterator();
        if (reply.protocolVersion() == 2) {
            reply.arrayHeader(1 + count);
            reply.integer(shownTotal);
            for (int i = 0; i < count; i++) {
                layout.write(page.next(), reply);
            }
            return;
        }
        reply.mapHeader(5);
        reply.simpleString("attributes");
        reply.arrayHeader(0);
        reply.simpleString("format");
        reply.simpleString("STRING");
        reply.simpleString("results");
        reply.arrayHeader(count);
        for (int i = 0; i < count; i++) {
            reply.mapHeader(2);
            reply.simpleString("extra_attributes");
            layout.write(page.next(), reply);
            reply.simpleString("values");
            reply.arrayHeader(0);
        }
        reply.simpleString("total_results");
        reply.integer(shownTotal);
        reply.simpleString("warning");
        reply.arrayHeader(0);
    }
}
