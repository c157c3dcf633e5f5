package io.ringtail.search.match;

import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.query.Criterion;
import io.ringtail.search.query.Proximity;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.LowerCase;
import io.ringtail.search.text.WordStemmer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.lucene.document.DoubleField;
import org.apache.lucene.document.LatLonPoint;
import org.apache.lucene.geo.GeoUtils;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.ConstantScoreQuery;
import org.apache.lucene.search.DisjunctionMaxQuery;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.MatchAllDocsQuery;
import org.apache.lucene.search.MatchNoDocsQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.SynonymQuery;
import org.apache.lucene.search.TermInSetQuery;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.util.BytesRef;

/**
 * Turns criteria into a Lucene query for one reader. Words score by relevance times their field's weight, and a pattern
 * scores that weight. Other criteria only filter, unless they are alternatives or have a weight; then they score 1.
 *
 * <p>Confined to the thread that runs the request.
 */
final class QueryTranslator {
    /** A word counts once for each field in which it is looked for, and again where its positions are compared. */
    static final int CLAUSES_MAX = 32_768;

    /** An estimate of the heap for the buffers of a clause while it is searched. */
    private static final int CLAUSE_BYTES = 2048;

    /** Below Lucene's bound for the clauses of one BooleanQuery. More clauses are nested. */
    private static final int GROUP_SIZE_MAX = 256;

    /** Of nested weights multiplied, so that scores stay finite. */
    private static final double WEIGHT_MAX = 1e18;

    /** Lucene's sphere is a little smaller than that of Redis. */
    private static final double EARTH_RADIUS_RATIO = GeoUtils.EARTH_MEAN_RADIUS_METERS / 6372797.560856;

    private final IndexSearcher searcher;
    private final Allowance allowance;
    private final TermExpander expander;
    private final Relevance relevance;
    private int clauseCount;

    QueryTranslator(IndexSearcher searcher, Relevance relevance, Allowance allowance) {
        this.relevance = relevance;
        this.searcher = searcher;
        this.allowance = allowance;
        expander = new TermExpander(searcher.getIndexReader(), allowance);
    }

    int clauseCount() {
        return clauseCount;
    }

    Query translate(Criterion criterion, double weight) throws IOException {
        return switch (criterion) {
            case Criterion.Word word -> word(word, weight);
            case Criterion.Expansion expansion -> expansion(expansion, weight);
            case Criterion.And and -> conjunction(and, weight);
            case Criterion.Or or -> {
                List<Query> alternatives = new ArrayList<>();
                for (Criterion operand : or.operands()) {
                    alternatives.add(translate(operand, weight));
                }
                yield relevance.takesBestAlternative()
                        ? new DisjunctionMaxQuery(alternatives, 0)
                        : join(alternatives, Occur.SHOULD);
            }
            case Criterion.Not not ->
                combine(
                        leaf(MatchAllDocsQuery.INSTANCE, weight),
                        Occur.MUST,
                        translate(not.operand(), 1),
                        Occur.MUST_NOT);
            case Criterion.Preferred preferred ->
                combine(MatchAllDocsQuery.INSTANCE, Occur.FILTER, translate(preferred.operand(), weight), Occur.SHOULD);
            case Criterion.Weighted weighted ->
                translate(weighted.operand(), Math.min(WEIGHT_MAX, weight * weighted.weight()));
            case Criterion.Constant.EVERYTHING -> leaf(MatchAllDocsQuery.INSTANCE, weight);
            case Criterion.Constant.NOTHING -> MatchNoDocsQuery.INSTANCE;
            case Criterion.Tags(SchemaField field, List<byte[]> tags) ->
                leaf(anyTerm(field, tags.stream().map(DocumentLayout::term).toList()), weight);
            case Criterion.Range(SchemaField field, double min, double max) ->
                leaf(searcher.rewrite(DoubleField.newRangeQuery(DocumentLayout.valuesOf(field), min, max)), weight);
            case Criterion.Circle circle -> leaf(circle(circle), weight);
            case Criterion.VectorRange(SchemaField field, float[] center, double radius, double epsilon) ->
                leaf(
                        searcher.rewrite(DocumentLayout.vectorsOf(field).within(center, radius, epsilon, allowance)),
                        weight);
            case Criterion.Missing missing -> leaf(new TermQuery(DocumentLayout.missingTerm(missing.field())), weight);
            case Criterion.WrittenAfter(long hlc) -> leaf(writtenAfter(hlc), weight);
            case Criterion.Keys keys -> leaf(keys(keys.keys()), weight);
        };
    }

