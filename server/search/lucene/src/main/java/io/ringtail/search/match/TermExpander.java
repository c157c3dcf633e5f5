package io.ringtail.search.match;

import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.query.TermPattern;
import io.ringtail.search.schema.SchemaField;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/**
 * Finds the terms of a field that fit a pattern. Redis silently drops all but the first 200. Here a query gets all its
 * terms, or an error. Confined to the thread that runs the request.
 */
public final class TermExpander {
    /** Of all patterns of one query together. */
    static final int TERMS_MAX = 100_000;

    /** Of a term in a set and in Lucene's query, beside its bytes. */
    private static final int TERM_BYTES = 96;

    private final IndexReader reader;
    private final Allowance allowance;
    private int termCount;

    public TermExpander(IndexReader reader, Allowance allowance) {
        this.reader = reader;
        this.allowance = allowance;
    }

    public List<Term> expand(List<SchemaField> fields, TermPattern pattern) throws IOException {
        List<Term> terms = new ArrayList<>();
        for (SchemaField field : fields) {
            expand(field, pattern).forEach(term -> terms.add(new Term(DocumentLayout.valuesOf(field), term)));
        }
        return terms;
    }

    SortedSet<BytesRef> expand(SchemaField field, TermPattern pattern) throws IOException {
        SortedSet<BytesRef> found = new TreeSet<>();
        BytesRef first = field.type() instanceof SchemaField.Text ? DocumentLayout.firstWordTerm() : new BytesRef();
        for (LeafReaderContext segment : reader.leaves()) {
            allowance.checkTime();
            TermsEnum terms = Terms.getTerms(segment.reader(), DocumentLayout.valuesOf(field))
                    .iterator();
            switch (pattern) {
                case TermPattern.Glob glob -> addMatches(terms, first, glob, found);
                case TermPattern.Fuzzy fuzzy -> addNeighbors(terms, first, new EditDistance(fuzzy), found);
            }
        }
        return found;
    }

    private void addMatches(TermsEnum terms, BytesRef first, TermPattern.Glob glob, Set<BytesRef> found)
            throws IOException {
        BytesRef prefix = new BytesRef(glob.prefix());
        BytesRef term = seek(terms, prefix.compareTo(first) < 0 ? first : prefix);
        for (; term != null && StringHelper.startsWith(term, prefix); term = terms.next()) {
            allowance.spend((1L + term.length) * (1 + glob.elements().length - prefix.length));
            if (glob.matches(term.bytes, term.offset, term.offset + term.length)) {
                add(term, found);
            }
        }
    }

    /** Skips all terms with a prefix that is too far from the word already, like a search in a trie. */
    private void addNeighbors(TermsEnum terms, BytesRef first, EditDistance distance, Set<BytesRef> found)
            throws IOException {
        BytesRef term = seek(terms, first);
        while (term != null) {
            allowance.spend(distance.work(term));
            int outcome = distance.compare(term);
            if (outcome == EditDistance.NEAR) {
                add(term, found);
            }
            BytesRef behind = outcome > 0 ? behindPrefix(term, outcome) : null;
            term = behind == null ? terms.next() : seek(terms, behind);
        }
    }

    /** The first term that does not begin with some bytes of a term. Null if those end beyond ASCII. */
    private static @Nullable BytesRef behindPrefix(BytesRef term, int size) {
        byte[] behind = Arrays.copyOfRange(term.bytes, term.offset, term.offset + size);
        // Beyond ASCII, another term may go on with the same character where this term has broken it off.
        return behind[size - 1]++ < 0 ? null : new BytesRef(behind);
    }

    private static @Nullable BytesRef seek(TermsEnum terms, BytesRef target) throws IOException {
        return terms.seekCeil(target) == TermsEnum.SeekStatus.END ? null : terms.term();
    }

    private void add(BytesRef term, Set<BytesRef> found) {
        if (found.add(BytesRef.deepCopyOf(term))) {
            allowance.take(TERM_BYTES + 2L * term.length);
            if (++termCount > TERMS_MAX) {
                throw new SearchException(
                        "The prefixes and patterns of a query may expand to at most " + TERMS_MAX + " terms");
            }
        }
    }
}
