package io.ringtail.search.vector;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.lucene.index.FilterMergePolicy;
import org.apache.lucene.index.LogByteSizeMergePolicy;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the merges of an index that has HNSW fields. Inserting a vector into a graph costs a hundred times as much as
 * copying it, and a query pays for each graph. Lucene's policies merge segments of equal size, and so insert each
 * vector again on every tier. This policy lets graphs grow instead, because a merge keeps the largest graph among its
 * inputs.
 *
 * <ol>
 *   <li>A <i>graph merge</i> takes the segments that have no graph yet, and the graphs that are not much larger than
 *       these together. At rest it also takes far larger graphs.
 *   <li>Only one graph merge is planned at a time. What arrives meanwhile goes into the next one. So a bulk load
 *       inserts most vectors once, into a segment of the final size.
 *   <li>No merge has more than {@code docsMax} live documents, because its graph is built on the heap.
 *   <li>Small segments are merged with their neighbors, into segments that are still too small for a graph.
 * </ol>
 *
 * <p>Immutable. {@link MergeTrigger#EXPLICIT} means that the index is at rest.
 */
final class GraphMergePolicy extends FilterMergePolicy {
    // A graph joins a merge if it is at most so many times as large as the rest of the merge. This bounds the bytes
    // that are rewritten for each new document.
    private static final int BUSY_SIZE_RATIO = 4;
    private static final int RESTING_SIZE_RATIO = 100;

    /** A graph with a larger share of deleted documents is rewritten, even if there is nothing to add to it. */
    private static final double DELETED_SHARE_MAX = 0.4;

    private final int docsMax;

    private record Candidate(SegmentCommitInfo segment, int liveDocs) {
        boolean hasGraphs() {
            return VectorFormat.hasGraphs(segment.info);
        }

        boolean isWasteful() {
            return liveDocs < (1 - DELETED_SHARE_MAX) * segment.info.maxDoc();
        }
    }

    GraphMergePolicy(int docsMax) {
        super(smallMerges());
        this.docsMax = docsMax;
    }

    private static MergePolicy smallMerges() {
        LogByteSizeMergePolicy policy = new LogByteSizeMergePolicy();
        // With Lucene's floor, every few writes would rewrite megabytes.
        policy.setMinMergeMB(0);
        policy.setMaxMergeDocs(VectorFormat.GRAPH_DOCS_MIN - 1);
        return policy;
    }

    @Override
    public @Nullable MergeSpecification findMerges(MergeTrigger trigger, SegmentInfos segments, MergeContext context)
            throws IOException {
        Set<SegmentCommitInfo> merging = context.getMergingSegments();
        List<Candidate> candidates = new ArrayList<>();
        long mergingDocs = 0;
        for (SegmentCommitInfo segment : segments) {
            if (merging.contains(segment)) {
                mergingDocs += segment.info.maxDoc();
            } else {
                candidates.add(new Candidate(segment, segment.info.maxDoc() - context.numDeletesToMerge(segment)));
            }
        }
        List<SegmentCommitInfo> chosen = mergingDocs < VectorFormat.GRAPH_DOCS_MIN
                ? chooseGraphMerge(candidates, trigger == MergeTrigger.EXPLICIT)
                : List.of();
        if (chosen.isEmpty()) {
            return super.findMerges(trigger, segments, context);
        }
        MergeSpecification merges = new MergeSpecification();
        merges.add(new OneMerge(chosen));
        return merges;
    }

    /** Returns no segments if no graph merge is due. */
    private List<SegmentCommitInfo> chooseGraphMerge(List<Candidate> candidates, boolean atRest) {
        List<Candidate> chosen = new ArrayList<>();
        List<Candidate> graphs = new ArrayList<>();
        long docs = 0;
        for (Candidate candidate : candidates) {
            if (candidate.hasGraphs() && !candidate.isWasteful()) {
                graphs.add(candidate);
            } else if (docs + candidate.liveDocs() <= docsMax) {
                chosen.add(candidate);
                docs += candidate.liveDocs();
            }
        }
        boolean isDue = docs >= VectorFormat.GRAPH_DOCS_MIN || chosen.stream().anyMatch(Candidate::hasGraphs);
        graphs.sort(Comparator.comparingInt(Candidate::liveDocs));
        chosen.addAll(graphsToJoin(graphs, docs, atRest ? RESTING_SIZE_RATIO : BUSY_SIZE_RATIO));
        return isDue || (atRest && chosen.size() > 1)
                ? chosen.stream().map(Candidate::segment).toList()
                : List.of();
    }

    /** Takes as many of the smallest graphs as fit, provided that the largest of them is not out of proportion. */
    private List<Candidate> graphsToJoin(List<Candidate> smallestFirst, long otherDocs, int sizeRatio) {
        int count = 0;
        long docs = otherDocs;
        for (int i = 0; i < smallestFirst.size(); i++) {
            int graphDocs = smallestFirst.get(i).liveDocs();
            if (docs + graphDocs <= docsMax && graphDocs <= sizeRatio * docs) {
                count = i + 1;
            }
            docs += graphDocs;
        }
        return smallestFirst.subList(0, count);
    }
}
