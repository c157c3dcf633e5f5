package io.ringtail.search.vector;

import io.ringtail.search.error.Allowance;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.ConjunctionUtils;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.hnsw.NeighborQueue;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the k nearest documents from the segments of an index. In each segment it takes the cheaper way: it searches
 * the graph, or it compares the query with every accepted vector. So a narrow filter gives an exact answer.
 *
 * <p>Confined to the thread of the request.
 */
final class NearestSearch {
    private static final int NEIGHBOR_BYTES = 48;

    private final int beamWidth;
    private final @Nullable Weight filter;
    private final Allowance allowance;

    /**
     * The farthest is on top. Of two documents at the same distance, the one with the higher number counts as farther.
     */
    private final NeighborQueue nearest;

    /** The same by the vectors behind the first of each document. */
    private final NeighborQueue nearestByFurther;

    private final int k;

    NearestSearch(int k, int beamWidth, @Nullable Weight filter, Allowance allowance) {
        allowance.take((long) k * NEIGHBOR_BYTES);
        this.k = k;
        nearestByFurther = new NeighborQueue(k, /* maxHeap= */ false);
        this.beamWidth = beamWidth;
        this.filter = filter;
        this.allowance = allowance;
        this.nearest = new NeighborQueue(k, /* maxHeap= */ false);
    }

    void gather(LeafReaderContext segment, SegmentSearch search) throws IOException {
        LeafReader reader = segment.reader();
        if (filter == null) {
            if (!gatherFromGraph(segment, search, reader.getLiveDocs(), reader.numDocs())) {
                compareAll(segment, search, DocIdSetIterator.all(reader.maxDoc()));
            }
            return;
        }
        Scorer matches = filter.scorer(segment);
        if (matches == null) {
            return;
        }
        long bytes = reader.maxDoc() / Byte.SIZE;
        allowance.take(bytes);
        FixedBitSet accepted = new FixedBitSet(reader.maxDoc());
        accepted.or(matches.iterator());
        if (reader.getLiveDocs() != null) {
            reader.getLiveDocs().applyMask(accepted, 0);
        }
        int acceptedCount = accepted.cardinality();
        if (!gatherFromGraph(segment, search, accepted, acceptedCount)) {
            compareAll(segment, search, new BitSetIterator(accepted, acceptedCount));
        }
        allowance.take(-bytes);
    }

    void gatherFurther(LeafReaderContext segment, FurtherVectors further, DocIdSetIterator documents)
            throws IOException {
        Scorer matches = filter == null ? null : filter.scorer(segment);
        if (filter != null && matches == null) {
            return;
        }
        DocIdSetIterator accepted = matches == null
                ? documents
                : ConjunctionUtils.intersectIterators(List.of(documents, matches.iterator()));
        Bits live = segment.reader().getLiveDocs();
        for (int doc = accepted.nextDoc(); doc != DocIdSetIterator.NO_MORE_DOCS; doc = accepted.nextDoc()) {
            if (live == null || live.get(doc)) {
                nearestByFurther.insertWithOverflow(segment.docBase + doc, -further.distance(doc));
            }
        }
    }

    /** Returns false if it has gathered nothing, because comparing all accepted vectors is the better way. */
    private boolean gatherFromGraph(
            LeafReaderContext segment, SegmentSearch search, @Nullable Bits accepted, int acceptedCount)
            throws IOException {
        ScoreDoc[] found = search.prefersGraph(beamWidth, acceptedCount)
                ? search.searchGraph(beamWidth, accepted, acceptedCount)
                : null;
        if (found == null) {
            return false;
        }
        for (ScoreDoc hit : found) {
            nearest.insertWithOverflow(segment.docBase + hit.doc, hit.score);
        }
        return true;
    }

    private void compareAll(LeafReaderContext segment, SegmentSearch search, DocIdSetIterator accepted)
            throws IOException {
        Bits live = segment.reader().getLiveDocs();
        KnnVectorValues.DocIndexIterator withVector = search.documents();
        for (int doc = accepted.nextDoc(); doc != DocIdSetIterator.NO_MORE_DOCS; doc = accepted.nextDoc()) {
            if (withVector.docID() < doc) {
                withVector.advance(doc);
            }
            if (withVector.docID() == doc && (live == null || live.get(doc))) {
                nearest.insertWithOverflow(segment.docBase + doc, -search.distance(withVector.index()));
            }
        }
    }

    /** Ends the search, and returns what it has gathered, the nearest first. */
    List<Neighbor> finish() {
        List<Neighbor> neighbors = new ArrayList<>();
        for (NeighborQueue queue : List.of(nearest, nearestByFurther)) {
            while (queue.size() > 0) {
                float distance = -queue.topScore();
                neighbors.add(new Neighbor(queue.pop(), distance));
            }
        }
        neighbors.sort(Comparator.comparingDouble(Neighbor::distance).thenComparingInt(Neighbor::doc));
        Set<Integer> seen = new HashSet<>();
        neighbors.removeIf(neighbor -> seen.size() == k || !seen.add(neighbor.doc()));
        return neighbors;
    }
}
