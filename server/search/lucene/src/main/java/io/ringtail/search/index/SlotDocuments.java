package io.ringtail.search.index;

import io.ringtail.search.content.DocumentId;
import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.vector.RequestQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.ConstantScoreScorer;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/**
 * Knows which documents of a segment lie in a set of hash slots. A node is asked for the same few sets again and again,
 * so the answers are kept until the segment is closed. They take one bit for each document. Safe for concurrent use.
 */
final class SlotDocuments {
    private static final int SETS_PER_SEGMENT_MAX = 4;

    /** @param documents null if all documents of the segment lie in the slots */
    private record Known(BitSet slots, @Nullable FixedBitSet documents, int count) {}

    /** For each segment, the latest answers first. */
    private final Map<IndexReader.CacheKey, List<Known>> segments = new ConcurrentHashMap<>();

    /** Null if all documents of the reader lie in the slots. */
    @Nullable
    Query query(IndexReader reader, BitSet slots) throws IOException {
        List<Known> answers = new ArrayList<>();
        boolean isAll = true;
        for (LeafReaderContext segment : reader.leaves()) {
            Known known = find(segment.reader(), slots);
            answers.add(known);
            isAll &= known.documents() == null;
        }
        return isAll ? null : new InSlots(answers);
    }

    /** Null if all documents of the segment lie in the slots. */
    @Nullable
    Bits documents(LeafReader segment, BitSet slots) throws IOException {
        return find(segment, slots).documents();
    }

    private Known find(LeafReader segment, BitSet slots) throws IOException {
        IndexReader.CacheHelper core = segment.getCoreCacheHelper();
        if (core == null) {
            // These are the recent documents.
            return scan(segment, slots);
        }
        List<Known> kept = segments.getOrDefault(core.getKey(), List.of());
        for (Known known : kept) {
            if (known.slots().equals(slots)) {
                return known;
            }
        }
        Known known = scan(segment, slots);
        List<Known> latest = Stream.concat(Stream.of(known), kept.stream())
                .limit(SETS_PER_SEGMENT_MAX)
                .toList();
        if (segments.put(core.getKey(), latest) == null) {
            core.addClosedListener(segments::remove);
        }
        return known;
    }

    private static Known scan(LeafReader segment, BitSet slots) throws IOException {
        FixedBitSet documents = new FixedBitSet(segment.maxDoc());
        BinaryDocValues ids = DocValues.getBinary(segment, DocumentLayout.ID);
        for (int doc = ids.nextDoc(); doc != DocIdSetIterator.NO_MORE_DOCS; doc = ids.nextDoc()) {
            BytesRef id = ids.binaryValue();
            if (slots.get(DocumentId.slot(id.bytes, id.offset))) {
                documents.set(doc);
            }
        }
        int count = documents.cardinality();
        return new Known(slots, count == segment.maxDoc() ? null : documents, count);
    }

    /** Serves only the reader for which it was made. */
    private static final class InSlots extends RequestQuery {
        private final List<Known> segments;

        InSlots(List<Known> segments) {
            this.segments = segments;
        }

        @Override
        public Weight createWeight(IndexSearcher searcher, ScoreMode mode, float boost) {
            return new UncachedWeight(boost) {
                @Override
                public ScorerSupplier scorerSupplier(LeafReaderContext segment) {
                    Known known = segments.get(segment.ord);
                    DocIdSetIterator documents = known.documents() == null
                            ? DocIdSetIterator.all(known.count())
                            : new BitSetIterator(known.documents(), known.count());
                    return new DefaultScorerSupplier(new ConstantScoreScorer(score(), mode, documents));
                }
            };
        }
    }
}
