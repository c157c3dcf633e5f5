package io.ringtail.search.inquiry;

import io.ringtail.search.match.MatchRequest;
import java.util.Set;

/**
 * The parsed words of FT.SEARCH. Immutable.
 *
 * @param offset how many rows of the combined result are left out
 * @param limit how many rows follow at most
 */
record SearchRequest(
        MatchRequest matching, Projection projection, Set<Part> parts, int offset, int limit, long timeoutMillis) {
    /** What a row has beside its key. */
    enum Part {
        SCORE,
        PAYLOAD,
        SORT_KEY,
        FIELDS
    }

    boolean has(Part part) {
        return parts.contains(part);
    }
}
