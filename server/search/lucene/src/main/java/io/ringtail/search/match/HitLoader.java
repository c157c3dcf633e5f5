package io.ringtail.search.match;

import io.ringtail.search.content.Content;
import io.ringtail.search.content.ContentSource;
import io.ringtail.search.content.Selection;
import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.document.DocumentMapper;
import io.ringtail.search.document.UnfitValueException;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.heap.HeapIndex;
import java.io.IOException;
import java.util.List;
import org.apache.lucene.index.IndexableField;
import org.jspecify.annotations.Nullable;

/**
 * Reads the contents of hits from the store, which may be ahead of the index. A row must never show values that do not
 * match its query. So while the store may be ahead, the indexed values are read too. If they have changed, the query
 * runs once more on an index of that one key.
 *
 * <p>Confined to the thread that runs the request.
 */
public final class HitLoader {
    private static final Content NOTHING = new Content(List.of(), 0, Long.MAX_VALUE);

    /**
     * A hit with what was asked of it. The content may have further values.
     *
     * @param distances one for each distance of the query, or NaN
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Loaded(Hit hit, Content content, double[] distances) {}

    private final Matches matches;
    private final MatchRequest request;
    private final Selection wanted;
    private final ContentSource contents;
    private final Allowance allowance;
    private @Nullable Selection wantedAndIndexed;

    public HitLoader(Matches matches, Selection wanted) {
        this.matches = matches;
        request = matches.request;
        this.wanted = wanted;
        contents = matches.scope.contents();
        allowance = matches.scope.allowance();
    }

    /**
     * Null if the key is gone or no longer matches. If nothing is wanted, nothing is read, and the index is believed.
     */
    public @Nullable Loaded load(Hit hit) throws IOException {
        if (wanted.isEmpty()) {
            return new Loaded(hit, NOTHING, matches.distances(hit));
        }
        allowance.checkTime();
        if (!contents.mayBeAhead()) {
            Content content = contents.read(hit.id(), wanted);
            if (!contents.mayBeAhead()) {
                return content == null ? null : new Loaded(hit, content, matches.distances(hit));
            }
        }
        if (wantedAndIndexed == null) {
            wantedAndIndexed = wanted.union(request.definition().indexed());
        }
        Content content = contents.read(hit.id(), wantedAndIndexed);
        if (content == null) {
            return null;
        }
        DocumentMapper mapper = new DocumentMapper(request.definition());
        long fingerprint = mapper.fingerprint(content);
        if (fingerprint == matches.number(hit, DocumentLayout.FINGERPRINT)) {
            return new Loaded(hit, content, matches.distances(hit));
        }
        if (content.writtenHlc() != hit.writtenHlc()
                && mapper.mayHaveLost(matches.number(hit, DocumentLayout.PRESENT), content)) {
            content = contents.readAfterLoss(hit.id(), wantedAndIndexed);
            if (content == null) {
                return null;
            }
        }
        try {
            List<IndexableField> fields = mapper.map(hit.id(), content, fingerprint);
            return fields == null ? null : retest(hit, content, fields);
        } catch (UnfitValueException leavesTheIndex) {
            return null;
        }
    }

    /** The hit gets its new sort value and distances. It keeps its score, because one document has no statistics. */
    private @Nullable Loaded retest(Hit old, Content content, List<IndexableField> fields) throws IOException {
        HeapIndex alone = new HeapIndex();
        alone.add(fields);
        // A retest keeps nothing, so what it takes must not add up over the rows.
        Scope ofKey = new Scope(null, contents, Allowance.timeOnly(allowance::checkTime), 1, 0, List.of(), null);
        Matches changed = new Matches(alone.reader(), request, List.of(), ofKey);
        List<Hit> hits = changed.first(1).hits();
        if (hits.isEmpty()) {
            return null;
        }
        double[] distances = changed.distances(hits.getFirst());
        boolean hasKnn = request.query().knn() != null;
        if (hasKnn && Double.isNaN(distances[0])) {
            return null;
        }
        Datum sortValue = request.order() instanceof HitOrder.ByScore
                ? old.sortValue()
                : hits.getFirst().sortValue();
        double distance = hasKnn ? distances[0] : Double.NaN;
        return new Loaded(
                new Hit(old.doc(), old.id(), old.writtenHlc(), old.score(), distance, sortValue), content, distances);
    }
}
