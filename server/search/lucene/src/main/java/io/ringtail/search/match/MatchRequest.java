package io.ringtail.search.match;

import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.query.Scoring;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.IndexSettings;
import io.ringtail.search.schema.SchemaField;
import java.util.stream.Stream;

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
        return !needsRelevance()
                && query.options().scoring() != Scoring.HAMMING
                && definition.identifier(IndexSettings.SpecialField.SCORE_FIELD) == null;
    }

    /** So many fields at the start of the schema suffice to find and to sort the matches. */
    public int fieldsNeeded() {
        Stream<SchemaField> sorted = order instanceof HitOrder.ByField by ? Stream.of(by.field()) : Stream.empty();
        Stream<SchemaField> measured = query.distances().stream().map(ParsedQuery.Distance::field);
        return Stream.concat(query.criterion().fieldsRead(), Stream.concat(sorted, measured))
                .mapToInt(field -> field.index() + 1)
                .max()
                .orElse(0);
    }
}
