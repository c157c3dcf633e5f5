package io.ringtail.search.inquiry;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.LocalIndex;
import io.ringtail.search.match.Hit;
import io.ringtail.search.match.HitLoader;
import io.ringtail.search.match.HitOrder;
import io.ringtail.search.match.Matches;
import io.ringtail.search.match.Relevance;
import io.ringtail.search.query.ParsedQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * FT.SEARCH. Each node sends the rows that may be on the page if the other nodes have none. Immutable.
 *
 * <pre>
 * answer = (1 row)... 0 total:i64
 * </pre>
 */
final class SearchInquiry implements Inquiry {
    private final SearchRequest request;
    private final ParsedQuery.@Nullable Knn knn;

    SearchInquiry(SearchRequest request) {
        this.request = request;
        knn = request.matching().query().knn();
    }

    @Override
    public long timeoutMillis() {
        return request.timeoutMillis();
    }

    @Override
    public List<String> paths() {
        return request.projection().paths();
    }

    @Override
    public int fieldsNeeded() {
        return request.matching().fieldsNeeded();
    }

    @Override
    public int fieldsNegated() {
        return request.matching().query().fieldsNegated();
    }

    @Override
    public List<Long> statistics(LocalIndex index, Scope scope) throws IOException {
        return index.read(snapshot -> Relevance.count(request.matching(), snapshot, scope.slots(), scope.allowance()));
    }

    @Override
    public byte[] answer(LocalIndex index, Scope scope) throws IOException {
        return index.read(snapshot -> {
            Matches matches = scope.matches(snapshot, request.matching());
            HitLoader loader = new HitLoader(
                    matches, request.matching(), request.projection().selection(), scope.contents(), scope.allowance());
            return answer(matches, loader, scope.allowance());
        });
    }

    /** If rows are dropped because their keys have changed, the search is repeated with spare hits to fill the page. */
    private byte[] answer(Matches matches, HitLoader loader, Allowance allowance) throws IOException {
        AnswerWriter out = new AnswerWriter(allowance);
        int wanted = rowsWanted();
        for (long spare = 0; ; ) {
            int asked = (int) Math.min(Integer.MAX_VALUE, spare + (knn == null ? wanted : knn.count()));
            Matches.Page page = knn == null ? matches.first(asked) : pageOf(matches.nearest(knn, asked));
            int written = 0;
            int dropped = 0;
            while (written < wanted && written + dropped < page.hits().size()) {
                HitLoader.Loaded row = loader.load(page.hits().get(written + dropped));
                if (row == null) {
                    dropped++;
                } else {
                    write(row, out, allowance);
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

    private static Matches.Page pageOf(List<Hit> nearest) {
        return new Matches.Page(nearest.size(), nearest);
    }

    /** Which of its neighbors are among the nearest of all nodes, a node cannot know. So any may be on the page. */
    private int rowsWanted() {
        int pageEnd = request.limit() == 0 ? 0 : request.offset() + request.limit();
        if (knn == null || pageEnd == 0) {
            return pageEnd;
        }
        boolean isNearestFirst = request.matching().order().equals(new HitOrder.ByDistance(0, false));
        return isNearestFirst ? Math.min(pageEnd, knn.count()) : knn.count();
    }

    private void write(HitLoader.Loaded row, AnswerWriter out, Allowance allowance) {
        Projection projection = request.projection();
        byte[] payload = request.has(SearchRequest.Part.PAYLOAD) ? projection.payload(row) : null;
        out.flag(true);
        SearchRow.write(out, row.hit(), payload, projection.values(row, allowance));
    }

    @Override
    public SearchResult combine(List<byte[]> answers, Allowance allowance) {
        List<SearchRow> rows = new ArrayList<>();
        long total = 0;
        for (byte[] answer : answers) {
            allowance.checkTime();
            AnswerReader in = new AnswerReader(answer);
            while (in.flag()) {
                rows.add(SearchRow.read(in, allowance));
            }
            total += in.total();
            in.requireEnd();
        }
        if (knn != null) {
            rows.sort(Comparator.comparing(SearchRow::hit, Hit.NEAREST_FIRST));
            rows = rows.subList(0, Math.min(rows.size(), knn.count()));
            total = Math.min(total, knn.count());
        }
        rows.sort(Comparator.comparing(SearchRow::hit, request.matching().order()));
        int to = Math.min(rows.size(), request.offset() + request.limit());
        return new SearchReply(request, total, rows.subList(Math.min(request.offset(), to), to));
    }
}
