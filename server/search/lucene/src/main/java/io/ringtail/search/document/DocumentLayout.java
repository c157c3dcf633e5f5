package io.ringtail.search.document;

import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.vector.VectorField;
import java.nio.ByteBuffer;
import org.apache.lucene.index.Term;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.NumericUtils;

/**
 * The names of the fields in Lucene, and the form of their terms. A document stores no contents. Pure.
 *
 * <pre>
 * id           term and column: the id of the key
 * written      column: when the key was written
 * fingerprint  column: a hash of the indexed values
 * present      column: a bit for each of the first 32 indexed values that the key has, and a hash of its others' names
 * expiry       term and column: when the key must be read again; only if it expires
 * score        column: the value of SCORE_FIELD; only if the key has one
 * missing      a term for each field with INDEXMISSING that the key lacks
 * fN           the words, tags, numbers, points or vector of the N-th field of the schema
 * sN           column: the value by which that field sorts
 * dN           column: how sN differs from the stored value; only if it does
 * fN+          column: the vectors behind the first; only if there are any
 * </pre>
 *
 * <p>A text field has each word and, at the same position, its stem behind a zero byte. The positions of a document run
 * on from one text field to the next, as in Redis.
 */
public final class DocumentLayout {
    /** Raise it with any change of what a document holds. {@code LastCommit} says which versions are kept. */
    public static final int VERSION = 2;

    public static final String ID = "id";
    public static final String WRITTEN = "written";
    public static final String FINGERPRINT = "fingerprint";
    public static final String EXPIRY = "expiry";
    public static final String SCORE = "score";
    public static final String MISSING = "missing";
    public static final String PRESENT = "present";

    /** The sort column has the stored value in lower case. */
    public static final long DIFFERS_IN_CASE = 1;

    /** The sort column has only a part of the stored value, or another type. */
    public static final long DIFFERS_IN_CONTENT = 2;

    /** Of a term that is kept as it is. Lucene's own bound is a little higher. */
    private static final int TERM_BYTES_MAX = 32_000;

    private DocumentLayout() {}

    public static String valuesOf(SchemaField field) {
        return "f" + field.index();
    }

    public static String sortColumnOf(SchemaField field) {
        return "s" + field.index();
    }

    public static String differenceColumnOf(SchemaField field) {
        return "d" + field.index();
    }

    public static VectorField vectorsOf(SchemaField field) {
        return new VectorField(valuesOf(field), field.vectorOptions());
    }

    public static Term missingTerm(SchemaField field) {
        return new Term(MISSING, valuesOf(field));
    }

    /** The term of a word or a tag. The end of an overlong one is replaced by a hash, so that it is still found. */
    public static BytesRef term(byte[] value) {
        if (value.length <= TERM_BYTES_MAX) {
            return new BytesRef(value);
        }
        return new BytesRef(ByteBuffer.allocate(TERM_BYTES_MAX + Long.BYTES)
                .put(value, 0, TERM_BYTES_MAX)
                .putLong(Fingerprint.add(Fingerprint.EMPTY, value))
                .array());
    }

    public static BytesRef stemTerm(byte[] stem) {
        byte[] marked = new byte[1 + stem.length];
        System.arraycopy(stem, 0, marked, 1, stem.length);
        return term(marked);
    }

    /** In a text field, all words are at or behind this term, and all stems are before it. */
    public static BytesRef firstWordTerm() {
        return new BytesRef(new byte[] {1});
    }

    /** The terms of times are in the order of the times. */
    public static BytesRef expiryTerm(long millis) {
        byte[] term = new byte[Long.BYTES];
        NumericUtils.longToSortableBytes(millis, term, 0);
        return new BytesRef(term);
    }

    public static long expiryMillis(BytesRef term) {
        return NumericUtils.sortableBytesToLong(term.bytes, term.offset);
    }
}
