package io.ringtail.search.index;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntUnaryOperator;
import org.apache.lucene.index.FilterLeafReader;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.SmallFloat;
import org.jspecify.annotations.Nullable;

/**
 * Counts words in the live documents of some hash slots. Lucene's own statistics include deleted documents until a
 * merge, and all slots of a node, so they differ between replicas. Confined to the thread that runs the request.
 */
public final class LiveCounts {
    /** How many documents have words in a field, and how many words those are. */
    public record FieldSize(long documents, long words) {
        FieldSize plus(FieldSize other, int sign) {
            return new FieldSize(documents + sign * other.documents, words + sign * other.words);
        }
    }

    /** The sizes of fields in the segments of an index, until a segment has more deletions. Safe for concurrent use. */
    static final class KnownSizes {
        private static final int PER_SEGMENT_MAX = 256;

        private record Asked(String field, @Nullable BitSet slots) {}

        private final Map<IndexReader.CacheKey, Map<Asked, FieldSize>> segments = new ConcurrentHashMap<>();

        private Map<Asked, FieldSize> of(LeafReader segment) {
            IndexReader.CacheHelper cache = segment.getReaderCacheHelper();
            if (cache == null) {
                return new HashMap<>();
            }
            Map<Asked, FieldSize> known = segments.computeIfAbsent(cache.getKey(), _ -> {
                cache.addClosedListener(segments::remove);
                return new ConcurrentHashMap<>();
            });
            if (known.size() > PER_SEGMENT_MAX) {
                known.clear();
            }
            return known;
        }
    }

    private record Part(LeafReader segment, @Nullable Bits inSlots) {
        boolean counts(int doc) {
            Bits live = segment.getLiveDocs();
            return (live == null || live.get(doc)) && (inSlots == null || inSlots.get(doc));
        }
    }

    private final List<Part> parts = new ArrayList<>();
    private final KnownSizes known;
    private final @Nullable BitSet wanted;

    LiveCounts(IndexReader reader, SlotDocuments slots, @Nullable BitSet wanted, KnownSizes known) throws IOException {
        this.known = known;
        this.wanted = wanted;
        for (LeafReaderContext segment : reader.leaves()) {
            parts.add(new Part(segment.reader(), wanted == null ? null : slots.documents(segment.reader(), wanted)));
        }
    }

    public long documentsWith(Term term) throws IOException {
        long count = 0;
        for (Part part : parts) {
            if (part.inSlots == null && !part.segment.hasDeletions()) {
                count += part.segment.docFreq(term);
            } else if (part.segment.postings(term, PostingsEnum.NONE) instanceof PostingsEnum documents) {
                while (documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                    count += part.counts(documents.docID()) ? 1 : 0;
                }
            }
        }
        return count;
    }

    public FieldSize sizeOf(String field) throws IOException {
        FieldSize sum = new FieldSize(0, 0);
        KnownSizes.Asked asked = new KnownSizes.Asked(field, wanted);
        for (Part part : parts) {
            Part refreshed = new Part(FilterLeafReader.unwrap(part.segment), part.inSlots);
            Map<KnownSizes.Asked, FieldSize> sizes = known.of(refreshed.segment);
            FieldSize size = sizes.get(asked);
            if (size == null) {
                size = measure(refreshed, field, part.segment.maxDoc(), doc -> doc);
                sizes.put(asked, size);
            }
            sum = sum.plus(size, 1);
            if (part.segment instanceof WithoutDocuments recent) {
                int[] hidden = recent.hidden();
                sum = sum.plus(measure(refreshed, field, hidden.length, i -> hidden[i]), -1);
            }
        }
        return sum;
    }

    private static FieldSize measure(Part part, String field, int count, IntUnaryOperator docs) throws IOException {
        NumericDocValues norms = part.segment.getNormValues(field);
        long documents = 0;
        long words = 0;
        for (int i = 0; norms != null && i < count; i++) {
            int doc = docs.applyAsInt(i);
            if (part.counts(doc) && norms.advanceExact(doc) && norms.longValue() != 0) {
                documents++;
                words += SmallFloat.byte4ToInt((byte) norms.longValue());
            }
        }
        return new FieldSize(documents, words);
    }
}
