package io.ringtail.search.document;

import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.StopWords;
import io.ringtail.search.text.WordSplitter;
import io.ringtail.search.text.WordStemmer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.BytesTermAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.util.AttributeFactory;
import org.jspecify.annotations.Nullable;

/**
 * Hands Lucene the words and stems of one text field of one document. The words are found while Lucene reads, so a long
 * text is never held as a list. It is read once, and confined to the thread that indexes.
 */
final class WordStream extends TokenStream {
    /** As in Redis, shorter words are indexed without a stem. */
    private static final int STEMMED_BYTES_MIN = 4;

    /** The positions between two values of a JSON array, so that no phrase spans both. */
    private static final int VALUE_GAP = 100;

    /** What the text fields of a document share. Lucene reads their streams one after the other. */
    static final class DocumentText {
        private final StopWords stopWords;
        private final WordStemmer stemmer;
        private final Language language;
        private int nextPosition;

        DocumentText(StopWords stopWords, Language language) {
            this.stopWords = stopWords;
            this.language = language;
            stemmer = new WordStemmer(language);
        }
    }

    private final BytesTermAttribute term = addAttribute(BytesTermAttribute.class);
    private final PositionIncrementAttribute increment = addAttribute(PositionIncrementAttribute.class);
    private final SchemaField field;
    private final DocumentText document;
    private final Iterator<byte[]> values;
    private @Nullable WordSplitter splitter;
    private byte @Nullable [] pendingStem;
    private int position = -1;

    WordStream(SchemaField field, List<byte[]> values, DocumentText document) {
        super(AttributeFactory.DEFAULT_ATTRIBUTE_FACTORY);
        this.field = field;
        this.document = document;
        this.values = values.iterator();
    }

    @Override
    public boolean incrementToken() {
        clearAttributes();
        if (pendingStem != null) {
            term.setBytesRef(DocumentLayout.stemTerm(pendingStem));
            increment.setPositionIncrement(0);
            pendingStem = null;
            return true;
        }
        byte[] word = nextWord();
        if (word == null) {
            return false;
        }
        term.setBytesRef(DocumentLayout.term(word));
        increment.setPositionIncrement(document.nextPosition - position);
        position = document.nextPosition++;
        if (word.length >= STEMMED_BYTES_MIN && !field.has(SchemaField.Flag.NOSTEM)) {
            byte[] stem = document.stemmer.stem(word);
            pendingStem = Arrays.equals(stem, word) ? null : stem;
        }
        return true;
    }

    private byte @Nullable [] nextWord() {
        while (true) {
            byte[] word = splitter == null ? null : splitter.next();
            if (word != null) {
                if (!document.stopWords.contains(word)) {
                    return word;
                }
            } else if (values.hasNext()) {
                byte[] value = values.next();
                document.nextPosition += splitter == null ? 0 : VALUE_GAP;
                splitter = new WordSplitter(value, document.language);
                if (value.length == 0 && field.has(SchemaField.Flag.INDEXEMPTY)) {
                    return value;
                }
            } else {
                return null;
            }
        }
    }
}
