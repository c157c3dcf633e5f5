package io.ringtail.search.match;

import io.ringtail.search.error.Allowance;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import org.apache.lucene.util.LongHeap;

/**
 * Keeps the first hits in an order, out of any number of matches. Confined to the thread that runs the request.
 *
 * <p>A heap of hits alone would be slow for the commonest order, the latest first: nearly every match beats all earlier
 * ones, and would have its id read. So matches first compete by their ranks, which are plain numbers. Only those that
 * are still in the running at the end of a batch become hits.
 */
final class BestHits {
    private static final int BATCH_SIZE_MAX = 4096;
    private static final int FIRST_BATCH_SIZE = 256;

    /** Of a hit with its place in the heaps, beside its id and its sort value. */
    private static final int HIT_BYTES = 96;

    private final HitColumns columns;
    private final HitOrder order;
    private final int countMax;
    private final Allowance allowance;
    private final LongHeap bestRanks;
    private final PriorityQueue<Hit> worstFirst;

    /** A match with a lower rank cannot be among the best. */
    private long rankMin = Long.MIN_VALUE;

    private int[] docs = new int[FIRST_BATCH_SIZE];
    private long[] ranks = new long[FIRST_BATCH_SIZE];
    private float[] relevances = new float[FIRST_BATCH_SIZE];
    private int batchSize;

    /** The ranks of so many matches at the start of the batch have competed already. */
    private int rankedCount;

    /** @param countMax positive */
    BestHits(HitColumns columns, HitOrder order, int countMax, Allowance allowance) {
        this.columns = columns;
        this.order = order;
        this.countMax = countMax;
        this.allowance = allowance;
        bestRanks = new LongHeap(Math.min(countMax, FIRST_BATCH_SIZE));
        worstFirst = new PriorityQueue<>(order.reversed());
    }

    static long heapBytes(Hit hit) {
        return HIT_BYTES + hit.id().length + hit.sortValue().heapBytes();
    }

    /** Segments and their matches come in the order of their documents. */
    void offer(int docBase, MatchBatches matches, long[] ranksOfMatches) throws IOException {
        for (int i = 0; i < matches.size(); i++) {
            if (ranksOfMatches[i] >= rankMin) {
                add(docBase + matches.docs()[i], ranksOfMatches[i], matches.relevance(i));
            }
        }
    }

    private void add(int doc, long rank, float relevance) throws IOException {
        if (batchSize == docs.length) {
            makeRoom();
        }
        docs[batchSize] = doc;
        ranks[batchSize] = rank;
        relevances[batchSize++] = relevance;
    }

    /** The best hits in their order. They stay counted in the allowance. */
    List<Hit> finish() throws IOException {
        dropOutranked();
        admitBatch();
        List<Hit> hits = new ArrayList<>(worstFirst);
        hits.sort(order);
        return hits;
    }

    private void makeRoom() throws IOException {
        dropOutranked();
        if (batchSize <= docs.length / 2) {
            return;
        }
        if (docs.length == BATCH_SIZE_MAX) {
            admitBatch();
        } else {
            docs = Arrays.copyOf(docs, 2 * docs.length);
            ranks = Arrays.copyOf(ranks, docs.length);
            relevances = Arrays.copyOf(relevances, docs.length);
        }
    }

    /** The latest matches compete first. If ranks rise with the documents, those put all others out at once. */
    private void dropOutranked() {
        for (int i = batchSize - 1; i >= rankedCount; i--) {
            if (bestRanks.size() < countMax) {
                long lowest = bestRanks.push(ranks[i]);
                rankMin = bestRanks.size() == countMax ? lowest : rankMin;
            } else if (ranks[i] > rankMin) {
                rankMin = bestRanks.updateTop(ranks[i]);
            }
        }
        int kept = 0;
        for (int i = 0; i < batchSize; i++) {
            if (ranks[i] >= rankMin) {
                docs[kept] = docs[i];
                ranks[kept] = ranks[i];
                relevances[kept++] = relevances[i];
            }
        }
        batchSize = kept;
        rankedCount = kept;
    }

    private void admitBatch() throws IOException {
        long bytes = 0;
        for (int i = 0; i < batchSize; i++) {
            bytes += admit(columns.hit(docs[i], relevances[i], Double.NaN));
        }
        batchSize = 0;
        rankedCount = 0;
        allowance.take(bytes);
    }

    /** Returns by how many bytes the kept hits have grown. */
    private long admit(Hit hit) {
        if (worstFirst.size() == countMax && order.compare(hit, worstFirst.element()) >= 0) {
            return 0;
        }
        worstFirst.add(hit);
        return heapBytes(hit) - (worstFirst.size() > countMax ? heapBytes(worstFirst.remove()) : 0);
    }
}