    private Query conjunction(Criterion.And and, double weight) throws IOException {
        boolean ranks = and.ranks();
        List<Query> scoring = new ArrayList<>();
        List<Query> filtering = new ArrayList<>();
        List<Query> excluded = new ArrayList<>();
        for (Criterion operand : and.operands()) {
            if (operand instanceof Criterion.Not not) {
                excluded.add(translate(not.operand(), 1));
            } else {
                (ranks && operand.ranks() ? scoring : filtering).add(translate(operand, weight));
            }
        }
        BooleanQuery.Builder all = new BooleanQuery.Builder();
        if (!scoring.isEmpty()) {
            all.add(join(scoring, Occur.MUST), Occur.MUST);
        }
        if (!filtering.isEmpty() || scoring.isEmpty()) {
            all.add(join(filtering, Occur.MUST), Occur.FILTER);
        }
        if (!excluded.isEmpty()) {
            all.add(join(excluded, Occur.SHOULD), Occur.MUST_NOT);
        }
        Query query = ranks ? all.build() : leaf(all.build(), weight);
        Proximity proximity = and.proximity();
        if (proximity == null) {
            return query;
        }
        List<PositionSource> operands = positionsOf(and.operands());
        return new CheckedQuery(query, segment -> PositionSource.check(operands, proximity, segment, allowance));
    }

    private Query word(Criterion.Word word, double weight) {
        List<Query> alternatives = new ArrayList<>();
        for (SchemaField field : word.fields()) {
            List<Term> forms = forms(word, field);
            SynonymQuery.Builder synonyms = new SynonymQuery.Builder(DocumentLayout.valuesOf(field));
            forms.forEach(synonyms::addTerm);
            countClause(forms.getFirst().bytes().length);
            alternatives.add(boosted(
                    forms.size() == 1 ? new TermQuery(forms.getFirst()) : synonyms.build(),
                    weight * weightOf(field) * relevance.rarity(forms)));
        }
        return join(alternatives, Occur.SHOULD);
    }

    /**
     * The word itself, the words that have its stem, and the stem as a word, since a word is not stored as its own
     * stem.
     */
    static List<Term> forms(Criterion.Word word, SchemaField field) {
        String name = DocumentLayout.valuesOf(field);
        Set<BytesRef> forms = new LinkedHashSet<>();
        LowerCase.spellings(word.word()).forEach(each -> forms.add(DocumentLayout.term(each)));
        if (word.language() != null && !field.has(SchemaField.Flag.NOSTEM)) {
            byte[] stem = new WordStemmer(word.language()).stem(word.word());
            forms.add(DocumentLayout.stemTerm(stem));
            forms.add(DocumentLayout.term(stem));
        }
        return forms.stream().map(form -> new Term(name, form)).toList();
    }

    private Query expansion(Criterion.Expansion expansion, double weight) throws IOException {
        List<Query> alternatives = new ArrayList<>();
        for (SchemaField field : expansion.fields()) {
            alternatives.add(
                    leaf(anyTerm(field, expander.expand(field, expansion.pattern())), weight * weightOf(field)));
        }
        return join(alternatives, Occur.SHOULD);
    }

    private Query anyTerm(SchemaField field, Collection<BytesRef> terms) throws IOException {
        String name = DocumentLayout.valuesOf(field);
        return switch (terms.size()) {
            case 0 -> MatchNoDocsQuery.INSTANCE;
            case 1 -> new TermQuery(new Term(name, terms.iterator().next()));
            default -> searcher.rewrite(new TermInSetQuery(name, terms));
        };
    }

    private static Query circle(Criterion.Circle circle) {
        return LatLonPoint.newDistanceQuery(
                DocumentLayout.valuesOf(circle.field()),
                circle.center().latitude(),
                circle.center().longitude(),
                circle.radiusMeters() * EARTH_RADIUS_RATIO);
    }

