package io.ringtail.search.inquiry;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.LocalIndex;
import java.io.IOException;
import java.util.List;

/**
 * A parsed request that reads an index. Each node that answers parses the same words, and answers for its slots. The
 * client's node combines the answers. Immutable.
 */
public interface Inquiry {
    /** What the request's TIMEOUT says: 0 for no limit, and negative if it has none. */
    default long timeoutMillis() {
        return -1;
    }

    /** The JSON paths that the request names beyond the schema. The server checks their syntax. */
    default List<String> paths() {
        return List.of();
    }

    /** So many fields at the start of the schema suffice for the answer. */
    default int fieldsNeeded() {
        return 0;
    }

    /** So many suffice for an answer that may lack keys, but has none that the query excludes. */
    default int fieldsNegated() {
        return 0;
    }

    /** Numbers that must be added up over all slots before any node can answer. Empty if there are none. */
    default List<Long> statistics(LocalIndex index, Scope scope) throws IOException {
        return List.of();
    }

    /** One node's part, as bytes that may travel. */
    byte[] answer(LocalIndex index, Scope scope) throws IOException;

    /** @param answers of nodes whose slots do not overlap. Malformed bytes cause a SearchException */
    SearchResult combine(List<byte[]> answers, Allowance allowance);

    /** The same for answers whose scopes had a {@link Scope#batchStart}. */
    default SearchResult combineBatches(List<byte[]> answers, Allowance allowance) {
        return combine(answers, allowance);
    }
}
