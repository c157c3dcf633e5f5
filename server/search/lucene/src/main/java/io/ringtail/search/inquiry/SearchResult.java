package io.ringtail.search.inquiry;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.error.Allowance;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the client gets. The protocol is that of the writer. Confined to one thread at a time. */
public sealed interface SearchResult {
    non-sealed interface Whole extends SearchResult {
        void write(ReplyWriter reply);
    }

    /** The rows of an aggregation WITHCURSOR. The caller writes the array of two, and the cursor's id. */
    non-sealed interface Paged extends SearchResult {
        /** The start of a batch that the nodes must answer before the next page can be written, or null. */
        byte @Nullable [] lacking(int count);

        /** Takes the answers for that batch. */
        void add(List<byte[]> answers, Allowance allowance);

        /** @param count of rows; 0 for the count that was named last */
        void writeNext(ReplyWriter reply, int count);

        boolean hasMore();

        long idleMillisMax();

        /** Of heap, for the rows that are left. */
        long bytes();
    }
}
