package io.ringtail.search.vector;

import io.ringtail.search.error.Allowance;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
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

    NearestSearch(int k, int beamWidth, @Nullable Weight filter, Allowance allowance) {
        allowance.take((long) k * NEIGHBOR_BYTES);
        this.beamWidth = beamWidth;
        this.filter = filter;
        this.allowance = allowance;
        this.nearest = new NeighborQueue(k, /* maxHeap= */ false);
    }

    /** @param withFurther the documents that have several vectors */
    void gather(LeafReaderContext segment, SegmentSearch search, DocIdSetIterator withFurther) throws IOException {
        LeafReader reader = segment.reader();
        long bytes = (filter == null ? 0 : reader.maxDoc() / Byte.SIZE)
                + (search.hasFurther() ? reader.maxDoc() / Byte.SIZE : 0);
        allowance.take(bytes);
        FixedBitSet matches = filter == null ? null : liveMatches(segment, filter);
        Bits accepted = matches == null ? reader.getLiveDocs() : matches;
        int count = matches == null ? reader.numDocs() : matches.cardinality();
        ScoreDoc[] found =
                search.prefersGraph(beamWidth, count) ? search.searchGraph(beamWidth, accepted, count) : null;
        if (found == null) {
            DocIdSetIterator all =
                    matches == null ? DocIdSetIterator.all(reader.maxDoc()) : new BitSetIterator(matches, count);
            compareAll(segment, search, all, accepted);
        } else if (search.hasFurther()) {
            // A further vector may be nearer than the one in the graph.
            FixedBitSet candidates = new FixedBitSet(reader.maxDoc());
            candidates.or(withFurther);
            Arrays.stream(found).forEach(hit -> candidates.set(hit.doc));
            compareAll(segment, search, new BitSetIterator(candidates, count), accepted);
        } else {
            for (ScoreDoc hit : found) {
                nearest.insertWithOverflow(segment.docBase + hit.doc, hit.score);
            }
        }
        allowance.take(-bytes);
    }

    private static FixedBitSet liveMatches(LeafReaderContext segment, Weight filter) throws IOException {
        FixedBitSet matches = new FixedBitSet(segment.reader().maxDoc());
        if (filter.scorer(segment) instanceof Scorer scorer) {
            matches.or(scorer.iterator());
        }
        if (segment.reader().getLiveDocs() instanceof Bits live) {
            live.applyMask(matches, 0);
        }
        return matches;
    }

    private void compareAll(
            LeafReaderContext segment, SegmentSearch search, DocIdSetIterator docs, @Nullable Bits accepted)
            throws IOException {
        KnnVectorValues.DocIndexIterator withVector = search.documents();
        for (int doc = docs.nextDoc(); doc != DocIdSetIterator.NO_MORE_DOCS; doc = docs.nextDoc()) {
            if (withVector.docID() < doc) {
                withVector.advance(doc);
            }
            if (withVector.docID() == doc && (accepted == null || accepted.get(doc))) {
                nearest.insertWithOverflow(segment.docBase + doc, -search.distance(withVector));
            }
        }
    }

    /** Ends the search, and returns what it has gathered, the nearest first. */
    List<Neighbor> finish() {
        List<Neighbor> neighbors = new ArrayList<>();
        while (nearest.size() > 0) {
            float distance = -nearest.topScore();
            neighbors.add(new Neighbor(nearest.pop(), distance));
        }
        return neighbors.reversed();
    }
}
