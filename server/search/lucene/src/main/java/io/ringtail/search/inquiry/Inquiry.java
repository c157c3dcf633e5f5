package io.ringtail.search.inquiry;

import io.ringtail.search.content.Selection;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.IndexSnapshot;
import io.ringtail.search.match.MatchRequest;
import io.ringtail.search.match.Relevance;
import io.ringtail.search.match.Scope;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed request that reads an index. Each node that answers parses the same words, and answers for its slots. The
 * client's node combines the answers. Immutable.
 */
public interface Inquiry {
    /** Null if the request runs no query. */
    default @Nullable MatchRequest matching() {
        return null;
    }

    /** What the request's TIMEOUT says: 0 for no limit, and negative if it has none. */
    default long timeoutMillis() {
        return matching() instanceof MatchRequest asked
                ? asked.query().options().timeoutMillis()
                : -1;
    }

    /** What the request reads of the keys. The server checks the syntax of its JSON paths. */
    default Selection selection() {
        return new Selection(false, List.of());
    }

    /** So many fields at the start of the schema suffice for the answer. */
    default int fieldsNeeded() {
        return matching() instanceof MatchRequest asked ? asked.fieldsNeeded() : 0;
    }

    /** So many suffice for an answer that may lack keys, but has none that the query excludes. */
    default int fieldsNegated() {
        return matching() instanceof MatchRequest asked
                ? asked.query().criterion().fieldsNegated()
                : 0;
    }

    /** Numbers that must be added up over all slots before any node can answer. Empty if there are none. */
    default List<Long> statistics(IndexSnapshot snapshot, Scope scope) throws IOException {
        return matching() instanceof MatchRequest asked
                ? Relevance.count(asked, snapshot, scope.slots(), scope.allowance())
                : List.of();
    }

    /** One node's part, as bytes that may travel. */
    byte[] answer(IndexSnapshot snapshot, Scope scope) throws IOException;

    /**
     * @param answers of nodes whose slots do not overlap. Malformed bytes cause a SearchException
     * @param mayBeBatches whether their scopes had a {@link Scope#batchStart}
     */
    SearchResult combine(List<byte[]> answers, boolean mayBeBatches, Allowance allowance);
}
