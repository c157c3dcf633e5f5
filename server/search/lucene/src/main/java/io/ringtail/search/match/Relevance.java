package io.ringtail.search.match;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.index.IndexSnapshot;
import io.ringtail.search.index.SlotDocuments;
import io.ringtail.search.query.Criterion;
import io.ringtail.search.query.Scoring;
import io.ringtail.search.schema.SchemaField;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.CollectionStatistics;
import org.apache.lucene.search.TermStatistics;
import org.apache.lucene.search.similarities.BM25Similarity;
import org.apache.lucene.search.similarities.Similarity;
import org.apache.lucene.util.SmallFloat;
import org.jspecify.annotations.Nullable;

/**
 * Scores the words of one query by the statistics of the whole index, so that all nodes give a key the same score. The
 * statistics are numbers that the nodes add up: the documents and the words of each field of the query, and the
 * documents of each term. Immutable.
 */
public final class Relevance extends Similarity {
    private static final int TERM_HEAP_BYTES = 128;

    private final Scoring scoring;
    private final boolean countsRepeats;
    private final Map<String, SlotDocuments.FieldSize> sizes = new HashMap<>();
    private final Map<Term, Long> documents = new HashMap<>();

    /** @param statistics the sums of {@link #count}; none if the scores are not used */
    Relevance(MatchRequest request, List<Long> statistics, Allowance allowance) {
        scoring = request.query().options().scoring();
        countsRepeats = !request.definition().settings().idleOptions().contains("NOFREQS");
        Iterator<Long> numbers = statistics.iterator();
        for (Term term : statistics.isEmpty() ? Set.<Term>of() : termsOf(request, allowance)) {
            sizes.computeIfAbsent(term.field(), _ -> new SlotDocuments.FieldSize(next(numbers), next(numbers)));
            documents.put(term, next(numbers));
        }
    }

    private static long next(Iterator<Long> numbers) {
        long number = numbers.hasNext() ? numbers.next() : -1;
        if (number < 0) {
            throw new SearchException("ERR a node sent malformed statistics");
        }
        return number;
    }

    /** The statistics of some hash slots. There are none if the request needs none. */
    public static List<Long> count(
            MatchRequest request, IndexSnapshot snapshot, @Nullable BitSet slots, Allowance allowance)
            throws IOException {
        if (!request.needsRelevance()) {
            return List.of();
        }
        SlotDocuments counts = snapshot.in(slots);
        List<Long> statistics = new ArrayList<>();
        Set<String> fields = new HashSet<>();
        for (Term term : termsOf(request, allowance)) {
            allowance.checkTime();
            if (fields.add(term.field())) {
                SlotDocuments.FieldSize size = counts.sizeOf(term.field());
                statistics.addAll(List.of(size.documents(), size.words()));
            }
            statistics.add(counts.countWithAny(List.of(term)));
        }
        return statistics;
    }

    private static Set<Term> termsOf(MatchRequest request, Allowance allowance) {
        Set<Term> terms = new LinkedHashSet<>();
        int clauseCount = 0;
        for (Criterion leaf : request.query().criterion().leaves(false)) {
            // The translator refuses a query with more clauses.
            if (leaf instanceof Criterion.Word word && clauseCount <= QueryTranslator.CLAUSES_MAX) {
                clauseCount += word.fields().size();
                allowance.checkTime();
                for (SchemaField field : word.fields()) {
                    for (Term form : QueryTranslator.forms(word, field)) {
                        allowance.take(terms.add(form) ? TERM_HEAP_BYTES + form.bytes().length : 0);
                    }
                }
            }
        }
        return terms;
    }

    boolean takesBestAlternative() {
        return scoring == Scoring.DISMAX;
    }

    /** The inverse document frequency of a word in one field, by its commonest form. It becomes the word's boost. */
    double rarity(List<Term> forms) {
        double with = (double) forms.stream()
                .mapToLong(form -> documents.getOrDefault(form, 0L))
                .reduce(1, Math::max);
        double all = Math.max(with, (double) sizeOf(forms.getFirst().field()).documents());
        return switch (scoring) {
            case BM25, BM25_TANH, BM25_NORM -> StrictMath.log(1 + (all - with + 0.5) / (with + 0.5));
            case TFIDF, TFIDF_DOCNORM -> StrictMath.log(1 + all / with) / StrictMath.log(2);
            case DISMAX, DOCSCORE, HAMMING -> 1;
        };
    }

    private SlotDocuments.FieldSize sizeOf(String field) {
        return sizes.getOrDefault(field, new SlotDocuments.FieldSize(0, 0));
    }

    @Override
    public SimScorer scorer(float boost, CollectionStatistics ofNode, TermStatistics... terms) {
        SlotDocuments.FieldSize size = sizeOf(ofNode.field());
        SimScorer bm25 = new BM25Similarity() {
            @Override
            protected float idf(long docFreq, long docCount) {
                return 1;
            }

            @Override
            protected float avgFieldLength(CollectionStatistics unused) {
                return (float) Math.max(1, (double) size.words() / Math.max(1, size.documents()));
            }
        }.scorer(boost, ofNode, terms);
        return new SimScorer() {
            @Override
            public float score(float frequency, long norm) {
                float counted = countsRepeats ? frequency : 1;
                return switch (scoring) {
                    case BM25, BM25_TANH, BM25_NORM -> bm25.score(counted, norm);
                    case TFIDF_DOCNORM -> boost * counted / Math.max(1, SmallFloat.byte4ToInt((byte) norm));
                    case TFIDF, DISMAX, DOCSCORE, HAMMING -> boost * counted;
                };
            }
        };
    }
}
