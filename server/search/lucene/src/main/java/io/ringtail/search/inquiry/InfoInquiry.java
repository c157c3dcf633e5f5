package io.ringtail.search.inquiry;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.IndexSnapshot;
import io.ringtail.search.index.IndexStatistics;
import io.ringtail.search.index.IndexingFailures;
import io.ringtail.search.match.Scope;
import io.ringtail.search.schema.IndexDefinition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * FT.INFO. Documents and failures count once in the cluster. Sizes are summed over the nodes that answer, with all
 * their replicas. Immutable.
 *
 * <pre>
 * answer = documents:i64 failures:i64 diskBytes:i64 segments:i64 vectorsOutsideGraphs:i64 indexedShare:f64
 *          (0 | 1 reason:bytes key:bytes)
 * </pre>
 */
record InfoInquiry(IndexDefinition definition, InfoReply.Cursors cursors) implements Inquiry {
    @Override
    public byte[] answer(IndexSnapshot snapshot, Scope scope) throws IOException {
        AnswerWriter out = new AnswerWriter(scope.allowance());
        out.integer(snapshot.in(scope.slots()).reader().numDocs());
        out.integer(snapshot.failures().countIn(scope.slots()));
        IndexStatistics statistics = snapshot.statistics();
        out.integer(statistics.diskBytes());
        out.integer(statistics.segments());
        out.integer(statistics.vectorsOutsideGraphs());
        out.number(scope.indexedShare());
        IndexingFailures.Latest latest = snapshot.failures().latest();
        out.flag(latest != null);
        if (latest != null) {
            out.bytes(latest.reason().getBytes(StandardCharsets.UTF_8));
            out.bytes(latest.key());
        }
        return out.finish();
    }

    @Override
    public SearchResult combine(List<byte[]> answers, boolean mayBeBatches, Allowance allowance) {
        IndexStatistics sum = new IndexStatistics(0, 0, 0, 0, 0);
        double indexedShare = 1;
        IndexingFailures.Latest latest = null;
        for (byte[] answer : answers) {
            AnswerReader in = new AnswerReader(answer, allowance);
            sum = new IndexStatistics(
                    sum.documents() + in.total(),
                    sum.failures() + in.total(),
                    sum.diskBytes() + in.total(),
                    Math.clamp(sum.segments() + in.total(), 0, Integer.MAX_VALUE),
                    sum.vectorsOutsideGraphs() + in.total());
            indexedShare = Math.min(indexedShare, in.number());
            if (in.flag()) {
                latest = new IndexingFailures.Latest(new String(in.bytes(), StandardCharsets.UTF_8), in.bytes());
            }
            in.requireEnd();
        }
        return new InfoReply(definition, sum, indexedShare, latest, cursors);
    }
}
