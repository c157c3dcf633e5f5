package io.ringtail.search.inquiry;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.IndexSnapshot;
import io.ringtail.search.index.SlotDocuments;
import io.ringtail.search.match.Scope;
import io.ringtail.search.schema.SchemaField;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.MultiBits;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;

/**
 * FT.TAGVALS: the tags that some document has in a field, in the order of their bytes. Immutable.
 *
 * <pre>
 * answer = (1 tag:bytes)... 0
 * </pre>
 */
record TagValuesInquiry(SchemaField field) implements Inquiry {
    /** Of a tag in a set, beside its bytes. */
    private static final int TAG_BYTES = 80;

    @Override
    public int fieldsNeeded() {
        return field.index() + 1;
    }

    @Override
    public byte[] answer(IndexSnapshot snapshot, Scope scope) throws IOException {
        AnswerWriter out = new AnswerWriter(scope.allowance());
        IndexReader reader = snapshot.in(scope.slots()).reader();
        Terms terms = MultiTerms.getTerms(reader, DocumentLayout.valuesOf(field));
        TermsEnum tags = terms == null ? TermsEnum.EMPTY : terms.iterator();
        Bits counted = MultiBits.getLiveDocs(reader);
        PostingsEnum documents = null;
        for (BytesRef tag = tags.next(); tag != null; tag = tags.next()) {
            scope.allowance().spend(TAG_BYTES + tag.length);
            documents = tags.postings(documents, PostingsEnum.NONE);
            if (SlotDocuments.nextLive(documents, counted)) {
                out.optional(BytesRef.deepCopyOf(tag).bytes);
            }
        }
        out.optional(null);
        return out.finish();
    }

    @Override
    public SearchResult combine(List<byte[]> answers, boolean mayBeBatches, Allowance allowance) {
        Set<byte[]> tags = new TreeSet<>(Arrays::compareUnsigned);
        for (byte[] answer : answers) {
            AnswerReader in = new AnswerReader(answer, allowance);
            for (byte[] tag = in.optional(); tag != null; tag = in.optional()) {
                allowance.take(tags.add(tag) ? TAG_BYTES + tag.length : 0);
            }
            in.requireEnd();
        }
        return (SearchResult.Whole) reply -> {
            reply.setHeader(tags.size());
            tags.forEach(reply::bulk);
        };
    }
}
