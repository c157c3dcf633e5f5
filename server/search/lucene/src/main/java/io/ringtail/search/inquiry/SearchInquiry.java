package io.ringtail.search.inquiry;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.content.Selection;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.IndexSnapshot;
import io.ringtail.search.match.Hit;
import io.ringtail.search.match.HitLoader;
import io.ringtail.search.match.HitOrder;
import io.ringtail.search.match.MatchRequest;
import io.ringtail.search.match.Matches;
import io.ringtail.search.match.Scope;
import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.query.Scoring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * FT.SEARCH. Each node sends the rows that may be on the page if the other nodes have none. Immutable.
 *
 * <pre>
 * answer = (1 row)... 0 total:i64
 * </pre>
 *
 * @param offset how many rows of the combined result are left out
 * @param limit how many rows follow at most
 */
record SearchInquiry(MatchRequest matching, Projection projection, Set<SearchReply.Part> parts, int offset, int limit)
        implements Inquiry {

    @Override
    public Selection selection() {
        return projection.selection();
    }

    /** If rows are dropped because their keys have changed, the search is repeated with spare hits to fill the page. */
    @Override
    public byte[] answer(IndexSnapshot snapshot, Scope scope) throws IOException {
        Matches matches = Matches.of(snapshot, matching, scope);
        HitLoader loader = new HitLoader(matches, projection.selection());
        AnswerWriter out = new AnswerWriter(scope.allowance());
        ParsedQuery.Knn knn = matching.query().knn();
        int wanted = rowsWanted(knn);
        for (long spare = 0; ; ) {
            int asked = (int) Math.min(Integer.MAX_VALUE, spare + (knn == null ? wanted : knn.count()));
            Matches.Page page = knn == null ? matches.first(asked) : matches.nearest(knn, asked);
            int written = 0;
            int dropped = 0;
            while (written < wanted && written + dropped < page.hits().size()) {
                HitLoader.Loaded row = loader.load(page.hits().get(written + dropped));
                if (row == null) {
                    dropped++;
                } else {
                    byte[] payload = parts.contains(SearchReply.Part.PAYLOAD) ? projection.payload(row) : null;
                    out.flag(true);
                    SearchRow.write(out, row.hit(), payload, projection.values(row, scope.allowance()));
                    written++;
                }
            }
            if (dropped <= spare || page.hits().size() < asked) {
                out.flag(false);
                out.integer(page.total() - dropped);
                return out.finish();
            }
            spare = 2L * dropped;
            out.clear();
        }
    }

    /** Which of its neighbors are among the nearest of all nodes, a node cannot know. So any may be on the page. */
    private int rowsWanted(ParsedQuery.@Nullable Knn knn) {
        int pageEnd = limit == 0 ? 0 : offset + limit;
        if (knn == null || pageEnd == 0) {
            return pageEnd;
        }
        boolean isNearestFirst = matching.order().equals(new HitOrder.ByDistance(0, false));
        return isNearestFirst ? Math.min(pageEnd, knn.count()) : knn.count();
    }

    @Override
    public SearchResult combine(List<byte[]> answers, boolean mayBeBatches, Allowance allowance) {
        List<SearchRow> rows = new ArrayList<>();
        long total = 0;
        for (byte[] answer : answers) {
            allowance.checkTime();
            AnswerReader in = new AnswerReader(answer, allowance);
            while (in.flag()) {
                rows.add(SearchRow.read(in, allowance));
            }
            total += in.total();
            in.requireEnd();
        }
        if (matching.query().knn() instanceof ParsedQuery.Knn knn) {
            rows.sort(Comparator.comparing(SearchRow::hit, Hit.NEAREST_FIRST));
            rows = rows.subList(0, Math.min(rows.size(), knn.count()));
            total = Math.min(total, knn.count());
        }
        rows.sort(Comparator.comparing(SearchRow::hit, matching.order()));
        int to = Math.min(rows.size(), offset + limit);
        boolean isNormalized = matching.query().options().scoring() == Scoring.BM25_NORM && !rows.isEmpty();
        double highest = isNormalized ? rows.getFirst().hit().score() : 1;
        List<SearchRow> page = rows.subList(Math.min(offset, to), to);
        return new SearchReply(parts, matching.order(), total, page, highest > 0 ? highest : 1);
    }
}
