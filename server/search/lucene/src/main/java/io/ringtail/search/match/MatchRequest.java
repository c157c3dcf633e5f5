package io.ringtail.search.match;

import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.query.Scoring;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.IndexSettings;

/**
 * What is asked of the matches of a query. Immutable.
 *
 * @param needsScores whether the scores are returned or sorted by. Otherwise they are not computed
 */
public record MatchRequest(IndexDefinition definition, ParsedQuery query, HitOrder order, boolean needsScores) {
    /** Whether Lucene must compute the relevance of each match. Otherwise it is 1. */
    boolean needsRelevance() {
        return needsScores
                && query.options().scoring() != Scoring.DOCSCORE
                && query.criterion().ranks();
    }

    boolean hasEqualScores() {
        return !needsRelevance() && definition.identifier(IndexSettings.SpecialField.SCORE_FIELD) == null;
    }

    /** So many fields at the start of the schema suffice to find and to sort the matches. */
    public int fieldsNeeded() {
        return Math.max(
                query.fieldsNeeded(),
                order instanceof HitOrder.ByField by ? by.field().index() + 1 : 0);
    }
}
