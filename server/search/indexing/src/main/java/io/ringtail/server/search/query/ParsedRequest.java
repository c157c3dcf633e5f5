package io.ringtail.server.search.query;

import io.ringtail.search.inquiry.Inquiries;
import io.ringtail.search.inquiry.Inquiry;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.server.command.json.DocumentReader;
import io.ringtail.server.search.catalog.SearchIndex;
import org.jspecify.annotations.Nullable;

/** A request to one index. It is parsed once, by the first query thread that needs it. Safe for concurrent use. */
final class ParsedRequest {
    final IndexRequest request;
    final SearchIndex index;
    private final Cursors cursors;
    private volatile @Nullable Inquiry parsed;

    ParsedRequest(IndexRequest request, SearchIndex index, Cursors cursors) {
        this.request = request;
        this.index = index;
        this.cursors = cursors;
    }

    Inquiry inquiry() {
        Inquiry known = parsed;
        if (known == null) {
            known = parse(index.definition());
            if (index.definition().isOnJson()) {
                known.selection().names().forEach(DocumentReader::check);
            }
            parsed = known;
        }
        return known;
    }

    private Inquiry parse(IndexDefinition definition) {
        return switch (request.kind()) {
            case SEARCH, KEYS -> Inquiries.search(definition, request.words());
            case AGGREGATE -> Inquiries.aggregate(definition, request.words());
            case SPELLCHECK -> Inquiries.spelling(definition, request.words(), request.dictionaries());
            case EXPLAIN -> Inquiries.explain(definition, request.words(), false);
            case EXPLAINCLI -> Inquiries.explain(definition, request.words(), true);
            case TAGVALS -> Inquiries.tagValues(definition, request.words());
            case INFO -> Inquiries.info(definition, cursors.countOf(index.id()), cursors.count(), Cursors.COUNT_MAX);
        };
    }
}