    private static Query writtenAfter(long hlc) {
        return new CheckedQuery(MatchAllDocsQuery.INSTANCE, segment -> {
            NumericDocValues written = DocValues.getNumeric(segment, DocumentLayout.WRITTEN);
            return doc -> written.advanceExact(doc) && Long.compareUnsigned(written.longValue(), hlc) > 0;
        });
    }

    /** An id begins with a token that only the server can compute, so keys are compared and not looked up. */
    private static Query keys(Set<ByteBuffer> keys) {
        return new CheckedQuery(MatchAllDocsQuery.INSTANCE, segment -> {
            BinaryDocValues ids = DocValues.getBinary(segment, DocumentLayout.ID);
            return doc -> {
                BytesRef id = ids.advanceExact(doc) ? ids.binaryValue() : null;
                return id != null
                        && keys.contains(ByteBuffer.wrap(id.bytes, id.offset + Long.BYTES, id.length - Long.BYTES));
            };
        });
    }

    /** One source for each criterion that has words. */
    private List<PositionSource> positionsOf(List<Criterion> criteria) throws IOException {
        List<PositionSource> sources = new ArrayList<>();
        for (Criterion criterion : criteria) {
            switch (criterion) {
                case Criterion.Word word ->
                    sources.add(positionsOfTerms(word.fields().stream()
                            .flatMap(field -> forms(word, field).stream())
                            .toList()));
                case Criterion.Expansion expansion
                when expansion.ranks() ->
                    sources.add(positionsOfTerms(expander.expand(expansion.fields(), expansion.pattern())));
                case Criterion.And and
                when and.ranks() -> {
                    List<PositionSource> all = positionsOf(and.operands());
                    sources.add(PositionSource.ofGroup(all, all.size(), and.proximity()));
                }
                case Criterion.Or or
                when or.ranks() -> sources.add(PositionSource.ofGroup(positionsOf(or.operands()), 1, null));
                case Criterion.Weighted weighted -> sources.addAll(positionsOf(List.of(weighted.operand())));
                default -> {}
            }
        }
        return sources;
    }

    private PositionSource positionsOfTerms(List<Term> terms) {
        List<PositionSource> sources = new ArrayList<>();
        for (Term term : terms) {
            countClause(term.bytes().length);
            sources.add(PositionSource.ofTerm(term));
        }
        return PositionSource.ofGroup(sources, 1, null);
    }

    private Query leaf(Query query, double weight) {
        countClause(0);
        return boosted(new ConstantScoreQuery(query), weight);
    }

    private void countClause(int termBytes) {
        if (++clauseCount > CLAUSES_MAX) {
            throw new SearchException("A query may have at most " + CLAUSES_MAX
                    + " clauses, and a word is a clause in each field in which it is looked for");
        }
        allowance.take(CLAUSE_BYTES + termBytes);
        allowance.spend(CLAUSE_BYTES + termBytes);
    }

    private static double weightOf(SchemaField field) {
        return field.type() instanceof SchemaField.Text text ? text.weight() : 1;
    }

    private static Query boosted(Query query, double weight) {
        return weight == 1 ? query : new BoostQuery(query, (float) (weight + 0.0));
    }

    static Query combine(Query first, Occur ofFirst, Query second, Occur ofSecond) {
        return new BooleanQuery.Builder()
                .add(first, ofFirst)
                .add(second, ofSecond)
                .build();
    }

    /** The conjunction for MUST, and the disjunction for SHOULD. */
    private static Query join(List<Query> queries, Occur occur) {
        if (queries.isEmpty()) {
            return occur == Occur.MUST ? MatchAllDocsQuery.INSTANCE : MatchNoDocsQuery.INSTANCE;
        }
        if (queries.size() == 1) {
            return queries.getFirst();
        }
        int groupSize = Math.ceilDiv(queries.size(), GROUP_SIZE_MAX);
        BooleanQuery.Builder joined = new BooleanQuery.Builder();
        for (int from = 0; from < queries.size(); from += groupSize) {
            joined.add(join(queries.subList(from, Math.min(queries.size(), from + groupSize)), occur), occur);
        }
        return joined.build();
    }
}
