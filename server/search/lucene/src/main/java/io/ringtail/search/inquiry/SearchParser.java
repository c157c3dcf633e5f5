package io.ringtail.search.inquiry;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.match.HitOrder;
import io.ringtail.search.match.MatchRequest;
import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.query.QueryOptions;
import io.ringtail.search.query.QueryParser;
import io.ringtail.search.query.Scoring;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.SchemaField;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the words of FT.SEARCH. Confined to the thread that parses. */
final class SearchParser {
    /** Of the offset of LIMIT, and of its count. It is the default of Redis' MAXSEARCHRESULTS. */
    private static final int ROWS_MAX = 1_000_000;

    private static final int DEFAULT_LIMIT = 10;
    private static final int RETURN_WORDS_MAX = 4096;

    private final IndexDefinition definition;
    private final ClauseWords words;
    private final QueryOptions options;
    private final Excerpts excerpts = new Excerpts();
    private final Set<SearchReply.Part> parts = EnumSet.of(SearchReply.Part.FIELDS);

    /** The field for each name in the reply, or null without RETURN. */
    private @Nullable Map<String, String> returned;

    private @Nullable String sortBy;
    private boolean isDescending;
    private int offset;
    private int limit = DEFAULT_LIMIT;

    SearchParser(IndexDefinition definition, List<byte[]> words) {
        this.definition = definition;
        this.words = new ClauseWords(words);
        options = new QueryOptions(definition);
    }

    SearchInquiry parse() {
        byte[] text = words.bytes("FT.SEARCH");
        while (words.hasNext()) {
            readOption();
        }
        ParsedQuery query = QueryParser.parse(text, options);
        HitOrder order = order(query);
        if (excerpts.isAsked()) {
            excerpts.check(definition, returned != null && !options.returnsAllMatches());
        }
        if (returned != null && returned.isEmpty()) {
            parts.remove(SearchReply.Part.FIELDS);
        }
        boolean needsScores =
                parts.contains(SearchReply.Part.SCORE) || (order instanceof HitOrder.ByScore && limit > 0);
        if (needsScores && options.scoring() == Scoring.BM25_NORM && !(order instanceof HitOrder.ByScore)) {
            throw SearchException.unsupported("BM25STD.NORM with WITHSCORES in another order");
        }
        MatchRequest matching = new MatchRequest(definition, query, order, needsScores);
        Map<String, String> shown = parts.contains(SearchReply.Part.FIELDS) ? returned : Map.of();
        Projection projection = new Projection(matching, shown, parts.contains(SearchReply.Part.PAYLOAD), excerpts);
        return new SearchInquiry(matching, projection, parts, offset, limit);
    }

    private void readOption() {
        if (words.takes("LIMIT")) {
            readLimit();
        } else if (words.takes("SORTBY")) {
            if (sortBy != null) {
                throw new SearchException("Multiple SORTBY steps are not allowed");
            }
            sortBy = words.name("SORTBY");
            isDescending = !words.takes("ASC") && words.takes("DESC");
        } else if (words.takes("RETURN")) {
            readReturn(words.counted("RETURN", RETURN_WORDS_MAX));
        } else if (words.takes("NOCONTENT")) {
            parts.remove(SearchReply.Part.FIELDS);
        } else if (words.takes("WITHSCORES")) {
            parts.add(SearchReply.Part.SCORE);
        } else if (words.takes("WITHPAYLOADS")) {
            parts.add(SearchReply.Part.PAYLOAD);
        } else if (words.takes("WITHSORTKEYS")) {
            parts.add(SearchReply.Part.SORT_KEY);

        } else if (!excerpts.read(words)) {
            options.read(words);
        }
    }

    private void readLimit() {
        offset = words.count("LIMIT");
        limit = words.count("LIMIT");
        if (limit > ROWS_MAX) {
            throw new SearchException("LIMIT exceeds maximum of " + ROWS_MAX);
        }
        if (offset > ROWS_MAX) {
            throw new SearchException("OFFSET exceeds maximum of " + ROWS_MAX);
        }
    }

    private void readReturn(ClauseWords fields) {
        Map<String, String> named = new LinkedHashMap<>();
        while (fields.hasNext()) {
            String field = fields.name("RETURN");
            boolean isRenamed = fields.takes("AS");
            if (isRenamed && !fields.hasNext()) {
                throw new SearchException("RETURN path AS name - must be accompanied with NAME");
            }
            named.putIfAbsent(isRenamed ? fields.name("AS") : field, field);
        }
        returned = named;
    }

    private HitOrder order(ParsedQuery query) {
        if (sortBy == null) {
            return query.knn() == null ? new HitOrder.ByScore() : new HitOrder.ByDistance(0, false);
        }
        String name = definition.field(sortBy) == null ? ClauseWords.withoutAt(sortBy) : sortBy;
        int distance = query.indexOfDistance(name);
        if (distance >= 0) {
            return new HitOrder.ByDistance(distance, isDescending);
        }
        SchemaField field = definition.field(name);
        if (field == null) {
            throw new SearchException("Property `" + sortBy + "` not loaded nor in schema");
        }
        return new HitOrder.ByField(field, isDescending);
    }
}
