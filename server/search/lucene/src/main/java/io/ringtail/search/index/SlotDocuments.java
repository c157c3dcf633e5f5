package io.ringtail.search.index;

import io.ringtail.search.content.DocumentId;
import io.ringtail.search.document.DocumentLayout;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.SmallFloat;
import org.apache.lucene.util.SparseFixedBitSet;
import org.jspecify.annotations.Nullable;

/**
 * The live documents of a snapshot in some hash slots, and the counts of their words. Lucene's own statistics include
 * deleted documents until a merge, and all slots of a node, so they differ between replicas. Confined to the thread
 * that runs the request.
 */
public final class SlotDocuments {
    /** How many documents have words in a field, and how many words those are. */
    public record FieldSize(long documents, long words) {
        FieldSize plus(FieldSize other, int sign) {
            return new FieldSize(documents + sign * other.documents, words + sign * other.words);
        }
    }

    private record FieldInSlots(String field, @Nullable BitSet slots) {}

    /** A node is asked for the same few sets of slots again and again. Safe for concurrent use. */
    static final class Caches {
        private static final int SETS_PER_SEGMENT_MAX = 4;
        private static final int SIZES_PER_SEGMENT_MAX = 256;

        /** One bit for each document; empty if all lie in the slots. */
        private final SegmentCache<BitSet, Optional<FixedBitSet>> documents = new SegmentCache<>(SETS_PER_SEGMENT_MAX);

        private final SegmentCache<FieldInSlots, FieldSize> sizes = new SegmentCache<>(SIZES_PER_SEGMENT_MAX);
    }

    private final IndexReader reader;
    private final @Nullable BitSet slots;
    private final Caches caches;

    SlotDocuments(IndexReader all, @Nullable BitSet slots, Caches caches) throws IOException {
        this.slots = slots;
        this.caches = caches;
        reader = slots == null ? all : within(all, slots, caches);
    }

    private static IndexReader within(IndexReader all, BitSet slots, Caches caches) throws IOException {
        IndexReader[] parts = new IndexReader[all.leaves().size()];
        for (LeafReaderContext leaf : all.leaves()) {
            LeafReader segment = leaf.reader();
            var inSlots = caches.documents.get(segment.getCoreCacheHelper(), slots, () -> scan(segment, slots));
            parts[leaf.ord] = WithoutDocuments.of(segment).within(inSlots.orElse(null));
        }
        return new MultiReader(parts);
    }

    private static Optional<FixedBitSet> scan(LeafReader segment, BitSet slots) throws IOException {
        FixedBitSet documents = new FixedBitSet(segment.maxDoc());
        BinaryDocValues ids = DocValues.getBinary(segment, DocumentLayout.ID);
        for (int doc = ids.nextDoc(); doc != DocIdSetIterator.NO_MORE_DOCS; doc = ids.nextDoc()) {
            BytesRef id = ids.binaryValue();
            if (slots.get(DocumentId.slot(id.bytes, id.offset))) {
                documents.set(doc);
            }
        }
        return documents.cardinality() == segment.maxDoc() ? Optional.empty() : Optional.of(documents);
    }

    /** Shows the documents of other slots as deleted. It has no reference of its own, and must not be closed. */
    public IndexReader reader() {
        return reader;
    }

    /** Moves on to the next document that is live, and returns whether there is one. */
    public static boolean nextLive(PostingsEnum documents, @Nullable Bits live) throws IOException {
        int doc = documents.nextDoc();
        while (doc != DocIdSetIterator.NO_MORE_DOCS && live != null && !live.get(doc)) {
            doc = documents.nextDoc();
        }
        return doc != DocIdSetIterator.NO_MORE_DOCS;
    }

    public long countWithAny(List<Term> terms) throws IOException {
        long count = 0;
        for (LeafReaderContext leaf : reader.leaves()) {
            LeafReader segment = leaf.reader();
            Bits live = segment.getLiveDocs();
            if (live == null && terms.size() == 1) {
                count += segment.docFreq(terms.getFirst());
                continue;
            }
            SparseFixedBitSet seen = terms.size() == 1 ? null : new SparseFixedBitSet(segment.maxDoc());
            for (Term term : terms) {
                PostingsEnum documents = segment.postings(term, PostingsEnum.NONE);
                while (documents != null && nextLive(documents, live)) {
                    count += seen != null && seen.getAndSet(documents.docID()) ? 0 : 1;
                }
            }
        }
        return count;
    }

    /** The size at the last refresh is kept, and the documents that were hidden since are taken from it. */
    public FieldSize sizeOf(String field) throws IOException {
        FieldSize sum = new FieldSize(0, 0);
        for (LeafReaderContext leaf : reader.leaves()) {
            WithoutDocuments segment = WithoutDocuments.of(leaf.reader());
            FieldSize refreshed = caches.sizes.get(
                    segment.getDelegate().getReaderCacheHelper(),
                    new FieldInSlots(field, slots),
                    () -> measure(segment, field, segment.maxDoc(), doc -> doc));
            int[] hidden = segment.hidden();
            sum = sum.plus(refreshed, 1).plus(measure(segment, field, hidden.length, i -> hidden[i]), -1);
        }
        return sum;
    }

    private static FieldSize measure(WithoutDocuments segment, String field, int count, IntUnaryOperator docs)
            throws IOException {
        NumericDocValues norms = count == 0 ? null : segment.getNormValues(field);
        long documents = 0;
        long words = 0;
        for (int i = 0; norms != null && i < count; i++) {
            int doc = docs.applyAsInt(i);
            if (segment.isLiveUnlessHidden(doc) && norms.advanceExact(doc) && norms.longValue() != 0) {
                documents++;
                words += SmallFloat.byte4ToInt((byte) norms.longValue());
            }
        }
        return new FieldSize(documents, words);
    }
}
