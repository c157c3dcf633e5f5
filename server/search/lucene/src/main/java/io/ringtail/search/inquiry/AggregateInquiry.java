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
import io.ringtail.search.match.FieldColumns;
import io.ringtail.search.match.Hit;
import io.ringtail.search.match.HitLoader;
import io.ringtail.search.match.HitOrder;
import io.ringtail.search.match.MatchRequest;
import io.ringtail.search.match.Matches;
import io.ringtail.search.match.Relevance;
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
    /** Bounds the time of a batch whose FILTER keeps few rows. */
    private static final int BATCH_MATCHES_MAX = 1 << 16;

    /** Each batch runs the query. So a batch that stays empty goes on over one in so many of all matches. */
    private static final int BATCH_SHARE = 8;

    private static final int PAGE_MATCHES = 4096;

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
    public int fieldsNeeded() {
        return matching.fieldsNeeded();
    }

    @Override
    public int fieldsNegated() {
        return matching.query().fieldsNegated();
    }

    @Override
    public List<Long> statistics(LocalIndex index, Scope scope) throws IOException {
        return index.read(snapshot -> Relevance.count(matching, snapshot, scope.slots(), scope.allowance()));
    }

    @Override
    public byte[] answer(LocalIndex index, Scope scope) throws IOException {
        return index.read(snapshot -> {
            Matches matches = scope.matches(snapshot, matching);
            HitLoader loader = new HitLoader(matches, matching, plan.selection(), scope.contents(), scope.allowance());
            byte[] start = plan.streams() ? scope.batchStart() : null;
            PartialAggregation part =
                    start == null ? plan.begin(scope.allowance()) : plan.beginBatch(start, scope.allowance());
            FieldColumns columns = new FieldColumns(
                    snapshot.searcher().getIndexReader(), matching.definition(), scope.completeFields());
            Matches.HitConsumer feed = hit -> {
                columns.moveTo(hit);
                if (!part.maybeSkip(hit.writtenHlc())
                        && !part.maybeAddIndexed(
                                hit.id(), hit.writtenHlc(), columns::value, hit.score(), matches.distances(hit))
                        && loader.load(hit) instanceof HitLoader.Loaded row) {
                    part.add(hit.id(), hit.writtenHlc(), row.content().values(), hit.score(), row.distances());
                }
            };
            offer(matches, part, feed);
            return part.finish();
        });
    }

    private void offer(Matches matches, PartialAggregation part, Matches.HitConsumer feed) throws IOException {
        if (matching.query().knn() instanceof ParsedQuery.Knn knn) {
            for (Hit hit : matches.nearest(knn, knn.count())) {
                feed.accept(hit);
            }
        } else if (part.startId() instanceof byte[] startId) {
            offerBatch(matches, startId, part, feed);
        } else {
            matches.forEach(feed);
        }
    }

    private static void offerBatch(Matches matches, byte[] startId, PartialAggregation part, Matches.HitConsumer feed)
            throws IOException {
        byte[] lastId = startId;
        for (int offered = PAGE_MATCHES; ; offered += PAGE_MATCHES) {
            Matches.Page page = matches.behind(lastId, PAGE_MATCHES);
            List<Hit> hits = page.hits();
            for (int i = 0; i < hits.size() && !part.isFull(); i++) {
                feed.accept(hits.get(i));
            }
            matches.release(page);
            lastId = hits.size() < PAGE_MATCHES ? null : hits.getLast().id();
            if (lastId == null || part.isFull() || offered >= Math.min(BATCH_MATCHES_MAX, page.total() / BATCH_SHARE)) {
                part.endBatch(page.total(), lastId);
                return;
            }
        }
    }

    @Override
    public SearchResult combine(List<byte[]> answers, Allowance allowance) {
        return resultOf(plan.combine(answers, allowance));
    }

    @Override
    public SearchResult combineBatches(List<byte[]> answers, Allowance allowance) {
        return plan.streams() ? resultOf(plan.stream(answers, allowance)) : combine(answers, allowance);
    }

    private SearchResult resultOf(AggregateResult result) {
        CursorOptions cursor = plan.cursor();
        return cursor == null ? (SearchResult.Whole) result::writeAll : new Pages(result, cursor.idleMillisMax());
    }

    private record Pages(AggregateResult result, long idleMillisMax) implements SearchResult.Paged {
        @Override
        public byte @Nullable [] lacking(int count) {
            return result.lacking(count);
        }

        @Override
        public void add(List<byte[]> answers, Allowance allowance) {
            result.add(answers, allowance);
        }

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
