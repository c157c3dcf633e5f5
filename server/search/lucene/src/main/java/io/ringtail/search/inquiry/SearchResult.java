package io.ringtail.search.inquiry;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.aggregate.AggregateResult;

/** What the client gets. The protocol is that of the writer. Confined to one thread at a time. */
public sealed interface SearchResult {
    non-sealed interface Whole extends SearchResult {
        void write(ReplyWriter reply);
    }

    /** The rows of an aggregation WITHCURSOR. The caller writes the array of two, and the cursor's id. */
    record Paged(AggregateResult rows) implements SearchResult {}
}
