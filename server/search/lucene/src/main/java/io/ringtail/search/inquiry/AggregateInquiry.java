package io.ringtail.search.inquiry;

import io.ringtail.search.aggregate.AggregatePlan;
import io.ringtail.search.aggregate.AggregateResult;
import io.ringtail.search.aggregate.PartialAggregation;
import io.ringtail.search.content.Selection;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.IndexSnapshot;
import io.ringtail.search.match.MatchRequest;
import io.ringtail.search.match.Matches;
import io.ringtail.search.match.Scope;
import java.io.IOException;
import java.util.List;

/**
 * FT.AGGREGATE: feeds the matches of the query into the pipeline. The answer of a node is its plan's part. Immutable.
 */
record AggregateInquiry(MatchRequest matching, AggregatePlan plan) implements Inquiry {
    @Override
    public Selection selection() {
        return plan.loader().selection();
    }

    @Override
    public byte[] answer(IndexSnapshot snapshot, Scope scope) throws IOException {

        PartialAggregation part = new PartialAggregation(plan, scope.batchStart(), scope.allowance());
        part.addAll(Matches.of(snapshot, matching, scope));
        return part.finish();
    }

    @Override
    public SearchResult combine(List<byte[]> answers, boolean mayBeBatches, Allowance allowance) {
        AggregateResult result = new AggregateResult(plan, answers, mayBeBatches, allowance);
        return plan.cursor() == null ? (SearchResult.Whole) result::writeAll : new SearchResult.Paged(result);
    }
}
