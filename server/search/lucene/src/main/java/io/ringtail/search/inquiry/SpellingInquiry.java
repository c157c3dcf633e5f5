package io.ringtail.search.inquiry;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.index.IndexSnapshot;
import io.ringtail.search.index.SlotDocuments;
import io.ringtail.search.match.EditDistance;
import io.ringtail.search.match.HitOrder;
import io.ringtail.search.match.MatchRequest;
import io.ringtail.search.match.Scope;
import io.ringtail.search.match.TermExpander;
import io.ringtail.search.query.Criterion;
import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.query.QueryParser;
import io.ringtail.search.query.TermPattern;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.text.LowerCase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.lucene.index.Term;
import org.apache.lucene.util.BytesRef;

/**
 * FT.SPELLCHECK: for each word of a query that no document has, the near words and the share of documents that have
 * them. Immutable.
 *
 * <pre>
 * answer = documents:i64 ((1 near:bytes documents:i64)... 0)...     for each word
 * </pre>
 *
 * <p>Lucene's {@code DirectSpellChecker} is not used. It ends at a distance of two instead of four, and it counts
 * deleted documents and all slots of a node.
 */
final class SpellingInquiry implements Inquiry {
    private static final int WORD_BYTES_MAX = 256;

    /** Of a near word in a map, beside its bytes. */
    private static final int ENTRY_BYTES = 128;

    private final SpellingOptions options;
    private final ParsedQuery query;
    private final Map<String, List<byte[]>> dictionaries;
    private final Map<BytesRef, Criterion.Word> words = new LinkedHashMap<>();

    SpellingInquiry(IndexDefinition definition, List<byte[]> arguments, Map<String, List<byte[]>> dictionaries) {
        this.dictionaries = dictionaries;
        options = SpellingOptions.parse(definition, arguments);
        query = QueryParser.parse(arguments.getFirst(), options.query());
        for (Criterion leaf : query.criterion().leaves(true)) {
            if (leaf instanceof Criterion.Word word) {
                if (word.word().length > WORD_BYTES_MAX) {
                    throw new SearchException("A word to be checked may have at most " + WORD_BYTES_MAX + " bytes");
                }
                words.putIfAbsent(new BytesRef(word.word()), word);
            }
        }
    }

    @Override
    public MatchRequest matching() {
        return new MatchRequest(query.options().definition(), query, new HitOrder.ByScore(), false);
    }

    @Override
    public byte[] answer(IndexSnapshot snapshot, Scope scope) throws IOException {
        Allowance allowance = scope.allowance();
        AnswerWriter out = new AnswerWriter(allowance);
        SlotDocuments documents = snapshot.in(scope.slots());
        out.integer(documents.reader().numDocs());
        TermExpander expander = new TermExpander(documents.reader(), allowance);
        for (Criterion.Word word : words.values()) {
            Map<BytesRef, List<Term>> near = new TreeMap<>();
            for (Term term : expander.expand(word.fields(), new TermPattern.Fuzzy(word.word(), options.distance()))) {
                near.computeIfAbsent(term.bytes(), _ -> new ArrayList<>()).add(term);
            }
            for (List<Term> inFields : near.values()) {
                allowance.checkTime();
                out.optional(inFields.getFirst().bytes().bytes);
                out.integer(documents.countWithAny(inFields));
            }
            out.optional(null);
        }
        return out.finish();
    }

    @Override
    public SearchResult combine(List<byte[]> answers, boolean mayBeBatches, Allowance allowance) {
        List<AnswerReader> nodes = answers.stream()
                .map(answer -> new AnswerReader(answer, allowance))
                .toList();
        long documents =
                Math.max(1, nodes.stream().mapToLong(AnswerReader::total).sum());
        Set<BytesRef> excluded = wordsOf(options.excluded(), allowance);
        Set<BytesRef> included = wordsOf(options.included(), allowance);
        Map<BytesRef, Map<BytesRef, Long>> wrong = new LinkedHashMap<>();
        for (BytesRef word : words.keySet()) {
            Map<BytesRef, Long> near = new TreeMap<>();
            for (AnswerReader in : nodes) {
                for (byte[] term = in.optional(); term != null; term = in.optional()) {
                    allowance.take(ENTRY_BYTES + term.length);
                    near.merge(new BytesRef(term), in.total(), Long::sum);
                }
            }
            near.values().removeIf(count -> count == 0);
            if (!near.containsKey(word) && !excluded.contains(word)) {
                EditDistance distance = new EditDistance(new TermPattern.Fuzzy(word.bytes, options.distance()));
                for (BytesRef term : included) {
                    allowance.spend(distance.work(term));
                    if (distance.compare(term) == EditDistance.NEAR) {
                        allowance.take(ENTRY_BYTES);
                        near.putIfAbsent(term, 0L);
                    }
                }
                wrong.put(word, near);
            }
        }
        nodes.forEach(AnswerReader::requireEnd);
        return (SearchResult.Whole) reply -> write(wrong, documents, reply);
    }

    private Set<BytesRef> wordsOf(List<String> keys, Allowance allowance) {
        Set<BytesRef> all = new HashSet<>();
        for (String key : keys) {
            for (byte[] word : dictionaries.getOrDefault(key, List.of())) {
                allowance.take(ENTRY_BYTES + word.length);
                all.add(new BytesRef(LowerCase.of(word)));
            }
        }
        return all;
    }

    private static void write(Map<BytesRef, Map<BytesRef, Long>> wrong, long documents, ReplyWriter reply) {
        boolean hasMaps = reply.protocolVersion() == 3;
        if (hasMaps) {
            reply.mapHeader(1);
            reply.simpleString("results");
            reply.mapHeader(wrong.size());
        } else {
            reply.arrayHeader(wrong.size());
        }
        wrong.forEach((word, near) -> {
            if (!hasMaps) {
                reply.arrayHeader(3);
                reply.bulk("TERM");
            }
            reply.bulk(word.bytes);
            reply.arrayHeader(near.size());
            near.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                    .forEachOrdered(each -> {
                        double share = (double) each.getValue() / documents;
                        reply.mapHeader(1);
                        if (hasMaps) {
                            reply.bulk(each.getKey().bytes);
                            reply.doubleValue(share);
                        } else {
                            reply.doubleValue(share);
                            reply.bulk(each.getKey().bytes);
                        }
                    });
        });
    }
}
