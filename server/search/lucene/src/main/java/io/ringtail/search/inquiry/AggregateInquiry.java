package io.ringtail.search.inquiry;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.aggregate.AggregatePlan;
import io.ringtail.search.aggregate.AggregateRequest;
import io.ringtail.search.aggregate.AggregateResult;
import io.ringtail.search.aggregate.AggregateSource;
import io.ringtail.search.aggregate.CursorOptions;
import io.ringtail.search.aggregate.PartialAggregation;
import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.LocalIndex;
import io.ringtail.search.match.Hit;
import io.ringtail.search.match.HitLoader;
import io.ringtail.search.match.HitOrder;
import io.ringtail.search.match.MatchRequest;
import io.ringtail.search.match.Matches;
import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.query.QueryOptions;
import io.ringtail.search.query.QueryParser;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.SchemaField;
import java.io.IOException;
import java.util.List;
import org.apache.lucene.util.Attribute;
import org.jspecify.annotations.Nullable;

/**
 * FT.AGGREGATE: feeds the matches of the query into the pipeline. The answer of a node is its plan's part. Immutable.
 */
record AggregateInquiry(MatchRequest matching, AggregatePlan plan, long timeoutMillis) implements Inquiry {
    static AggregateInquiry parse(IndexDefinition definition, List<byte[]> words) {
        QueryOptions options = new QueryOptions(definition);
        AggregateRequest request = AggregateRequest.parse(words.subList(1, words.size()), (all, index) -> {
            ClauseWords rest = new ClauseWords(all.subList(index, all.size()));
            return options.read(rest) ? rest.index() : 0;
        });
        ParsedQuery query = QueryParser.parse(words.getFirst(), options);
        AggregatePlan plan = request.plan(new Source(definition, query, options));
        MatchRequest matching = new MatchRequest(definition, query, new HitOrder.ByScore(), plan.needsScores());
        return new AggregateInquiry(matching, plan, options.timeoutMillis());
    }

    @Override
    public List<String> paths() {
        return plan.paths();
    }

    @Override
    public byte[] answer(LocalIndex index, Scope scope) throws IOException {
        return index.read(snapshot -> {
            Matches matches =
                    new Matches(snapshot.searcher(), snapshot.inSlots(scope.slots()), matching, scope.allowance());
            HitLoader loader = new HitLoader(matches, matching, plan.selection(), scope.contents(), scope.allowance());
            PartialAggregation part = plan.begin(scope.allowance());
            ParsedQuery.Knn knn = matching.query().knn();
            if (knn == null) {
                matches.forEach(hit -> feed(hit, loader, part));
            } else {
                for (Hit hit : matches.nearest(knn, knn.count())) {
                    feed(hit, loader, part);
                }
            }
            return part.finish();
        });
    }

    private static void feed(Hit hit, HitLoader loader, PartialAggregation part) throws IOException {
        HitLoader.Loaded row = part.maybeSkip(hit.writtenHlc()) ? null : loader.load(hit);
        if (row != null) {
            part.add(hit.id(), hit.writtenHlc(), row.content().values(), hit.score(), row.distances());
        }
    }

    @Override
    public SearchResult combine(List<byte[]> answers, Allowance allowance) {
        AggregateResult result = plan.combine(answers, allowance);
        CursorOptions cursor = plan.cursor();
        return cursor == null ? (SearchResult.Whole) result::writeAll : new Pages(result, cursor.idleMillisMax());
    }

    private record Pages(AggregateResult result, long idleMillisMax) implements SearchResult.Paged {
        @Override
        public void writeNext(ReplyWriter reply, int count) {
            result.writeNext(reply, count);
        }

        @Override
        public boolean hasMore() {
            return result.hasMore();
        }

        @Override
        public long bytes() {
            return result.bytes();
        }
    }

    private record Source(IndexDefinition definition, ParsedQuery query, QueryOptions options)
            implements AggregateSource {
        @Override
        public boolean isOnJson() {
            return definition.isOnJson();
        }

        @Override
        public @Nullable Attribute attribute(String name) {
            SchemaField field = definition.field(name);
            return field == null
                    ? null
                    : new Attribute(
                            field.identifier(),
                            field.type() instanceof SchemaField.Numeric,
                            field.has(SchemaField.Flag.SORTABLE),
                            field.isFolded());
        }

        @Override
        public List<String> distanceNames() {
            return query.distances().stream().map(ParsedQuery.Distance::name).toList();
        }

        @Override
        public @Nullable Nearest nearest() {
            ParsedQuery.Knn knn = query.knn();
            return knn == null ? null : new Nearest(knn.distance().name(), knn.count());
        }

        @Override
        public byte @Nullable [] parameter(String name) {
            return options.parameter(name);
        }
    }
}
