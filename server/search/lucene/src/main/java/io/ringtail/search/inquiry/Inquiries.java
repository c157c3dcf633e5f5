package io.ringtail.search.inquiry;

import io.ringtail.search.aggregate.AggregatePlan;
import io.ringtail.search.aggregate.AggregateRequest;
import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.match.HitOrder;
import io.ringtail.search.match.MatchRequest;
import io.ringtail.search.query.Scoring;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.SchemaField;
import java.util.List;
import java.util.Map;

/**
 * Parses the commands that read an index. The words are those behind the name of the index. Each method throws a
 * SearchException if they are malformed. Pure.
 */
public final class Inquiries {
    private Inquiries() {}

    public static Inquiry search(IndexDefinition definition, List<byte[]> words) {
        return new SearchParser(definition, words).parse();
    }

    public static Inquiry aggregate(IndexDefinition definition, List<byte[]> words) {
        AggregatePlan plan = AggregateRequest.plan(definition, words);
        boolean needsScores = plan.loader().needsScores();
        if (needsScores && plan.query().options().scoring() == Scoring.BM25_NORM) {
            throw SearchException.unsupported("BM25STD.NORM with ADDSCORES");
        }
        return new AggregateInquiry(
                new MatchRequest(definition, plan.query(), new HitOrder.ByScore(), needsScores), plan);
    }

    public static Inquiry tagValues(IndexDefinition definition, List<byte[]> words) {
        SchemaField field = definition.field(new ClauseWords(words).name("FT.TAGVALS"));
        if (field == null) {
            throw new SearchException("No such field");
        }
        if (!(field.type() instanceof SchemaField.Tag)) {
            throw new SearchException("Not a tag field");
        }
        return new TagValuesInquiry(field);
    }

    /** @param isInLines for FT.EXPLAINCLI */
    public static Inquiry explain(IndexDefinition definition, List<byte[]> words, boolean isInLines) {
        return new ExplainInquiry(
                new SearchParser(definition, words).parse().matching().query(), isInLines);
    }

    /** @param dictionaries the words of {@link SpellingOptions#dictionaries}. Only the client's node needs them */
    public static Inquiry spelling(
            IndexDefinition definition, List<byte[]> words, Map<String, List<byte[]>> dictionaries) {
        return new SpellingInquiry(definition, words, dictionaries);
    }

    /** The numbers are those of the open cursors at the client's node. */
    public static Inquiry info(IndexDefinition definition, int cursorsOfIndex, int cursorsOfNode, int cursorsMax) {
        return new InfoInquiry(definition, new InfoReply.Cursors(cursorsOfIndex, cursorsOfNode, cursorsMax));
    }
}
