package io.ringtail.search.index;

import io.ringtail.search.document.DocumentLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiBits;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * Says which keys have a document, with what fingerprint and until when. Lucene can answer that only for what a refresh
 * has shown, and a refresh for each write would be far too slow. So later changes are kept on the heap, and count
 * toward the budget of the buffers. Confined to the indexer.
 */
final class DocumentDirectory {
    record Entry(long fingerprint, long expiryMillis, long writtenHlc, long present) {}

    private ChangedDocuments changes = new ChangedDocuments();
    private IndexReader reader;

    /** For each segment, once it was needed. */
    private @Nullable TermsEnum[] idsOfSegments;

    private @Nullable PostingsEnum postings;

    /** No document expires earlier. Any thread may read it. */
    private volatile long nextExpiryMillis;

    DocumentDirectory(IndexReader reader) throws IOException {
        this.reader = reader;
        idsOfSegments = new TermsEnum[reader.leaves().size()];
        nextExpiryMillis = Long.MIN_VALUE;
        expired(Long.MIN_VALUE, 1);
    }

    /** Moves on to a reader that has all changes so far. */
    void advance(IndexReader refreshed) {
        reader = refreshed;
        idsOfSegments = new TermsEnum[refreshed.leaves().size()];
        postings = null;
        changes = new ChangedDocuments();
    }

    boolean hasChanges() {
        return changes.size() > 0;
    }

    long changeBytes() {
        return changes.heapBytes();
    }

    long nextExpiryMillis() {
        return nextExpiryMillis;
    }

    /** @param entry null if the document is deleted */
    void put(byte[] id, @Nullable Entry entry) {
        changes.put(id, entry);
        if (entry != null && entry.expiryMillis() < nextExpiryMillis) {
            nextExpiryMillis = entry.expiryMillis();
        }
    }

    @Nullable
    Entry find(byte[] id) throws IOException {
        BytesRef term = new BytesRef(id);
        int change = changes.find(term);
        if (change >= 0) {
            return changes.entry(change);
        }
        for (LeafReaderContext segment : reader.leaves()) {
            TermsEnum ids = idsOfSegments[segment.ord];
            if (ids == null) {
                ids = Terms.getTerms(segment.reader(), DocumentLayout.ID).iterator();
                idsOfSegments[segment.ord] = ids;
            }
            int doc = ids.seekExact(term)
                    ? firstLive(ids, segment.reader().getLiveDocs())
                    : DocIdSetIterator.NO_MORE_DOCS;
            if (doc != DocIdSetIterator.NO_MORE_DOCS) {
                return new Entry(
                        number(segment.reader(), DocumentLayout.FINGERPRINT, doc, 0),
                        number(segment.reader(), DocumentLayout.EXPIRY, doc, Long.MAX_VALUE),
                        number(segment.reader(), DocumentLayout.WRITTEN, doc, 0),
                        number(segment.reader(), DocumentLayout.PRESENT, doc, -1));
            }
        }
        return null;
    }

    /** The ids from one id on, in their order, as of the last refresh. */
    List<byte[]> idsFrom(byte[] first, int countMax) throws IOException {
        List<byte[]> found = new ArrayList<>();
        Terms terms = MultiTerms.getTerms(reader, DocumentLayout.ID);
        TermsEnum ids = terms == null ? TermsEnum.EMPTY : terms.iterator();
        Bits live = MultiBits.getLiveDocs(reader);
        BytesRef id = ids.seekCeil(new BytesRef(first)) == TermsEnum.SeekStatus.END ? null : ids.term();
        for (; id != null && found.size() < countMax; id = ids.next()) {
            if (firstLive(ids, live) != DocIdSetIterator.NO_MORE_DOCS) {
                found.add(BytesRef.deepCopyOf(id).bytes);
            }
        }
        return found;
    }

    /** Ids that expire at or before a time. It also moves the next expiry up to the earliest one that is left. */
    List<byte[]> expired(long nowMillis, int countMax) throws IOException {
        List<byte[]> due = new ArrayList<>();
        if (nowMillis < nextExpiryMillis) {
            return due;
        }
        long earliest = Long.MAX_VALUE;
        for (int change = 0; change < changes.size(); change++) {
            long expiry = changes.entry(change) instanceof Entry entry ? entry.expiryMillis() : Long.MAX_VALUE;
            earliest = Math.min(earliest, expiry);
            if (expiry <= nowMillis && due.size() < countMax) {
                due.add(changes.id(change));
            }
        }
        for (LeafReaderContext segment : reader.leaves()) {
            earliest = Math.min(earliest, addExpired(segment.reader(), nowMillis, countMax, due));
        }
        nextExpiryMillis = earliest;
        return due;
    }

    /** Returns the earliest expiry in the segment. */
    private long addExpired(LeafReader segment, long nowMillis, int countMax, List<byte[]> due) throws IOException {
        long earliest = Long.MAX_VALUE;
        TermsEnum times = Terms.getTerms(segment, DocumentLayout.EXPIRY).iterator();
        // The terms before the next expiry have only deleted documents.
        BytesRef start = DocumentLayout.expiryTerm(nextExpiryMillis);
        BytesRef time = times.seekCeil(start) == TermsEnum.SeekStatus.END ? null : times.term();
        for (; time != null; time = times.next()) {
            long expiry = DocumentLayout.expiryMillis(time);
            BinaryDocValues ids = DocValues.getBinary(segment, DocumentLayout.ID);
            PostingsEnum documents = times.postings(null, PostingsEnum.NONE);
            while (SlotDocuments.nextLive(documents, segment.getLiveDocs())) {
                if (!ids.advanceExact(documents.docID()) || changes.find(ids.binaryValue()) >= 0) {
                    continue;
                }
                earliest = Math.min(earliest, expiry);
                if (expiry > nowMillis || due.size() >= countMax) {
                    return earliest;
                }
                due.add(BytesRef.deepCopyOf(ids.binaryValue()).bytes);
            }
        }
        return earliest;
    }

    private int firstLive(TermsEnum term, @Nullable Bits live) throws IOException {
        postings = term.postings(postings, PostingsEnum.NONE);
        return SlotDocuments.nextLive(postings, live) ? postings.docID() : DocIdSetIterator.NO_MORE_DOCS;
    }

    private static long number(LeafReader segment, String column, int doc, long absent) throws IOException {
        NumericDocValues values = DocValues.getNumeric(segment, column);
        return values.advanceExact(doc) ? values.longValue() : absent;
    }
}
