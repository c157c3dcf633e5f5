package io.ringtail.bench.vectors;

import io.ringtail.bench.search.ClosedLoop;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The exact nearest neighbors of the first queries of a set, and the recall of a server against them. It compares each
 * query with each document, and shares no code with the index. Immutable.
 */
final class TrueNeighbors {
    static final int K = 10;
    static final double RECALL_GOAL = 0.99;

    /** The limit of pgvector. */
    static final int EF_MAX = 1_000;

    /** After so many dimensions a distance is given up if it is too long already. */
    private static final int STRIDE = 16;

    /** The recall of searches that keep {@code ef} candidates. */
    record Tuning(int ef, double recall) {}

    private record Candidate(int id, float distance) {}

    private final List<float[]> queries;
    private final List<Set<Integer>> neighbors;

    TrueNeighbors(VectorSet set, int queryCount, IntPredicate passes) {
        queries = set.queries();
        Comparator<Candidate> farthestFirst =
                Comparator.comparingDouble(Candidate::distance).reversed();
        List<PriorityQueue<Candidate>> nearest = Stream.generate(() -> new PriorityQueue<>(farthestFirst))
                .limit(queryCount)
                .toList();
        for (int id = 0; id < set.count(); id++) {
            if (passes.test(id)) {
                float[] document = set.document(id);
                for (int i = 0; i < queryCount; i++) {
                    offer(nearest.get(i), queries.get(i), id, document);
                }
            }
        }
        neighbors = nearest.stream()
                .map(heap -> heap.stream().map(Candidate::id).collect(Collectors.toSet()))
                .toList();
    }

    private static void offer(PriorityQueue<Candidate> nearest, float[] query, int id, float[] document) {
        float limit =
                nearest.size() < K ? Float.POSITIVE_INFINITY : nearest.element().distance();
        float distance = 0;
        for (int start = 0; start < query.length && distance < limit; start += STRIDE) {
            float part = 0;
            for (int i = start; i < Math.min(start + STRIDE, query.length); i++) {
                part += (query[i] - document[i]) * (query[i] - document[i]);
            }
            distance += part;
        }
        if (distance < limit) {
            nearest.add(new Candidate(id, distance));
            if (nearest.size() > K) {
                nearest.remove();
            }
        }
    }

    /** The true neighbors of each checked query. */
    List<Set<Integer>> neighbors() {
        return neighbors;
    }

    /** The share of the true neighbors that the server returns. */
    double recall(NeighborClient.Source server, int ef) throws IOException {
        long hits = 0;
        try (NeighborClient client = server.connect(ef)) {
            for (int i = 0; i < neighbors.size(); i++) {
                hits += client.nearest(queries.get(i)).stream()
                        .distinct()
                        .filter(neighbors.get(i)::contains)
                        .count();
            }
        }
        return (double) hits / (K * neighbors.size());
    }

    /** Finds the smallest ef that reaches {@link #RECALL_GOAL}, by doubling and bisection; else {@link #EF_MAX}. */
    Tuning tune(NeighborClient.Source server) throws IOException {
        int tooSmall = K - 1;
        Tuning best = new Tuning(K, recall(server, K));
        while (best.recall() < RECALL_GOAL && best.ef() < EF_MAX) {
            tooSmall = best.ef();
            int ef = Math.min(2 * tooSmall, EF_MAX);
            best = new Tuning(ef, recall(server, ef));
        }
        while (best.recall() >= RECALL_GOAL && best.ef() - tooSmall > 1) {
            int ef = (tooSmall + best.ef()) / 2;
            double recall = recall(server, ef);
            if (recall >= RECALL_GOAL) {
                best = new Tuning(ef, recall);
            } else {
                tooSmall = ef;
            }
        }
        return best;
    }

    /** Clients that ask all queries of the set in turn, the unchecked ones too, and count the rows of each reply. */
    ClosedLoop.Connector askers(NeighborClient.Source server, int ef) {
        return () -> {
            NeighborClient client = server.connect(ef);
            ClosedLoop.Request request = number -> {
                List<Integer> found = client.nearest(queries.get(number % queries.size()));
                if (found.size() != K) {
                    throw new IOException("a search for " + K + " neighbors answers " + found);
                }
            };
            return new ClosedLoop.Asker(request, client);
        };
    }
}
