package io.ringtail.search.match;

import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.query.Criterion;
import io.ringtail.search.query.Proximity;
import io.ringtail.search.query.TermPattern;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.StopWords;
import io.ringtail.search.text.WordSplitter;
import io.ringtail.search.text.WordStemmer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.lucene.util.BytesRef;

/** Tells which words of a text field a query asks for. Confined to the thread that runs the request. */
public final class QueryWords {
    private final Set<BytesRef> terms = new HashSet<>();
    private final List<TermPattern.Glob> globs = new ArrayList<>();
    private final List<EditDistance> neighbors = new ArrayList<>();

    /** The neighbors in Chinese phrases. An ideograph alone is no word, and is tagged only beside its neighbor. */
    private final Set<List<BytesRef>> pairs = new HashSet<>();

    private final StopWords stopWords;
    private final Allowance allowance;

    /** A word of a text, in {@code [from, to)}. */
    public record TextWord(int from, int to, boolean isMatch) {
        /** With the word itself while it is compared. */
        public static final int HEAP_BYTES = 64;
    }

    public QueryWords(MatchRequest request, SchemaField field, Allowance allowance) {
        this.allowance = allowance;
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
            when Proximity.PHRASE.equals(and.proximity()) && and.hasIdeograph() -> {
                for (int i = 1; i < and.operands().size(); i++) {
                    if (and.operands().get(i - 1) instanceof Criterion.Word left
                            && and.operands().get(i) instanceof Criterion.Word right
                            && right.fields().contains(field)) {
                        pairs.add(List.of(new BytesRef(left.word()), new BytesRef(right.word())));
                    }
                }
            }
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
        // The last word that is no stop word, and its place among all words.
        byte[] last = {};
        int place = 0;
        WordSplitter splitter = new WordSplitter(text, language);
        WordStemmer stemmer = new WordStemmer(language);
        for (byte[] word = splitter.next(); word != null; word = splitter.next()) {
            allowance.take(TextWord.HEAP_BYTES);
            boolean isIndexed = !stopWords.contains(word);
            boolean isPair = pairs.contains(List.of(new BytesRef(last), new BytesRef(word)));
            if (isPair) {
                all.set(place, new TextWord(all.get(place).from, all.get(place).to, true));
            }
            if (isIndexed) {
                last = word;
                place = all.size();
            }
            all.add(new TextWord(splitter.start(), splitter.end(), (isIndexed && matches(word, stemmer)) || isPair));
        }
        return all;
    }

    private boolean matches(byte[] word, WordStemmer stemmer) {
        BytesRef term = DocumentLayout.term(word);
        allowance.spend(word.length * (1L + globs.size() + neighbors.size()));
        return terms.contains(term)
                || terms.contains(DocumentLayout.stemTerm(stemmer.stem(word)))
                || globs.stream().anyMatch(glob -> {
                    allowance.spend(term.length);
                    return glob.matches(term.bytes, 0, term.length);
                })
                || neighbors.stream().anyMatch(distance -> distance.compare(term) == EditDistance.NEAR);
    }
}
