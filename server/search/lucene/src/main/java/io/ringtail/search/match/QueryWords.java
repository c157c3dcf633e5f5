package io.ringtail.search.match;

import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.WorkMeter;
import io.ringtail.search.query.Criterion;
import io.ringtail.search.query.Proximity;
import io.ringtail.search.query.TermPattern;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.StopWords;
import io.ringtail.search.text.WordSplitter;
import io.ringtail.search.text.WordStemmer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.lucene.util.BytesRef;

/** Tells which words of a text field a query asks for. Confined to the thread that runs the request. */
public final class QueryWords {
    private final Set<BytesRef> terms = new HashSet<>();
    private final List<TermPattern.Glob> globs = new ArrayList<>();
    private final List<EditDistance> neighbors = new ArrayList<>();
    private final List<List<byte[]>> phrases = new ArrayList<>();
    private final StopWords stopWords;
    private final Allowance allowance;
    private final WorkMeter meter;

    /** A word of a text, in {@code [from, to)}. */
    public record TextWord(int from, int to, boolean isMatch) {
        /** With the word itself while it is compared. */
        public static final int HEAP_BYTES = 64;
    }

    public QueryWords(MatchRequest request, SchemaField field, Allowance allowance) {
        this.allowance = allowance;
        meter = new WorkMeter(allowance);
        stopWords = request.definition().stopWords();
        collect(request.query().criterion(), field);
    }

    private void collect(Criterion criterion, SchemaField field) {
        switch (criterion) {
            case Criterion.Not _ -> {}
            case Criterion.Word word
            when word.fields().contains(field) ->
                QueryTranslator.forms(word, field).forEach(form -> terms.add(form.bytes()));
            case Criterion.Expansion expansion
            when expansion.fields().contains(field) -> {
                switch (expansion.pattern()) {
                    case TermPattern.Glob glob -> globs.add(glob);
                    case TermPattern.Fuzzy fuzzy -> neighbors.add(new EditDistance(fuzzy));
                }
            }
            case Criterion.And and
            when Proximity.PHRASE.equals(and.proximity()) && and.fieldsRead().anyMatch(field::equals) ->
                phrases.add(and.operands().stream()
                        .map(word -> ((Criterion.Word) word).word())
                        .toList());
            default -> {
                for (Criterion operand : criterion.operands()) {
                    collect(operand, field);
                }
            }
        }
    }

    /** All words of a text. They stay counted in the allowance. */
    public List<TextWord> find(byte[] text, Language language) {
        List<TextWord> all = new ArrayList<>();
        // The words but the stop words, and their places among all words.
        List<byte[]> indexed = new ArrayList<>();
        List<Integer> places = new ArrayList<>();
        WordSplitter splitter = new WordSplitter(text, language);
        WordStemmer stemmer = new WordStemmer(language);
        for (byte[] word = splitter.next(); word != null; word = splitter.next()) {
            allowance.take(TextWord.HEAP_BYTES);
            boolean isIndexed = !stopWords.contains(word);
            all.add(new TextWord(splitter.start(), splitter.end(), isIndexed && matches(word, stemmer)));
            if (isIndexed) {
                indexed.add(word);
                places.add(all.size() - 1);
                for (int place : places.reversed().subList(0, phraseAtEnd(indexed))) {
                    all.set(place, new TextWord(all.get(place).from, all.get(place).to, true));
                }
            }
        }
        return all;
    }

    /** The length of the longest phrase with which some words end, or 0. */
    private int phraseAtEnd(List<byte[]> words) {
        int longest = 0;
        for (List<byte[]> phrase : phrases) {
            meter.spend(phrase.size());
            int start = words.size() - phrase.size();
            if (start >= 0
                    && IntStream.range(0, phrase.size())
                            .allMatch(i -> Arrays.equals(phrase.get(i), words.get(start + i)))) {
                longest = Math.max(longest, phrase.size());
            }
        }
        return longest;
    }

    private boolean matches(byte[] word, WordStemmer stemmer) {
        BytesRef term = DocumentLayout.term(word);
        meter.spend(word.length * (1L + globs.size() + neighbors.size()));
        return terms.contains(term)
                || terms.contains(DocumentLayout.stemTerm(stemmer.stem(word)))
                || globs.stream().anyMatch(glob -> {
                    meter.spend(term.length);
                    return glob.matches(term.bytes, 0, term.length);
                })
                || neighbors.stream().anyMatch(distance -> distance.compare(term) == EditDistance.NEAR);
    }
}
